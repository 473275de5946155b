package expr_test

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// repeated draws expressions that hold one part in several places.
func (g *generator) repeated() []expr.Expr {
	for {
		part, column := g.expr(2), g.r.IntN(len(columnTypes))
		if len(expr.Columns(part)) < 2 || part.Type() != columnTypes[column] {
			continue
		}

		var list []expr.Expr
		for range 1 + g.r.IntN(3) {
			list = append(list, expr.Rewrite(g.expr(3), func(x expr.Expr) expr.Expr {
				if c, ok := x.(*expr.Column); ok && c.Index == column {
					return part
				}
				return x
			}))
		}

		if g.r.IntN(2) == 0 {
			list = append(list, part)
		}

		for i, e := range list {
			list[i] = expr.Fold(e, &expr.Env{})
		}
		return list
	}
}

// evaluateAll computes expressions over a batch, row by row of those alive.
func evaluateAll(list []expr.Expr, b *batch.Batch) (cols []*batch.Vector, err error) {
	for _, e := range list {
		p, err := expr.Compile(e, nil)
		if err != nil {
			return nil, err
		}
		v, err := p.Eval(b)
		if err != nil {
			return nil, err
		}
		cols = append(cols, v)
	}
	return cols, nil
}

// Extracting common subexpressions must change neither values nor errors.
func TestCommonChangesNothing(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 8))
	g := newGenerator(r)
	found, refused := 0, 0
	for range testtier.Scaled(10_000) {
		list := g.repeated()
		in, _ := randomBatch(r)
		once, rest := expr.ExtractCommon(list, len(in.Cols))
		if len(once) == 0 {
			continue
		}

		found++
		want, wantErr := evaluateAll(list, in)
		more, err := evaluateAll(once, in)
		var got []*batch.Vector
		if err == nil {
			got, err = evaluateAll(rest, &batch.Batch{
				Len: in.Len, Sel: in.Sel, Cols: append(in.Cols[:len(in.Cols):len(in.Cols)], more...),
			})
		}
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%s, once %s\n  got  %v\n  want %v", formats(list), formats(once), err, wantErr)
		}

		if err != nil {
			refused++
			continue
		}

		for i := range in.NumSelected() {
			if in.Sel != nil {
				i = int(in.Sel[i])
			}
			for k := range list {
				if x, y := got[k].Value(i), want[k].Value(i); !same(x, y) {
					t.Fatalf("%s, once %s: row %d, expression %d is %s, want %s",
						formats(list), formats(once), i, k, x, y)
				}
			}
		}
	}

	if found < testtier.Scaled(700) || refused < testtier.Scaled(30) {
		t.Errorf("only %d lists had something in common, and %d were refused", found, refused)
	}
}

func formats(list []expr.Expr) (out []string) {
	for _, e := range list {
		out = append(out, expr.Format(e))
	}
	return out
}

func TestCommon(t *testing.T) {
	money := func(i int) expr.Expr {
		return &expr.Column{Index: i, Name: string(rune('a' + i)), Typ: schema.DecimalType(38, 2)}
	}
	a, b, c := money(0), money(1), money(2)
	sum, product := must(t, "+", a, b), must(t, "*", a, b)
	test := must(t, "is null", c)
	branch := &expr.Case{Whens: []expr.Expr{test}, Thens: []expr.Expr{product}, Typ: product.Type()}
	for _, x := range []struct {
		list []expr.Expr
		want int
	}{
		{[]expr.Expr{sum, must(t, "*", sum, c)}, 1},
		{[]expr.Expr{must(t, "*", must(t, "*", a, b), c), must(t, "-", must(t, "*", a, b), c)}, 1},
		{[]expr.Expr{sum, product}, 0},
		{[]expr.Expr{must(t, "+", a, a), must(t, "+", a, a)}, 1},
		{[]expr.Expr{branch, must(t, "coalesce", c, product)}, 0}, // only some rows compute it, and it may be refused
		{[]expr.Expr{branch, product}, 1},
		{[]expr.Expr{must(t, "between", must(t, "least", a, b), b, c)}, 1},
		{[]expr.Expr{must(t, "between", product, b, c)}, 0}, // the other comparison may suppress its error
	} {
		if once, _ := expr.ExtractCommon(x.list, 3); len(once) != x.want {
			t.Errorf("%s: %s are computed once, want %d", formats(x.list), formats(once), x.want)
		}
	}
}
