package window

import "github.com/assaydb/assay/storage/batch"

// nonNullIndex lists the non-NULL rows, so that IGNORE NULLS finds the n-th of a frame without searching.
type nonNullIndex struct {
	rows   []int32 // ascending
	before []int32 // number of non-NULL rows before each row, then the total
}

// newNonNullIndex returns nil if no row is NULL.
func newNonNullIndex(v *batch.Vector) *nonNullIndex {
	if v.Valid == nil {
		return nil
	}
	x := &nonNullIndex{before: make([]int32, v.Len+1)}
	for i := range v.Len {
		if !v.IsNull(i) {
			x.rows = append(x.rows, int32(i))
		}
		x.before[i+1] = int32(len(x.rows))
	}
	return x
}

// translate maps frames to ranges of x.rows.
func (x *nonNullIndex) translate(f frames) frames {
	out := make(frames, len(f))
	for k, p := range f {
		out[k] = newSpan(len(p.lo))
		for i := range p.lo {
			out[k].lo[i], out[k].hi[i] = x.before[p.lo[i]], x.before[p.hi[i]]
		}
	}
	return out
}

// shift sets from[i], for each row of a partition, to the non-NULL row that is by steps away, or -1.
func (x *nonNullIndex) shift(from []int32, lo, hi, by int) {
	first, end := int(x.before[lo]), int(x.before[hi])
	for i := lo; i < hi; i++ {
		k := int(x.before[i]) + by
		if by > 0 {
			k = int(x.before[i+1]) + by - 1
		}
		from[i] = -1
		if k >= first && k < end {
			from[i] = x.rows[k]
		}
	}
}
