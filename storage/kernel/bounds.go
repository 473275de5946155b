package kernel

import (
	"fmt"
	"math"
	"unsafe"
)

// Bounds returns the smallest and the largest value, or lo > hi if there are none.
func Bounds[T int64 | uint32](values []T) (lo, hi int64) {
	lo, hi = math.MaxInt64, math.MinInt64
	if blocks := len(values) / 8; haveSIMD && len(values) >= simdRows {
		var lanes [16]T
		if unsafe.Sizeof(values[0]) == 8 {
			boundsInt64AVX2((*[16]int64)(unsafe.Pointer(&lanes)), (*int64)(unsafe.Pointer(&values[0])), blocks)
		} else {
			boundsUint32AVX2((*[16]uint32)(unsafe.Pointer(&lanes)), (*uint32)(unsafe.Pointer(&values[0])), blocks)
		}
		lo, hi = Bounds(lanes[:])
		values = values[8*blocks:]
	}
	for _, x := range values {
		lo, hi = min(lo, int64(x)), max(hi, int64(x))
	}
	return lo, hi
}

// CheckCodes verifies that all codes are in [0, entries).
func CheckCodes(codes []int32, entries int) error {
	unsigned := unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(codes))), len(codes))
	if _, hi := Bounds(unsigned); hi >= int64(entries) {
		return fmt.Errorf("a code outside the dictionary of %d entries", entries)
	}
	return nil
}
