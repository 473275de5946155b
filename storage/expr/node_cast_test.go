package expr_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A cast that keeps the payload must change what functions make of it, whatever the column's encoding.
func TestWidenedColumnsHaveTheirNewType(t *testing.T) {
	small, huge := schema.IntValue(schema.Type{Kind: schema.Uint16}, 43624), schema.IntValue(schema.TypeUint64, -1<<63+7)
	cast := func(e expr.Expr, to schema.Type) expr.Expr { return &expr.Cast{Operand: e, To: to} }
	for _, c := range []struct {
		in   schema.Value
		of   func(column expr.Expr) expr.Expr
		want string
	}{
		{small, func(x expr.Expr) expr.Expr { return callOf(t, "least", lit(huge), x) }, "43624"},
		{small, func(x expr.Expr) expr.Expr { return callOf(t, "greatest", lit(huge), x) }, "9223372036854775815"},
		{schema.BoolValue(true), func(x expr.Expr) expr.Expr {
			return callOf(t, "json_array", cast(x, schema.TypeInt64))
		}, "[1]"},
		{schema.Value{Type: schema.TypeJSON, S: "[2]"}, func(x expr.Expr) expr.Expr {
			return callOf(t, "json_array", cast(x, schema.TypeVarchar))
		}, `["[2]"]`},
	} {
		e := c.of(&expr.Column{Typ: c.in.Type})
		for _, enc := range []batch.Encoding{batch.Flat, batch.Dict, batch.Const, batch.Runs} {
			p, err := expr.Compile(e, &expr.Env{NoDictionary: true}) // as when a dictionary is too large to evaluate
			if err != nil {
				t.Fatal(err)
			}
			v, err := p.Eval(&batch.Batch{Len: 1, Cols: []*batch.Vector{encode(c.in.Type, enc, []schema.Value{c.in})}})
			if err != nil || v.Value(0).String() != c.want {
				t.Errorf("%s in encoding %d = %v (%v), want %s", expr.Format(e), enc, v.Value(0), err, c.want)
			}
		}
	}
}

// Plain decimal texts are read without strconv, and must give its doubles and the decimals that big numbers round to.
func TestCastsOfDecimalTexts(t *testing.T) {
	r, texts := rand.New(rand.NewPCG(12, 29)), batch.NewBuilder(schema.TypeVarchar, 0)
	for range 5000 {
		digits := fmt.Sprintf("%019d%019d5", r.Int64()>>r.IntN(63), r.Int64())[r.IntN(30):]
		point := r.IntN(9)
		texts.Text([]string{"", "-", "+"}[r.IntN(3)] + digits[:point] + "." + digits[point:][:1+r.IntN(len(digits)-point)%25])
	}
	in := &batch.Batch{Len: texts.Len(), Cols: []*batch.Vector{texts.Finish()}}

	for _, to := range []schema.Type{schema.TypeDouble, {Kind: schema.Decimal, Precision: 18, Scale: 3}} {
		p, err := expr.Compile(&expr.Cast{Operand: &expr.Column{Typ: schema.TypeVarchar}, To: to}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got, err := p.Eval(in)
		if err != nil {
			t.Fatal(err)
		}
		for row := range in.Len {
			text := string(in.Cols[0].Bytes(row))
			double, _ := strconv.ParseFloat(text, 64)
			exact, _ := new(big.Rat).SetString(text)
			scaled, _ := strconv.ParseInt(strings.Replace(exact.FloatString(3), ".", "", 1), 10, 64)
			if to.Kind == schema.Double && got.Float64(row) != double || to.Kind != schema.Double && got.Int64(row) != scaled {
				t.Fatalf("%s as %s is %v", text, to, got.Value(row))
			}
		}
	}
}
