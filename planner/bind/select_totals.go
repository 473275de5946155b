package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// withEmptyTotals makes each empty grouping set return its row even if there is no input, as the standard says. Only
// MySQL's WITH ROLLUP does not. groups has the columns of n.
//
// A row of NULLs is added for each such set, and merged with the real one, if any. That reads the input only once.
func withEmptyTotals(groups logical.Node, n *logical.Aggregate) (logical.Node, error) {
	sets := &logical.Values{Columns: []batch.Field{{Name: logical.SetColumn, Type: schema.TypeInt64}}}
	for i, set := range n.Sets {
		if len(set) == 0 {
			sets.Rows = append(sets.Rows, []schema.Value{schema.IntValue(schema.TypeInt64, int64(i))})
		}
	}
	if len(sets.Rows) == 0 {
		return groups, nil
	}

	all, first := logical.Identity(groups), n.FirstCallColumn()
	blanks := &logical.Project{Input: sets, Names: all.Names}
	for _, e := range all.Exprs {
		blanks.Exprs = append(blanks.Exprs, &expr.Literal{Value: schema.NullValue(e.Type())})
	}
	blanks.Exprs[first-1] = lastColumn(sets)

	both := &logical.Union{Branches: []logical.Node{groups, blanks}}
	merged := &logical.Aggregate{Input: both, Keys: all.Exprs[:first], Names: all.Names[:first]}
	out := &logical.Project{Input: merged, Exprs: slices.Clone(all.Exprs), Names: all.Names}
	for i, call := range n.Calls {
		present, err := logical.ResolveCall("max", all.Exprs[first+i])
		if err != nil {
			return nil, err
		}
		present.Name = call.Name
		merged.Calls = append(merged.Calls, present)

		empty, err := decorrelate.EmptyResult(call)
		if l, ok := empty.(*expr.Literal); ok && !l.Value.Null {
			out.Exprs[first+i], err = expr.NewCall("coalesce", out.Exprs[first+i], empty)
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}
