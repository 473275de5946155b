package kernel

import (
	"math"
	"math/bits"
)

// Rounding is how a quotient is made whole.
type Rounding uint8

// The values of Rounding.
const (
	TowardZero Rounding = iota
	HalfAwayFromZero
	Floor
	Ceiling
)

// DivConst writes a[i]/d for a positive d. It multiplies by the reciprocal, which is several times as fast as the
// division instruction of many processors.
func DivConst(dst, a []int64, d int64, mode Rounding) {
	var bias [2]uint64 // added to the magnitude of a positive, and of a negative number
	switch mode {
	case HalfAwayFromZero:
		bias = [2]uint64{uint64(d / 2), uint64(d / 2)}
	case Floor:
		bias[1] = uint64(d - 1)
	case Ceiling:
		bias[0] = uint64(d - 1)
	}

	dst = dst[:len(a)]
	divisor, reciprocal := uint64(d), math.MaxUint64/uint64(d)
	for i, x := range a {
		sign := uint64(x >> 63)
		magnitude := uint64(x) ^ sign - sign + bias[sign&1]
		q, _ := bits.Mul64(magnitude, reciprocal) // at most one too small
		_, borrow := bits.Sub64(magnitude-q*divisor, divisor, 0)
		dst[i] = int64((q + 1 - borrow) ^ sign - sign)
	}
}
