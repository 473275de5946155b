package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func (f *Filter) choosesPeople() bool { return f.People != "" }

// keepPeople applies a filter with People to the rows of a stored table. A view gets it through its tables.
func (b *tableBinder) keepPeople(
	f *Filter, name string, n logical.Node, s *scope, p sqlparse.Pos,
) (logical.Node, error) {
	t, isTable := b.catalog.snapshot.Table(name)
	at := slices.IndexFunc(s.cols, func(c scopeColumn) bool { return c.name == schema.VirtualSubject && !c.denied })
	if !isTable || at < 0 {
		if b.holdsFacts(name) {
			b.totals.missed = append(b.totals.missed, missedTable{f, name})
		}
		return n, nil
	}
	if err := f.CheckTable(t); err != nil {
		return nil, err
	}

	// The other filters choose rows of the answer, not who belongs to the cohort.
	views, whole := *b.views, *b.catalog
	whole.filters, views.catalog = nil, &whole
	// The criteria may read the very view through which the filter came here. That is no recursion.
	views.statement = new(*views.statement)
	views.viewStack = nil
	v := &schema.Table{Name: f.Column, View: &schema.View{Query: f.People, Names: []string{"person"}}}
	access := ViewAccess{Visible: true, Manages: true, Reader: whole.policy, Author: whole.policy}
	people, hidden, err := views.bindDefinition(v, access, p)
	if hidden {
		err = errs.New(errs.Denied, "access-denied", "you may not read all that the cohort does")
	}
	if err != nil {
		return nil, err
	}

	person := &expr.Column{Index: len(n.Fields()), Name: "person", Typ: schema.TypeVarchar}
	on, err := expr.NewCall("=", logical.ColumnRefs(n)[at], person)
	b.totals.applied = append(b.totals.applied, f)
	return &logical.Join{Kind: logical.SemiJoin, Left: n, Right: people, On: on}, err
}
