package release

import (
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Obey leaves out the people on a list or, with only, all others. The caller checks the right to read all of it.
//
// In doubt a person is left out: an opt-out without a source holds for every source, and 7 on it also means ' 007'.
func (q *Query) Obey(list *schema.Table, only bool) error {
	scan, err := q.scanList(list)
	if err != nil {
		return err
	}
	join := &logical.Join{Kind: logical.AntiJoin, Left: q.group.Input, Right: scan}
	if only {
		join.Kind = logical.SemiJoin
	}
	listed := logical.ColumnRefs(scan)
	for i, column := range listed {
		listed[i] = logical.ShiftColumns(column, len(join.Left.Fields()))
	}

	identifier, entry := person.Comparable(q.identifier, listed[0], only)
	if join.On, err = expr.NewCall("=", identifier, entry); err != nil {
		return err
	}
	switch {
	case q.source != nil && list.Subject.PerSource:
		ours, theirs := orEmpty(person.KnownSource(q.source)), orEmpty(person.KnownSource(listed[1]))
		same := equal(ours, theirs)
		if !only {
			either := []expr.Expr{same, equal(ours, emptyText()), equal(theirs, emptyText())}
			same = &expr.Logic{Op: expr.Or, Operands: either}
		}
		join.On = logical.And(join.On, same)
	case q.source != nil && only:
		return refuse("list %q names no sources, so it would admit other people with the same identifiers", list.Name).
			WithHint("give it a subject with PER SOURCE (column)")
	}
	q.group.Input = join
	return nil
}

// obeyErasures leaves out those whom an erasure has taken off an opt-out list.
func (q *Query) obeyErasures(list *schema.Table, rights *guard.Resolver) error {
	erased, err := person.IsErasedFrom(rights.Today(), rights.Erased(), list, q.identifier, q.source, true)
	if erased != nil {
		stays := &expr.Logic{Op: expr.Not, Operands: []expr.Expr{erased}}
		q.group.Input = &logical.Filter{Input: q.group.Input, Cond: stays}
	}
	return err
}

// scanList returns the identifiers and the sources of a list.
func (q *Query) scanList(list *schema.Table) (*logical.Scan, error) {
	at := list.ColumnByID(list.Subject.Column)
	if len(list.Columns) == 1 {
		at = 0
	}

	switch {
	case at < 0:
		return nil, refuse("list %q needs a subject, or just one column", list.Name)
	case !list.Columns[at].Type.HoldsIdentifiers() || list.Companion(at, schema.TextRole) >= 0:
		return nil, refuse("column %q of list %q cannot hold all identifiers", list.Columns[at].Name, list.Name).
			WithHint("retype it to VARCHAR")
	case q.hashed || list.Subject.Hashes != "":
		return nil, refuse("list %q cannot be compared by pseudonyms", list.Name).
			WithHint("let somebody who sees the identifiers make the release")
	}
	columns := []uint32{list.Columns[at].ID, list.Subject.SourceID()}
	return &logical.Scan{Table: list, Alias: list.LocalName(), Columns: columns, Output: len(columns)}, nil
}

func equal(a, b expr.Expr) expr.Expr {
	return &expr.Call{Name: "=", Operands: []expr.Expr{a, b}, Typ: schema.TypeBoolean}
}
