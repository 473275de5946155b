package expr_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
	"github.com/assaydb/assay/storage/ways"
)

// repeatingPart draws an expression in which a function of texts or doubles takes the place of a column.
func (g *generator) repeatingPart() expr.Expr {
	isCostly := func(c int) bool { return columnTypes[c] == schema.TypeVarchar || columnTypes[c].Kind == schema.Double }
	for {
		part, column := g.expr(2), g.r.IntN(len(columnTypes))
		if len(part.Args()) == 0 || part.Type() != columnTypes[column] ||
			!slices.ContainsFunc(expr.Columns(part), isCostly) {
			continue
		}

		for range 200 {
			places := 0
			e := expr.Rewrite(g.expr(3), func(x expr.Expr) expr.Expr {
				if c, ok := x.(*expr.Column); ok && c.Typ == part.Type() {
					places++
					return part
				}
				return x
			})
			if places > 1 {
				return e
			}
		}
	}
}

// Computing a repeated part once must change neither values nor errors.
func TestSharedPartsAgreeWithInterpreter(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	g := newGenerator(r)
	all := ways.All()
	shared := all[slices.IndexFunc(all, func(c *ways.Counter) bool {
		return c.Way == "expression: a repeated part once"
	})]

	reached := 0
	for range testtier.Scaled(1000) {
		e, before := g.repeatingPart(), shared.Hits()
		p, err := expr.Compile(e, nil)
		if _, plainErr := expr.Compile(e, &expr.Env{NoCommon: true}); (err == nil) != (plainErr == nil) {
			t.Fatalf("%s: %v, want %v", expr.Format(e), err, plainErr)
		} else if err != nil {
			continue
		}
		for range 3 {
			in, values := randomBatch(r)
			checkBatch(t, p, e, &expr.Env{}, in, values)
		}
		if shared.Hits() > before {
			reached++
		}
	}
	if reached < testtier.Scaled(100) {
		t.Errorf("only %d expressions shared a part", reached)
	}
}

// The shared part overflows for texts of two bytes or more. That is an error only if no other operand rejects the row.
func TestSharedPartMayFailOnRejectedRows(t *testing.T) {
	s := &expr.Column{Typ: schema.TypeVarchar}
	part := callOf(t, "*", callOf(t, "length", s), num(1<<62))
	values := []schema.Value{schema.TextValue("K"), schema.TextValue("NA"), schema.TextValue(""), schema.TextValue("K")}

	for _, enc := range []batch.Encoding{batch.Flat, batch.Dict} {
		for last, fails := range map[string]bool{"NA": false, "HB": true} {
			e := &expr.Logic{Op: expr.And, Operands: []expr.Expr{
				callOf(t, ">", part, num(0)), callOf(t, "<>", part, num(7)), callOf(t, "<>", s, str(last)),
			}}
			p, err := expr.Compile(e, nil)
			if err != nil {
				t.Fatal(err)
			}
			in := &batch.Batch{Len: len(values), Cols: []*batch.Vector{encode(s.Typ, enc, values)}}
			if rows, err := p.Filter(in); (err != nil) != fails || !fails && !slices.Equal(rows, []int32{0, 3}) {
				t.Errorf("%s: rows %v, error %v", expr.Format(e), rows, err)
			}
			checkBatch(t, p, e, &expr.Env{}, in, [][]schema.Value{values})
		}
	}
}
