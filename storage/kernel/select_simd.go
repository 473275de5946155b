package kernel

import (
	"bytes"
	"unsafe"
)

// simdRows is the minimum number of rows for the SIMD kernels.
const simdRows = 32

// selectBlocks applies SIMD to whole blocks of eight rows. out needs eight spare slots. It returns the number of rows
// written and scanned, both 0 if SIMD does not apply.
func selectBlocks[T Integer](out []int32, a []T, lo T, width uint64) (written, scanned int) {
	if !haveSIMD || len(a) < simdRows {
		return 0, 0
	}

	const top = 1 << 63 // adding it makes unsigned values compare as signed
	blocks := len(a) / 8
	n := selectInt64AVX2(unsafe.SliceData(out), (*int64)(unsafe.Pointer(unsafe.SliceData(a))), blocks,
		int64(top-uint64(lo)), int64(top+width), &lanes)
	return n, 8 * blocks
}

// selectPairBlocks is selectBlocks for SelectPairs, with an op other than GT and GE.
func selectPairBlocks[T Integer](op Op, out []int32, a, b []T, rows []int32) (written, scanned int) {
	if !haveSIMD || len(rows) < simdRows || T(0)-1 > 0 {
		return 0, 0
	}
	x, y, flip := (*int64)(unsafe.Pointer(&a[0])), (*int64)(unsafe.Pointer(&b[0])), uint64(0)
	switch op {
	case LT:
		x, y = y, x
	case NE, LE:
		flip = 255
	}
	blocks := len(rows) / 8
	return selectPairsAVX2(&out[0], &rows[0], x, y, blocks, op == EQ || op == NE, flip, &lanes), 8 * blocks
}

// selectCodeBlocks is selectBlocks for dictionary codes. It needs no lookups for a small table, or for one whose ones
// are contiguous, as for a range predicate on a sorted dictionary.
func selectCodeBlocks(out, codes []int32, table, valid []byte) (written, scanned int) {
	if !haveSIMD || len(codes) < simdRows {
		return 0, 0
	}

	blocks := len(codes) / 8
	first, end := onesRange(table)
	switch {
	case first == len(table):
		return 0, 8 * blocks
	case end > first:
		return selectRangeAVX2(unsafe.SliceData(out), unsafe.SliceData(codes), blocks, int32(first),
			uint32(end-first-1), unsafe.SliceData(valid), &lanes), 8 * blocks
	case len(table) <= 256:
		var bits [8]uint32
		for k, b := range table {
			bits[k>>5] |= uint32(b) << (k & 31)
		}
		return selectBitsAVX2(unsafe.SliceData(out), unsafe.SliceData(codes), blocks, &bits, unsafe.SliceData(valid),
			&lanes), 8 * blocks
	}
	return selectTableAVX2(unsafe.SliceData(out), unsafe.SliceData(codes), blocks, unsafe.SliceData(table),
		uint32(len(table)-1), unsafe.SliceData(valid), &lanes), 8 * blocks
}

// onesRange returns the range of ones in table. end is 0 if they are not contiguous, and first is len(table) if there
// are none.
func onesRange(table []byte) (first, end int) {
	first = bytes.IndexByte(table, 1)
	if first < 0 {
		return len(table), len(table)
	}
	n := bytes.IndexByte(table[first:], 0)
	if n < 0 {
		return first, len(table)
	}
	if bytes.IndexByte(table[first+n:], 1) >= 0 {
		return first, 0
	}
	return first, first + n
}
