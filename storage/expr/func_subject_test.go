package expr_test

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func TestOnePaddedIdentifierAmongPlainOnes(t *testing.T) {
	text := schema.TypeVarchar
	call := &expr.Call{Name: expr.CanonicalIdentifier, Operands: []expr.Expr{&expr.Column{Typ: text}}, Typ: text}
	program, err := expr.Compile(call, nil)
	if err != nil {
		t.Fatal(err)
	}
	for cell, want := range map[string]string{
		"P0000007": "P0000007", "P7": "P7", "P0000007 ": "P0000007", `="00000007"`: "00000007",
		"'00000007": "00000007", "Mu\u0308ller007": "M\u00fcller007", " ": "",
	} {
		values := []schema.Value{schema.TextValue("P0000001"), schema.NullValue(text), schema.TextValue(cell)}
		columns := []*batch.Vector{encode(text, batch.Flat, values)}
		for _, rows := range [][]int32{nil, {1, 2}} {
			got, err := program.Eval(&batch.Batch{Cols: columns, Len: 3, Sel: rows})
			if err != nil {
				t.Fatal(err)
			}
			if !got.IsNull(1) || got.Value(2) != schema.TextValue(want) {
				t.Errorf("NULL and %q give %v and %v", cell, got.Value(1), got.Value(2))
			}
		}
	}
}
