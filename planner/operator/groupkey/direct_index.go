package groupkey

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// indexBits bounds the direct index. A larger one would cause more cache misses than hashing.
const indexBits = 20

// directIndex finds groups without hashing: by the packed codes of several columns, or by the offset of an integer
// within a narrow range. A slot holds the group ID plus one, or 0 if the key has not been looked up.
type directIndex struct {
	slots    []uint32
	lo       int64 // low end of the integer range
	seen     int   // rows processed without the index
	disabled bool

	hits, misses int // integer batches inside and outside the indexed range

	keys keySlots
}

func (x *directIndex) bytes() int64 { return int64(4*cap(x.slots) + 4*cap(x.keys.words)) }

// invalidate discards the index after the keys have changed.
func (x *directIndex) invalidate() { x.slots = nil }

// paysOff counts rows and reports whether enough have been seen to amortize an index of the given size.
func (x *directIndex) paysOff(size, rows int) bool {
	x.seen += rows
	return !x.disabled && x.seen >= size/8
}

// maxIndexSpan is the widest integer range that is indexed.
const maxIndexSpan = 1 << 16

// recordMiss disables an integer index that most batches fall outside of. Ever-growing keys have no narrow range, and
// their rows would not be logged as long as an index exists.
func (x *directIndex) recordMiss(span uint64) {
	if span < maxIndexSpan {
		return
	}
	wayRangeIndexLeft.HitIf(x.slots != nil)
	if x.misses++; x.misses > 8 && x.misses > x.hits {
		x.slots, x.disabled = nil, true
	}
}

// cover widens the index to an integer dictionary, if its range is narrow. Row groups tend to repeat the same values in
// different dictionaries.
func (x *directIndex) cover(values *batch.Vector, rows int) {
	if values.Type.Class() != schema.ClassInt64 {
		return
	}

	lo, hi := valueRange(values, &batch.Batch{Len: values.Len})
	if x.slots != nil {
		end := x.lo + int64(len(x.slots)-1)
		if lo >= x.lo && hi <= end {
			return
		}
		lo, hi = min(lo, x.lo), max(hi, end)
	}

	span := uint64(hi) - uint64(lo)
	if span < maxIndexSpan && x.paysOff(int(span), max(rows, values.Len)) {
		x.lo, x.slots = lo, make([]uint32, span+1)
	} else {
		x.recordMiss(span)
	}
}
