package expr_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/ways"
)

// codeLists draws long CASEs and ORs over a text code, a numeric code and an amount.
type codeLists struct {
	*rand.Rand
	t *testing.T
}

func (codeLists) types() []schema.Type {
	return []schema.Type{schema.TypeVarchar, schema.TypeInt64, schema.DecimalType(18, 2)}
}

func (g codeLists) column(c int) expr.Expr { return &expr.Column{Index: c, Typ: g.types()[c]} }

func (g codeLists) value(c int) schema.Value {
	n := g.Int64N(1 + g.Int64N(20))
	if c == 0 {
		return schema.TextValue(fmt.Sprint("code ", n))
	}
	return schema.IntValue(g.types()[c], (n-3)*[]int64{0, 1 << 40, 77}[c])
}

func (g codeLists) test(c int) expr.Expr {
	items := []expr.Expr{&expr.Literal{Value: g.value(c)}, &expr.Literal{Value: g.value(c)}}
	in, err := expr.NewIn(g.column(c), items, false)
	if err != nil || g.IntN(40) > 0 {
		return callOf(g.t, "=", g.column(c), items[0])
	}
	return in
}

func (g codeLists) draw() expr.Expr {
	key, amount := g.IntN(2), g.column(2)
	results := [][]expr.Expr{
		{amount, callOf(g.t, "*", amount, amount), callOf(g.t, "nullif", amount, num(0)), num(7)},
		{callOf(g.t, "+", g.column(1), num(1)), callOf(g.t, "length", g.column(0)), num(0)},
		{callOf(g.t, "sqrt", amount), num(1)},
		{g.column(0), str("other")},
		{callOf(g.t, ">", amount, num(2)), g.test(1 - key), &expr.Literal{Value: schema.BoolValue(g.IntN(2) == 0)}},
	}[g.IntN(5)]

	var thens, terms []expr.Expr
	for plain := g.IntN(3); len(terms) < 2 || g.IntN(12) > 0; {
		low := callOf(g.t, "<", callOf(g.t, "abs", amount), num(g.Int64N(9)))
		var term expr.Expr = &expr.Logic{Op: expr.And, Operands: []expr.Expr{g.test(1 - key), g.test(key), low}[g.IntN(2):]}
		if g.IntN(2) < plain {
			term = g.test(key)
		} else if g.IntN(30) == 0 {
			term = low
		}
		terms, thens = append(terms, term), append(thens, results[g.IntN(len(results))])
	}

	or := &expr.Logic{Op: expr.Or, Operands: terms}
	switch g.IntN(5) {
	case 0:
		return or
	case 1:
		return expr.Negated(or)
	}
	e, err := expr.NewCase(terms, thens, []expr.Expr{nil, results[0], results[len(results)-1]}[g.IntN(3)])
	if err != nil {
		g.t.Fatal(err)
	}
	return e
}

func (g codeLists) batch() (*batch.Batch, [][]schema.Value) {
	in, values := &batch.Batch{Len: 1 + g.IntN(90)}, make([][]schema.Value, 3)
	for c, typ := range g.types() {
		enc, nulls := []batch.Encoding{batch.Flat, batch.Dict, batch.Dict, batch.Runs, batch.Const}[g.IntN(5)], g.IntN(2)
		for row := range in.Len {
			v := g.value(c)
			if row > 0 && enc == batch.Const {
				v = values[c][0]
			} else if g.IntN(6) < nulls {
				v = schema.NullValue(typ)
			}
			values[c] = append(values[c], v)
		}
		in.Cols = append(in.Cols, encode(typ, enc, values[c]))
	}
	for row, step := 0, g.IntN(3); step > 0 && row < in.Len; row += 1 + g.IntN(2*step) {
		in.Sel = append(in.Sel, int32(row))
	}
	return in, values
}

func TestListsByCode(t *testing.T) {
	g := codeLists{rand.New(rand.NewPCG(12, 31)), t}
	for range testtier.Scaled(700) {
		e := g.draw()
		p, err := expr.Compile(e, nil)
		if err != nil {
			t.Fatal(err)
		}
		for range 4 {
			in, values := g.batch()
			checkBatch(t, p, e, &expr.Env{NoDictionary: true, NoKernels: true}, in, values)
		}
	}
	for _, c := range ways.All() {
		if c.Way == "expression: rows sorted by the constant they equal" && int(c.Hits()) < testtier.Scaled(300) {
			t.Errorf("only %d batches went through a switch", c.Hits())
		}
	}
}
