package doubt

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// Groups are the doubtful groups of an aggregation, or partitions of a window.
type Groups struct {
	Node  logical.Node
	Table *schema.Table // that the value comes from
	Steps *steps.Budget

	Rows  logical.Node      // one for each group
	Known map[int]expr.Expr // the columns of Node that the value cannot change, over Rows
}

// Test holds if one of the groups reaches the answer. Later conditions on its known columns may rule that out.
func (g Groups) Test(root logical.Node) Test {
	rows := &logical.Project{Input: g.Rows}
	var others []int
	for i, f := range g.Node.Fields() {
		e, isKnown := g.Known[i]
		if !isKnown {
			e, others = &expr.Literal{Value: schema.NullValue(f.Type)}, append(others, i)
		}
		rows.AddColumn(e, f.Name)
	}

	return Each(Follow(root, g.Steps, func(n logical.Node) *Rows {
		if n != g.Node {
			return nil
		}
		r := newRows(g.Table, rows, len(rows.Exprs), others, nil)
		r.Used, r.inexact, r.complete = true, true, true
		return r
	}), Any)
}
