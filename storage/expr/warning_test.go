package expr_test

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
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

// The entries of the column are evaluated first, without warnings. That must not use up the warning of a real row.
func TestWarningOfComputedEntries(t *testing.T) {
	const newYear, hour, inJanuary = 1_735_689_600_000_000, 3_600_000_000, 31 * 24
	hours := batch.NewBuilder(schema.TypeTimestamp, 1000)
	for i := range int64(1000) {
		hours.Int64(newYear + i*hour)
	}
	column := &batch.Vector{
		Type: schema.TypeTimestamp, Enc: batch.Dict, Len: 1000, Codes: kernel.FirstRows(1000),
		Dict: &batch.Dictionary{Values: hours.Finish()},
	}
	month := callOf(t, "date_format", &expr.Column{Name: "taken", Typ: schema.TypeTimestamp}, str("%Y-%m-31"))
	warnings := &expr.Warnings{}
	p, err := expr.Compile(callOf(t, "str_to_date", month, str("%Y-%m-%d")), &expr.Env{Warnings: warnings})
	if err != nil {
		t.Fatal(err)
	}

	for want, rows := range [][]int32{kernel.FirstRows(inJanuary), nil} {
		if _, err := p.Eval(&batch.Batch{Len: 1000, Cols: []*batch.Vector{column}, Sel: rows}); err != nil {
			t.Fatal(err)
		}
		if got := warnings.Since(0); len(got) != want {
			t.Errorf("warnings %v, want %d", got, want)
		}
	}
}
