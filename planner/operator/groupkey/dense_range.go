package groupkey

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// DenseRange describes the values of a single key column that are grouped by array index: integers, or identifiers of
// one format (batch.Digits), in [base, base+span). All workers share one range. Partition p starts at base + p<<Bits.
//
// For example, with base 0 and 15 bits, "P000070000" has offset 70,000: slot 4,464 of partition 2.
type DenseRange struct {
	digits *batch.Digits // nil for integers
	base   int64
	span   uint64
	Bits   uint
}

const (
	// denseSpan is the width of the range. It starts a quarter of that below the smallest key seen.
	denseSpan = 1 << 26
	// denseBits sizes partitions so that their states fit the L2 cache.
	denseBits = 15
	// maxSlotsPerGroup bounds how sparse the keys seen so far may be. It is waived if the scan has at least half as
	// many rows as their range has values.
	maxSlotsPerGroup = 32
)

// Partitions returns the number of partitions.
func (f *DenseRange) Partitions() int { return int(f.span >> f.Bits) }

// FindDenseRange returns a range around the keys of a batch, or nil if they are too sparse or not numbers. groups is
// the number of keys so far, and scanRows bounds the input (0 if unknown).
func (k *Keys) FindDenseRange(v *batch.Vector, b *batch.Batch, groups int, scanRows int64) *DenseRange {
	f := &DenseRange{span: denseSpan, Bits: denseBits, base: math.MinInt64}
	switch {
	case k.debug.NoNumbers || len(k.types) != 1:
		return nil
	case hasCommonFormat(v, k.OneSource):
		f.digits, f.base = v.Digits, 0
	case v.Type.Class() != schema.ClassInt64:
		return nil
	}
	if k.debug.LogGroups > 0 {
		f.span, f.Bits = 1<<14, 6 // many small partitions
	}

	lo, hi := numberRange(v, b.Sel, b.NumSelected())
	span := uint64(hi) - uint64(lo)
	if lo > hi || span >= f.span/4*3 || span > max(uint64(maxSlotsPerGroup*groups), uint64(2*scanRows)) {
		return nil
	}
	f.base = lo - int64(min(f.span/4, uint64(lo)-uint64(f.base)))
	return f
}

// Outside is the offset of a key that is not in the range.
const Outside = math.MaxUint32

// Offsets writes the offsets of the rows sel (nil means the first len(dst)), and reports whether none is Outside.
func (f *DenseRange) Offsets(dst []uint32, v *batch.Vector, sel []int32) (inside bool) {
	rows := listRows(sel, len(dst))
	switch {
	case hasFormat(v, f.digits):
		inside = writeOffsets(f, dst, v.N, rows)
	case v.Enc == batch.Numbered: // a text has only one format
		kernel.Fill(dst, Outside)
	case f.digits != nil:
		v = v.Flatten()
		inside = writeOffsets(f, dst, f.parse(v, rows), kernel.FirstRows(len(rows)))
	case v.Enc == batch.Dict:
		batch.Take(view[int32](dst), v.Codes, rows)
		inside = writeOffsets(f, dst, v.Dict.Values.I, view[int32](dst))
	default:
		v = v.Flatten()
		inside = writeOffsets(f, dst, v.I, rows)
	}

	for i := 0; i < len(rows) && v.Valid != nil; i++ {
		if v.Valid[rows[i]] == 0 {
			dst[i], inside = Outside, false
		}
	}
	return inside
}

// parse returns the numbers of identifiers, and -1, which is below every range of them, for other texts.
func (f *DenseRange) parse(v *batch.Vector, rows []int32) []int64 {
	numbers := make([]int64, len(rows))
	for i, row := range rows {
		numbers[i] = -1
		if x, ok := f.digits.Parse(v.Bytes(int(row))); ok {
			numbers[i] = int64(x)
		}
	}
	return numbers
}

func writeOffsets[T int64 | uint32](f *DenseRange, dst []uint32, numbers []T, at []int32) bool {
	base, span, inside := uint64(f.base), f.span, true
	for i, k := range at[:len(dst)] {
		offset := uint64(numbers[k]) - base
		if offset >= span {
			offset, inside = Outside, false
		}
		dst[i] = uint32(offset)
	}
	return inside
}

// OffsetsOf returns the offset of every group's key.
func (f *DenseRange) OffsetsOf(t Table) []uint32 {
	offsets := make([]uint32, t.Len())
	for groups := range slices.Chunk(kernel.FirstRows(t.Len()), chunkGroups(t)) {
		f.Offsets(offsets[groups[0]:][:len(groups)], t.Emit(0, groups), nil)
	}
	return offsets
}

// HasIdentifiers reports whether the keys are texts rather than integers.
func (f *DenseRange) HasIdentifiers() bool { return f.digits != nil }
