package operator

import "github.com/assaydb/assay/storage/batch"

// RowAt returns the physical row of the k-th selected row of b.
func RowAt(b *batch.Batch, k int) int {
	if b.Sel != nil {
		return int(b.Sel[k])
	}
	return k
}

// AllRows returns the numbers 0 to n-1.
func AllRows(n int) []int32 {
	out := make([]int32, n)
	for i := range out {
		out[i] = int32(i)
	}
	return out
}

// FinishAll returns the vectors of the builders.
func FinishAll(bs []*batch.Builder) []*batch.Vector {
	out := make([]*batch.Vector, len(bs))
	for i, b := range bs {
		out[i] = b.Finish()
	}
	return out
}
