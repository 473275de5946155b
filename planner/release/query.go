package release

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// Query is a checked query that counts people.
type Query struct {
	output  *logical.Project // over group
	measure int              // ordinal of the count in output
	group   logical.Aggregate
	period  int // ordinal of the key _period if every cell has one, or -1

	identifier, source expr.Expr // over the input of group; source is nil unless identifiers differ by source
	hashed             bool      // the identifiers are pseudonyms
}

// Fields returns the columns of the release.
func (q *Query) Fields() []batch.Field { return q.output.Fields() }

// ByPeriod reports whether each cell belongs to one period, so that periods can be released one by one.
func (q *Query) ByPeriod() bool { return q.period >= 0 }

// LimitPeriods keeps only the given periods, or all but them. The query must be ByPeriod, and periods not empty.
func (q *Query) LimitPeriods(periods []string, except bool) {
	key := q.group.Keys[q.period]
	if except || slices.Contains(periods, "") { // otherwise the bare column prunes better
		key = orEmpty(key)
	}

	in := &expr.In{Operand: key, Negate: except}
	for _, p := range slices.Compact(slices.Sorted(slices.Values(periods))) {
		in.List = append(in.List, schema.TextValue(p))
	}
	q.group.Input = &logical.Filter{Input: q.group.Input, Cond: in}
}

// Plan returns the exact cells, with the types of a table's columns. Their period and all keys follow and give the
// order, which thus says nothing about the counts or the rows behind them.
func (q *Query) Plan(columns []schema.Column) (_ logical.Node, err error) {
	group := q.group
	count := logical.Call{Name: group.Calls[0].Name, Args: []expr.Expr{person.Key(q.identifier, q.source)}}
	if count.Spec, err = aggregate.Resolve("count", logical.ExprTypes(count.Args), true, nil, nil); err != nil {
		return nil, err
	}
	group.Calls = []logical.Call{count}

	cells := &logical.Project{Input: &group}
	for i, e := range q.output.Exprs {
		if e, err = expr.NewCast(e, columns[i].Type, false); err != nil {
			return nil, err
		}
		cells.AddColumn(e, columns[i].Name)
	}

	keys, period := logical.ColumnRefs(&group)[:group.FirstCallColumn()], emptyText()
	if q.ByPeriod() {
		period = orEmpty(keys[q.period])
	}
	sorted := &logical.Sort{Input: cells, Count: -1}
	for _, key := range slices.Insert(keys, 0, period) {
		sorted.Keys = append(sorted.Keys, logical.SortKey{Column: len(cells.Exprs)})
		cells.AddColumn(key, "key")
	}
	return sorted, nil
}

func emptyText() expr.Expr { return &expr.Literal{Value: schema.TextValue("")} }

func orEmpty(text expr.Expr) expr.Expr {
	missing := &expr.Call{Name: "is null", Operands: []expr.Expr{text}, Typ: schema.TypeBoolean}
	return &expr.Case{Whens: []expr.Expr{missing}, Thens: []expr.Expr{emptyText()}, Else: text, Typ: text.Type()}
}
