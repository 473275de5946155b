package planner

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// renumbering implements Alteration.Renumbering.
func (m *mutation) renumbering(columns []uint32, consume func(*batch.Batch)) error {
	at := m.name.Pos
	var before, after []sqlparse.SelectItem
	for _, id := range columns {
		var old, next sqlparse.Expr = m.columnRef(schema.VirtualSource), m.columnRef(schema.VirtualSource)
		if column := m.next.ColumnByID(id); column >= 0 {
			old, next = m.oldValue(column), m.newValue(column)
		}
		before = append(before, sqlparse.SelectItem{Pos: at, Expr: old})
		after = append(after, sqlparse.SelectItem{Pos: at, Expr: next})
	}

	q := &sqlparse.Select{Pos: at, Items: before, From: []sqlparse.TableExpr{&m.name}}
	if !isRandom(m.where) {
		q.Where = m.where
	}
	if !isRandom(after) { // the new values include the condition
		q.Items = slices.Concat(before, after)
	}
	b := m.exec.executingBinder()
	b.MayHold = nil
	tree, err := b.Bind(q)
	if err != nil {
		return err
	}
	b.Warnings = nil // the statement was warned once already

	rows, _, err := m.dml.openRows(b, tree)
	if err != nil {
		return err
	}
	for {
		next, err := rows.next(m.exec.ctx)
		if next == nil || err != nil {
			return cmp.Or(err, rows.close())
		}
		consume(next.Compact())
	}
}

// isRandom reports whether some syntax has another value each time that a statement evaluates it.
func isRandom(node any) bool {
	return slices.ContainsFunc(sqlparse.Mentions(node), func(m sqlparse.Mention) bool {
		return m.Function && slices.Contains([]string{"rand", "random", "uuid", "uuid_short"}, m.Name)
	})
}
