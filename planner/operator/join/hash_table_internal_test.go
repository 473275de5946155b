package join

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Only keys whose hashes collide reach a comparison that fails, so queries hardly ever test it.
func TestAllEqualSeesEachRow(t *testing.T) {
	ints := func(values ...int64) *batch.Vector {
		return &batch.Vector{Type: schema.TypeInt64, Len: len(values), I: values}
	}
	coded := &batch.Vector{
		Type: schema.TypeInt64, Enc: batch.Dict, Len: 4, Codes: []int32{1, 0, 2, 1},
		Dict: &batch.Dictionary{Values: ints(5, -7, 1<<40)},
	}
	runs := &batch.Vector{Type: schema.TypeInt64, Enc: batch.Runs, Len: 4, I: []int64{3, 4}, Ends: []int32{1, 4}}
	rows := []int32{0, 2, 3}
	for _, v := range []*batch.Vector{ints(9, 8, 7, 6), coded, runs, batch.NewConst(schema.IntValue(schema.TypeInt64, 2), 4)} {
		want := ints(v.Int64(0), v.Int64(2), v.Int64(3))
		if !allEqual(v, rows, want) {
			t.Errorf("encoding %v differs from %v", v.Enc, want.I)
		}
		for i := range rows {
			if want.I[i] ^= 1 << 50; allEqual(v, rows, want) {
				t.Errorf("encoding %v equals %v", v.Enc, want.I)
			}
			want.I[i] ^= 1 << 50
		}
	}
}
