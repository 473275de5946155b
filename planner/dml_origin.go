package planner

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/store"
)

func (m *mutation) storing() *store.Path {
	p := m.exec.storing()
	p.Temporary = m.isTemporary
	return p
}

// traceSubqueries follows bindAssignments. It records where the values of an UPDATE come from, and may add the columns
// that carry their patients.
func (m *mutation) traceSubqueries() error {
	p := m.storing()
	readsPeople := slices.ContainsFunc(p.Reads().Tables, func(read store.TableRead) bool {
		return read.Table.IsAboutPeople()
	})
	if !m.hasSubquery || !readsPeople || m.table.OptOutList {
		return p.CheckStaysOpen(m.next, m.table, m.gaps)
	}

	m.next = store.NumberColumns(m.next)
	u := &store.Update{Before: m.table, Table: m.next, Gaps: m.gaps}
	u.Assigned = func(column int) bool { return m.values[column] != nil }
	u.Bind = func(valuesOnly bool) (logical.Node, error) {
		b := m.exec.executingBinder()
		b.MayHold = nil // the statement was warned once already
		if !valuesOnly {
			return m.bindRows(b, nil, true)
		}
		unconditional := *m
		unconditional.where = nil
		return unconditional.bindRows(b, m.where, true)
	}
	err := p.TraceUpdate(u)
	m.traced, m.gaps = u, u.Gaps
	return err
}

// hasJoin reports whether the plan of one table's rows reads any others. The binder joins each subquery.
func hasJoin(n logical.Node) bool {
	_, isJoin := n.(*logical.Join)
	return isJoin || slices.ContainsFunc(n.Inputs(), hasJoin)
}
