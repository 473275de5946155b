package expr_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A test for NULL must agree with the value that it no longer computes.
func TestNullTestsOfFunctions(t *testing.T) {
	a, b := &expr.Column{Typ: schema.TypeVarchar}, &expr.Column{Index: 1, Typ: schema.TypeVarchar}
	n, in, r := &expr.Column{Index: 2, Typ: schema.TypeInt64}, &batch.Batch{Len: 300}, rand.New(rand.NewPCG(12, 30))
	small := &expr.Column{Index: 3, Typ: schema.Type{Kind: schema.Int32}}
	for _, typ := range []schema.Type{a.Typ, b.Typ, n.Typ, small.Typ} {
		column := batch.NewBuilder(typ, in.Len)
		for range in.Len {
			text := []string{"", " ", "ä", "ward 3"}[r.IntN(4)]
			column.Value(schema.Value{Type: typ, S: text, I: r.Int64N(19) - 9, Null: r.IntN(4) == 0})
		}
		in.Cols = append(in.Cols, column.Finish())
	}
	eval := func(e expr.Expr) *batch.Vector {
		p, err := expr.Compile(e, nil)
		if err != nil {
			t.Fatal(err)
		}
		v, err := p.Eval(in)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}

	for _, e := range []expr.Expr{
		callOf(t, "concat", a, str("-"), n), callOf(t, "lower", callOf(t, "upper", a)), callOf(t, "trim", a, b),
		callOf(t, "ltrim", a), callOf(t, "rtrim", a, b), callOf(t, "left", a, n), callOf(t, "right", a, n),
		callOf(t, "substring", a, n, n), callOf(t, "replace", a, b, str("")), callOf(t, "least", a, b),
		callOf(t, "greatest", a, callOf(t, "coalesce", b, str("x"))),
		callOf(t, "abs", callOf(t, "-", small, callOf(t, "length", a))),
		callOf(t, "*", small, num(3)),
	} {
		values := eval(e)
		for name, ofNull := range map[string]bool{"is null": true, "is not null": false} {
			test := callOf(t, name, e)
			if folded := expr.Format(expr.Simplify(test, nil)); strings.Contains(folded, expr.Format(e)) {
				t.Errorf("%s still computes its operand", folded)
			}
			got := eval(test)
			for row := range in.Len {
				if got.IsNull(row) || (got.Int64(row) == 1) != (values.IsNull(row) == ofNull) {
					t.Fatalf("%s is %v for %v", expr.Format(test), got.Value(row), values.Value(row))
				}
			}
		}
	}
}
