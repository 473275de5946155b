package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// drawQuotient returns arithmetic over the columns of b. Most divisors are constant.
func drawQuotient(t *testing.T, r *rand.Rand, b *batch.Batch, depth int) expr.Expr {
	checked := func(e expr.Expr, err error) expr.Expr {
		if err != nil {
			t.Fatal(err)
		}
		return expr.AdjustQuotientScale(e, 4)
	}
	operand := func() expr.Expr { return drawQuotient(t, r, b, depth-1) }
	constant := []expr.Expr{
		num(3), num(-60), num(100), num(0), &expr.Literal{Value: schema.IntValue(schema.DecimalType(3, 1), 884)},
	}[r.IntN(5)]

	switch c, kind := r.IntN(len(b.Cols)), r.IntN(8); {
	case depth == 0 && kind < 2:
		return constant
	case depth == 0 || kind == 0:
		return &expr.Column{Index: c, Typ: b.Cols[c].Type}
	case kind < 4:
		return checked(expr.NewCall("/", operand(), constant))
	case kind < 6:
		return checked(expr.NewCall([]string{"+", "-", "*", "/"}[r.IntN(4)], operand(), operand()))
	}
	when := checked(expr.NewCall(">", operand(), num(1)))
	return checked(expr.NewCase([]expr.Expr{when}, []expr.Expr{operand()}, []expr.Expr{nil, operand()}[r.IntN(2)]))
}

// Equal fractions have equal encodings, so a summand and its split form must give the same bytes in every row.
func TestSplitSummand(t *testing.T) {
	r, split := rand.New(rand.NewPCG(12, 29)), 0
	for range 3000 {
		b := exactColumns(r, 20)
		e := drawQuotient(t, r, b, 1+r.IntN(3))
		x, divisor, ok := expr.SplitSummand(e)
		if !ok {
			continue
		}

		var l expr.Lowering
		eval := func(e expr.Expr) (*batch.Vector, error) {
			p, err := expr.Compile(e, nil)
			if err != nil {
				t.Fatal(err)
			}
			return p.Eval(&batch.Batch{Len: b.Len, Cols: b.Cols})
		}
		want, err := eval(l.Fraction(e))
		if err != nil {
			continue // an operand is out of range
		}
		got, err := eval(expr.DivideExactly(l.Value(x), divisor))
		for row := range b.Len {
			if err != nil || got.Value(row) != want.Value(row) {
				t.Fatalf("%s is not %s / %s in row %d: %v", expr.Format(e), expr.Format(x), expr.Format(divisor), row, err)
			}
		}
		split++
	}
	if split < 600 {
		t.Errorf("only %d summands were split", split)
	}
}
