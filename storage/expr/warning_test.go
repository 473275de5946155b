package expr_test

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A dictionary also holds the values of rows that a row filter hides.
func TestOnlySelectedRowsWarn(t *testing.T) {
	values := batch.NewBuilder(schema.TypeVarchar, 2)
	values.Text("12")
	values.Text("positive")
	column := &batch.Vector{
		Type: schema.TypeVarchar, Enc: batch.Dict, Len: 4, Codes: []int32{0, 1, 0, 0},
		Dict: &batch.Dictionary{Values: values.Finish()},
	}
	e, err := expr.ToPredicate(&expr.Column{Name: "result", Typ: schema.TypeVarchar})
	if err != nil {
		t.Fatal(err)
	}
	warnings := &expr.Warnings{}
	p, err := expr.Compile(e, &expr.Env{Warnings: warnings})
	if err != nil {
		t.Fatal(err)
	}

	for want, rows := range [][]int32{{0, 2, 3}, nil} {
		if _, err := p.Filter(&batch.Batch{Len: 4, Cols: []*batch.Vector{column}, Sel: rows}); err != nil {
			t.Fatal(err)
		}
		if got := warnings.Since(0); len(got) != want {
			t.Errorf("rows %v: warnings %v, want %d", rows, got, want)
		}
	}
}
