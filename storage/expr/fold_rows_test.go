package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// rowList draws (a, b) IN (...) or (a, b, c) IN (...) as an OR. Some lists have one operand of another shape.
func (g codeLists) rowList() *expr.Logic {
	keys, or := g.Perm(3)[:2+g.IntN(2)], &expr.Logic{Op: expr.Or}
	heads := make([][]expr.Expr, 1+g.IntN(8))
	for i := range heads {
		for _, key := range keys {
			heads[i] = append(heads[i], g.test(key))
		}
	}

	varied, odd := g.IntN(len(keys)), g.IntN(200)
	for i := range 14 + g.IntN(50) {
		tests := append([]expr.Expr(nil), heads[g.IntN(len(heads))]...)
		tests[varied] = g.test(keys[varied])
		if i == odd {
			null := &expr.Literal{Value: schema.NullValue(g.types()[keys[0]])}
			tests[0] = []expr.Expr{
				expr.Negated(tests[0]), g.test(keys[1]), callOf(g.t, "=", g.column(keys[0]), null),
			}[g.IntN(3)]
		}
		or.Operands = append(or.Operands, &expr.Logic{Op: expr.And, Operands: tests})
	}
	return or
}

func TestListsOfRowsKeepTheirValues(t *testing.T) {
	g := codeLists{rand.New(rand.NewPCG(59, 31)), t}
	shortened, rounds := [3]int{}, testtier.Scaled(60)
	for range rounds {
		or, unequal := g.rowList(), &expr.Logic{Op: expr.And}
		for _, row := range or.Operands {
			unequal.Operands = append(unequal.Operands, expr.Negated(row))
		}

		for form, e := range []expr.Expr{or, expr.Negated(or), unequal} {
			short := expr.Simplify(e, nil)
			if len(short.Args()) < len(or.Operands)/2 {
				shortened[form]++
			}
			p, err := expr.Compile(short, nil)
			if err != nil {
				t.Fatal(err)
			}
			in, values := g.batch()
			checkBatch(t, p, e, &expr.Env{NoDictionary: true, NoKernels: true}, in, values)
		}
	}
	for form, n := range shortened {
		if n < rounds/3 {
			t.Errorf("only %d of %d lists of form %d were shortened", n, rounds, form)
		}
	}
}

func TestListsOfRowsKeepSimilarTextsApart(t *testing.T) {
	text := func(c int) expr.Expr { return &expr.Column{Index: c, Typ: schema.TypeVarchar} }
	patient := &expr.Column{Index: 2, Typ: schema.TypeInt64}
	wards := [][2]string{{"a", "bc"}, {"ab", "c"}, {"A", "bc"}, {"a ", "bc"}, {`a"]["b`, "c"}, {"a", `b"]["c`}}

	or := &expr.Logic{Op: expr.Or}
	for i := range 600 {
		ward := wards[i%len(wards)]
		or.Operands = append(or.Operands, &expr.Logic{Op: expr.And, Operands: []expr.Expr{
			callOf(t, "=", text(0), str(ward[0])), callOf(t, "=", text(1), str(ward[1])),
			callOf(t, "=", patient, num(int64(i))),
		}})
	}
	if got := len(expr.Simplify(or, nil).Args()); got != len(wards) {
		t.Errorf("%d operands, want one for each of %d wards", got, len(wards))
	}
}
