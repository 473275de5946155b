package groupkey

import (
	"bytes"
	"math"
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// listRows returns sel, or the first n rows if it is nil.
func listRows(sel []int32, n int) []int32 {
	if sel == nil {
		return kernel.FirstRows(n)
	}
	return sel[:n]
}

// view reinterprets a slice as one of another type of the same size.
func view[To, From int32 | uint32 | int64 | uint64 | float64](s []From) []To {
	return unsafe.Slice((*To)(unsafe.Pointer(unsafe.SliceData(s))), len(s))
}

// doubleBits returns a bit pattern that is the same for equal doubles: -0 is 0, and there is one NaN.
func doubleBits(f float64) uint64 {
	switch {
	case f == 0:
		return 0
	case f != f:
		return math.Float64bits(math.NaN())
	}
	return math.Float64bits(f)
}

func setNull(v *batch.Vector, row int) {
	if v.Valid == nil {
		v.Valid = bytes.Repeat([]byte{1}, v.Len)
	}
	v.Valid[row] = 0
}

// numberVector returns a vector of integers or, if digits is set, of the identifiers with those numbers.
func numberVector(t schema.Type, digits *batch.Digits, numbers []int64) *batch.Vector {
	if digits == nil {
		return &batch.Vector{Type: t, Len: len(numbers), I: numbers}
	}
	v := &batch.Vector{Type: t, Enc: batch.Numbered, Len: len(numbers), N: make([]uint32, len(numbers)), Digits: digits}
	for i, x := range numbers {
		v.N[i] = uint32(x)
	}
	return v
}

// hasFormat reports whether v holds identifiers of the given format as numbers.
func hasFormat(v *batch.Vector, digits *batch.Digits) bool {
	return v.Enc == batch.Numbered && digits != nil && *v.Digits == *digits
}

// numberRange returns bounds for the non-NULL rows of integers or numbered identifiers, or lo > hi if there are none.
func numberRange(v *batch.Vector, sel []int32, n int) (lo, hi int64) {
	switch v.Enc {
	case batch.Numbered:
		return valueRange(v.N, v.Valid, sel, n)
	case batch.Dict:
		return valueRange(v.Dict.Values.I, nil, nil, v.Dict.Values.Len)
	case batch.Const:
		return valueRange(v.I, v.Valid, nil, 1)
	}
	v = v.Flatten()
	return valueRange(v.I, v.Valid, sel, n)
}

func valueRange[T int64 | uint32](values []T, valid []byte, sel []int32, n int) (lo, hi int64) {
	if sel == nil && valid == nil {
		return kernel.Bounds(values[:n])
	}

	lo, hi = math.MaxInt64, math.MinInt64
	for _, row := range listRows(sel, n) {
		if x := int64(values[row]); (x < lo || x > hi) && (valid == nil || valid[row] != 0) {
			lo, hi = min(lo, x), max(hi, x)
		}
	}
	return lo, hi
}
