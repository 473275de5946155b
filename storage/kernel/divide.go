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

// DivConst writes a[i]/d for a positive d. It divides small values as doubles and multiplies the others by the
// reciprocal. Both are several times as fast as the division instruction of many processors.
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

	if blocks := vectorBlocks(len(a)); blocks > 0 && d < 1<<DivRemBits {
		if lo, hi := Bounds(a); lo > -1<<(DivRemBits-1) && hi < 1<<(DivRemBits-1) {
			divConstAVX2(&dst[:len(a)][0], &a[0], blocks, float64(d), float64(bias[0]), -float64(bias[1]))
			dst, a = dst[4*blocks:], a[4*blocks:]
		}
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

// DivRemBits bounds the magnitudes in DivRem. Doubles hold such numbers exactly, and a quotient of two of them never
// rounds up to an integer.
const DivRemBits = 51

// DivRem divides a[i]*factor by b[i] > 0, toward zero or, with nearest, half away from zero. rest, which may be a, gets
// what is left. Vector units divide doubles several times as fast as any processor divides integers.
func DivRem(q, rest, a []int64, factor int64, b []int64, nearest bool) {
	q, rest, b = q[:len(a)], rest[:len(a)], b[:len(a)]
	done, half := 0, 0.0
	if nearest {
		half = 0.5
	}
	if blocks := vectorBlocks(len(a)); blocks > 0 {
		divRemAVX2(&q[0], &rest[0], &a[0], &b[0], blocks, float64(factor), half)
		done = 4 * blocks
	}
	for i := done; i < len(a); i++ {
		x, bias := a[i]*factor, int64(0)
		if nearest {
			bias = b[i] / 2 * (x>>63 | 1)
		}
		q[i] = (x + bias) / b[i]
		rest[i] = x - q[i]*b[i]
	}
}
