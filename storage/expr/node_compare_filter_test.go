package expr_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Two columns share a dictionary, as in a self-join, and take turns being constant. Results cached for one side must
// not be reused for the other.
func TestOneDictionaryOnBothSides(t *testing.T) {
	shared := runColumn([]int64{1, 2, 3}, 20, 40, 64)
	two := batch.NewConst(schema.IntValue(schema.TypeInt64, 2), 64)
	p, err := expr.Compile(
		must(t, "<", &expr.Column{Index: 0, Typ: schema.TypeInt64}, &expr.Column{Index: 1, Typ: schema.TypeInt64}), nil)
	if err != nil {
		t.Fatal(err)
	}

	for _, cols := range [][]*batch.Vector{{shared, two}, {two, shared}, {shared, two}} {
		got, err := p.Filter(&batch.Batch{Len: 64, Cols: cols})
		if err != nil {
			t.Fatal(err)
		}

		var want []int32
		for row := range 64 {
			if cols[0].Int64(row) < cols[1].Int64(row) {
				want = append(want, int32(row))
			}
		}

		if !slices.Equal(got, want) {
			t.Errorf("rows %v, want %v", got, want)
		}
	}
}
