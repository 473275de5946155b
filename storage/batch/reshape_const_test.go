package batch_test

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Operators keep batches by gathering them, while their source reuses its memory.
func TestGatheredConstantOwnsItsValue(t *testing.T) {
	v := batch.NewConst(schema.TextValue("H1"), 2)
	gathered := v.Gather([]int32{0, 1})
	compacted := (&batch.Batch{Len: 2, Cols: []*batch.Vector{v}, Sel: []int32{1}}).Compact().Cols[0]
	copy(v.Data, "H2")
	if a, b := gathered.Value(1).S, compacted.Value(0).S; a != "H1" || b != "H1" {
		t.Errorf("got %q and %q", a, b)
	}
}
