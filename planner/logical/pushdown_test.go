package logical_test

import (
	"testing"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// TestPushdownBoundsPredicateGrowth filters 50 nested projections that each read their input twice. Pushed through all
// of them, the predicate would have 2^50 nodes.
func TestPushdownBoundsPredicateGrowth(t *testing.T) {
	x := &expr.Column{Name: "x", Typ: schema.TypeInt64}
	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	var n logical.Node = &logical.Values{
		Columns: []batch.Field{{Name: "x", Type: schema.TypeInt64}},
		Rows:    [][]schema.Value{{schema.IntValue(schema.TypeInt64, 1)}},
	}
	for range 50 {
		n = &logical.Project{Input: n, Exprs: []expr.Expr{call("+", x, x)}, Names: []string{"x"}}
	}

	n = &logical.Filter{Input: n, Cond: call(">", x, &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 0)})}
	filters := 0
	for n = logical.Optimize(n, &expr.Env{}, logical.Rules(nil)); len(n.Inputs()) > 0; n = n.Inputs()[0] {
		if f, ok := n.(*logical.Filter); ok {
			filters++
			if size := expr.Size(f.Cond, 1<<20); size > 1<<12 {
				t.Errorf("a condition of %d nodes", size)
			}
		}
	}

	if filters != 1 {
		t.Errorf("%d filters, want 1", filters)
	}
}
