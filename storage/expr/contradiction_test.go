package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// TestContradictionsHoldInNoRow compares a column with values from its own rows, so that bounds often touch.
func TestContradictionsHoldInNoRow(t *testing.T) {
	r, found := rand.New(rand.NewPCG(3, 5)), 0
	for range 3000 {
		_, values := randomBatch(r)
		i := r.IntN(len(columnTypes))
		if len(values[i]) == 0 {
			continue
		}
		compare := func() expr.Expr {
			sides := []expr.Expr{
				&expr.Column{Index: i, Name: "c", Typ: columnTypes[i]}, lit(values[i][r.IntN(len(values[i]))]),
			}
			first := r.IntN(2)
			e, err := expr.NewCall(comparisons[r.IntN(6)], sides[first], sides[1-first])
			if err != nil {
				t.Fatal(err)
			}
			return e
		}

		e := &expr.Logic{Op: expr.And, Operands: []expr.Expr{compare(), compare(), compare()}}
		if !expr.Contradicts(e) {
			continue
		}
		found++
		for row := range values[i] {
			if ok, _ := holds(e, rowOf(values, int32(row)), &expr.Env{}); ok {
				t.Fatalf("%s holds for %v", expr.Format(e), values[i][row])
			}
		}
	}
	if found < 300 {
		t.Errorf("only %d contradictions", found)
	}
}

func TestBoundsOfDifferentColumnsDoNotContradict(t *testing.T) {
	bound := func(column int, op string, n int64) expr.Expr {
		operands := []expr.Expr{&expr.Column{Index: column, Typ: schema.TypeInt64}, lit(schema.IntValue(schema.TypeInt64, n))}
		return &expr.Call{Name: op, Operands: operands, Typ: schema.TypeBoolean}
	}
	for column, want := range []bool{true, false} {
		e := &expr.Logic{Op: expr.And, Operands: []expr.Expr{bound(0, ">=", 34), bound(column, "<=", 8)}}
		if got := expr.Contradicts(e); got != want {
			t.Errorf("%s: %v", expr.Format(e), got)
		}
	}
}
