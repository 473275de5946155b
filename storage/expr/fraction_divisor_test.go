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

// IN must agree with =, whether or not the divisor moves into the list.
func TestQuotientInList(t *testing.T) {
	r, matches := rand.New(rand.NewPCG(13, 29)), 0
	for range 1000 {
		b := exactColumns(r, 20)
		e := drawQuotient(t, r, b, 1+r.IntN(2))
		half := &expr.Literal{Value: schema.IntValue(schema.DecimalType(2, 2), r.Int64N(9)-4)}
		list := []expr.Expr{num(r.Int64N(3) - 1), half, &expr.Literal{Value: schema.NullValue(schema.TypeInt64)}}
		list = list[:2+r.IntN(2)]
		var tests []expr.Expr
		for _, item := range list {
			tests = append(tests, callOf(t, "=", e, item))
		}
		in, err := expr.NewIn(e, list, false)
		if err != nil {
			t.Fatal(err)
		}

		var results []*batch.Vector
		for _, test := range []expr.Expr{in, &expr.Logic{Op: expr.Or, Operands: tests}} {
			p, err := expr.Compile(test, nil)
			if err != nil {
				t.Fatal(err)
			}
			if v, err := p.Eval(&batch.Batch{Len: b.Len, Cols: b.Cols}); err == nil {
				results = append(results, v)
			}
		}
		for row := 0; len(results) == 2 && row < b.Len; row++ { // otherwise an operand is out of range
			got, want := results[0].Value(row), results[1].Value(row)
			if matches += int(want.I); got != want {
				t.Fatalf("%s is %v in row %d, not %v", expr.Format(in), got, row, want)
			}
		}
	}
	if matches < 500 {
		t.Errorf("only %d rows were in their lists", matches)
	}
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
