package expr_test

import (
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
