package planner

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

// alter commits the next version of a table, with its settings.
func (d *ddlHandler) alter(to catalog.Writer, old, next *schema.Table) (*Result, error) {
	s, move := d.exec, settings.Between(old, next)
	command := func(change *catalog.SettingsChange) catalog.Command {
		return &catalog.PutTable{Table: *next, Expect: old.Version, At: s.now().UnixMicro(), Settings: change}
	}
	d.warnOfLostSettings(old, move.Losses(s.snap))
	if s.req.DryRun {
		return d.propose(command(nil))
	}

	out, err := move.Propose(s.ctx, to, command)
	if err != nil {
		return nil, err
	}
	res := s.constantResult(&logical.Values{})
	res.CatalogIndex, res.Changed = out.Index, true
	return res, nil
}

// inheritSettings gives a replacement the settings that are part of the old definition, unless the statement has its
// own, and returns the move for the others. rows has the layout of next; ordinals places the query's columns in it.
func (d *ddlHandler) inheritSettings(
	n *sqlparse.CreateTable, old, next *schema.Table, rows logical.Node, ordinals []int,
) *settings.Move {
	next.Reference = next.Reference || old.Reference
	next.SetProtected(old.Protected && (!old.Private || !old.FromProtected)) // that of a copy follows from its query
	if n.Like == nil {
		next.Codec, next.Policy = old.Codec, old.Policy
		if len(n.Columns) == 0 && old.Inferred { // its defaults differ from those of a declared table
			next.Policy = old.EffectivePolicy()
		}
	}

	move := settings.Copying(old, next, d.copiedColumns(n.Query, old, ordinals))
	lost := move.Losses(d.exec.snap)
	if old.HasKey() && !next.HasKey() { // it held within each source, and the new rows have none
		lost = append(lost, "its "+primaryKeyClause(old)+", without which a repeated result counts twice")
	}
	if !d.keepSubject(move, rows) {
		lost = append(lost, fmt.Sprintf("the subject (column %s), by which erasures find a person's rows",
			tables.SubjectOf(old).Column))
	}
	for _, c := range d.exec.guard.Rights().Policy().RuledColumns(old, next) {
		if successor, _ := move.Successor(c.ID); !strings.EqualFold(successor.Name, c.Name) {
			lost = append(lost, "the masks or row policies on column "+c.Name+", which an administrator must replace")
		}
	}
	d.warnOfLostSettings(old, lost)
	d.warnOfComputedUnits(n.Query, old)
	return move
}

// copiedColumns returns, by ordinal in the new table, the columns of old that a plain SELECT passes on as they are.
func (d *ddlHandler) copiedColumns(q sqlparse.Query, old *schema.Table, ordinals []int) map[int]uint32 {
	if q == nil {
		return nil
	}
	b := d.exec.newBinder()
	if _, err := b.Bind(q); err != nil {
		return nil
	}

	copies := map[int]uint32{}
	for i, o := range b.Origins[:min(len(b.Origins), len(ordinals))] {
		at := old.Column(o.Column)
		if at >= 0 && strings.EqualFold(catalog.TableName(o.Database, o.Table), old.Name) {
			copies[ordinals[i]] = old.Columns[at].ID
		}
	}
	return copies
}

// keepSubject passes the subject on, unless the statement or its rows bring one. It reports false if that fails.
func (d *ddlHandler) keepSubject(move *settings.Move, rows logical.Node) bool {
	trial, subject := *move.To, move.From.Subject
	if d.exec.storing().InheritSubject(&trial, rows); trial.HasSubject() || !move.From.HasSubject() {
		return true
	}
	if move.From.Carries(subject.Column) { // it belongs to the old rows
		return true
	}

	column, ok := move.Successor(subject.Column)
	source, _ := move.Successor(subject.SourceColumn)
	subject.Column, subject.SourceColumn = column.ID, source.ID
	if trial.Subject = subject; !ok || trial.Validate() != nil {
		return false
	}
	move.To.Subject = subject
	return true
}

// warnOfComputedUnits questions SELECT glu / 18 AS glu, after which the column is still labelled mg/dL.
func (d *ddlHandler) warnOfComputedUnits(q sqlparse.Query, old *schema.Table) {
	query, ok := q.(*sqlparse.Select)
	if !ok {
		return
	}
	for _, item := range query.Items {
		_, computed := item.Expr.(*sqlparse.Call)
		if at := old.Column(item.Alias); computed && at >= 0 && settings.HasUnit(d.exec.snap, old, old.Columns[at]) {
			d.exec.addWarning(Warning{Code: "unit-kept", Message: fmt.Sprintf("column %q is computed, and keeps the "+
				"unit of the old one; if it was converted, change the table's units", item.Alias)})
		}
	}
}

func (d *ddlHandler) warnOfLostSettings(t *schema.Table, lost []string) {
	if len(lost) > 0 {
		d.exec.addWarning(Warning{
			Code:    settings.LostCode,
			Message: "these settings of " + t.Name + " cannot follow: " + strings.Join(lost, "; "),
		})
	}
}
