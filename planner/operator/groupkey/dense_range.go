package groupkey

import (
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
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

// offset returns the position of x, and whether it is within the range.
func (f *DenseRange) offset(x int64) (uint32, bool) {
	d := uint64(x) - uint64(f.base)
	return uint32(d), d < f.span
}

// parse is offset for a key in byte form.
func (f *DenseRange) parse(b []byte) (uint32, bool) {
	if f.digits == nil {
		return f.offset(int64(binary.LittleEndian.Uint64(b)))
	}
	n, ok := f.digits.Parse(b)
	if !ok {
		return 0, false
	}
	return f.offset(int64(n))
}

// key returns the key at an offset.
func (f *DenseRange) key(offset uint32, buf *[32]byte) intern.Key {
	x := f.base + int64(offset)
	if f.digits == nil {
		return intern.Number(x)
	}
	return intern.KeyOf(f.digits.Append(buf[:0], uint32(x)))
}

func (f *DenseRange) sameFormat(d *batch.Digits) bool {
	return f.digits == d || f.digits != nil && *f.digits == *d
}

// Partitions returns the number of partitions.
func (f *DenseRange) Partitions() int { return int(f.span >> f.Bits) }

// Offsets is the fast path of OffsetAt. It writes the offset of every row of v, which has no NULLs, to dst. It returns
// false if some key is outside the range or the encoding is not supported.
func (f *DenseRange) Offsets(dst []uint32, v *batch.Vector) bool {
	largest := uint64(0)
	switch {
	case v.Enc == batch.Numbered && f.digits != nil && f.sameFormat(v.Digits):
		for i, n := range v.N[:len(dst)] {
			d := uint64(n) - uint64(f.base)
			largest = max(largest, d)
			dst[i] = uint32(d)
		}
	case v.Enc == batch.Flat && v.Type.Class() == schema.ClassInt64:
		for i, x := range v.I[:len(dst)] {
			d := uint64(x) - uint64(f.base)
			largest = max(largest, d)
			dst[i] = uint32(d)
		}
	default:
		return false
	}
	return largest < f.span
}

// OffsetAt returns the offset of the key in a row, and whether it is within the range.
func (f *DenseRange) OffsetAt(v *batch.Vector, row int) (uint32, bool) {
	switch {
	case v.IsNull(row):
		return 0, false
	case f.digits == nil:
		return f.offset(v.Int64(row))
	case v.Enc != batch.Numbered:
		return f.parse(v.Bytes(row))
	case f.sameFormat(v.Digits):
		return f.offset(int64(v.N[row]))
	}
	return 0, false
}

// HasIdentifiers reports whether the keys are texts rather than integers.
func (f *DenseRange) HasIdentifiers() bool { return f.digits != nil }
