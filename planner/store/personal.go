package store

import (
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// checkNoPersonalColumnShared refuses a write that passes names, dates of birth or free text on to readers. In a table
// that keeps them closed, it notes the columns whose names would hide what they hold. Figures may pass.
func (p *Path) checkNoPersonalColumnShared(into *schema.Table, rows logical.Node) error {
	policy, today := p.policy(), p.Guard.Today()
	if !policy.HasUsers() || p.MayReveal {
		return nil
	}
	_, isStored := p.Snap.TableByID(into.ID)
	guarded := map[uint32][]string{}
	for _, read := range p.Reads().Tables {
		if t := p.Guard.Latest(read.Table); t.ID != into.ID && (t.HoldsProtected() || policy.AwaitsSubject(t)) {
			guarded[t.ID] = policy.GuardedColumns(today, t)
		}
	}
	if len(guarded) == 0 {
		return nil
	}

	// The grant on a materialized view looks at its tables, and a temporary table has no readers.
	mayGetReaders := !p.Temporary && !into.Summary
	closed, keepsClosed := policy.GuardedColumns(today, into), into.HoldsProtected() || policy.AwaitsSubject(into)
	for i, origins := range lineage.ShownOrigins(rows)[:min(len(into.Columns), len(rows.Fields()))] {
		c := into.Columns[i]
		for _, from := range origins {
			field := logical.ColumnField(from.Table, from.Column)
			isFigure := access.IsFigureOf(schema.Column{Name: field.Name, Type: field.Type}, c.Type)
			if !slices.Contains(guarded[from.Table.ID], field.Name) || isFigure || into.Identifies(c.ID) {
				continue
			}

			source := p.Guard.Latest(from.Table)
			isLost := !keepsClosed && !source.HoldsProtected()
			if mayGetReaders && (isLost || isStored && p.gainingReader(from, into, c.ID) != "") {
				return errPersonalColumn(source, field.Name, into, c.Name)
			}
			if keepsClosed && !slices.Contains(closed, c.Name) && today.ExcludesLastRelease() {
				into.NotePersonal(c.ID)
				closed = append(closed, c.Name)
			}
		}
	}
	return nil
}

// awaitsSubjectFor reports whether an origin is a guarded column of a table that awaits its subject.
func (p *Path) awaitsSubjectFor(from lineage.Origin) bool {
	policy, source := p.policy(), p.Guard.Latest(from.Table)
	name := logical.ColumnField(from.Table, from.Column).Name
	return policy.AwaitsSubject(source) && slices.Contains(policy.GuardedColumns(p.Guard.Today(), source), name)
}

func errPersonalColumn(source *schema.Table, from string, into *schema.Table, to string) error {
	wayOut := "leave that column out"
	if access.AwaitsSubject(source) {
		wayOut = "first run " + access.SubjectStatement(source)
	}
	return errs.New(errs.Conflict, "insert-reveals", "this would put column %q of %s, which may identify a patient, "+
		"into column %q of %s, whose readers would see it; nothing was changed", from, source.Name, to, into.Name).
		WithHint("%s; if they are meant to see it, begin with SET STATEMENT %s = 1 FOR", wayOut, RevealVariable)
}
