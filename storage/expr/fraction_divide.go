package expr

import (
	"math/bits"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
)

// Long division of one ratio of at most safeBits, for those that are too large for kernel.DivRem. A step estimates its
// digits in floating point and corrects them by the exact remainder. The CPU's own 128-bit division can take four
// times as long.

// The quotient of a step stays below 2^stepBits, so that even a dozen roundings of 2^-53 cannot move it by 1.
const stepBits, stepDigits = 47, 14

// divideStep returns the floor of x*factor/den, and the remainder. The quotient must have at most stepBits.
func divideStep(x, factor, den int64, reciprocal float64) (q, rest int64) {
	q = int64(float64(x)*(float64(factor)*reciprocal)) + x>>63
	rest = x*factor - q*den // both may wrap, but their difference is between -den and 2*den
	under, over := rest>>63, (den-1-rest)>>63
	return q + under - over, rest + den&under - den&over
}

// rounded returns x*10^digits as q + rest/x.den. The rest is right even if q does not fit.
func (x ratio) rounded(digits int, mode kernel.Rounding) (q decimal.Int128, rest int64, fits bool) {
	sign, reciprocal := x.num>>63|1, 1/float64(x.den)
	var whole int64
	if magnitude := x.num * sign; float64(magnitude)*reciprocal < 1e13 {
		whole, rest = divideStep(magnitude, 1, x.den, reciprocal)
	} else {
		whole, rest = magnitude/x.den, magnitude%x.den
	}

	q, fits = decimal.FromInt64(whole), true
	for ; digits > 0; digits -= stepDigits {
		factor := decimal.Pow10Int64[min(digits, stepDigits)]
		whole, rest = divideStep(rest, factor, x.den, reciprocal)
		q, fits = appendDigits(q, factor, whole, fits)
	}

	step := roundingStep(mode, sign*min(rest, 1), 2*rest >= x.den)
	if q, fits = appendDigits(q, 1, step&1, fits); sign < 0 {
		q, _ = q.Neg()
	}
	return q, sign*rest - step*x.den, fits
}

// appendDigits returns q*factor + digits, none of which is negative, and whether everything so far fits.
func appendDigits(q decimal.Int128, factor, digits int64, fits bool) (decimal.Int128, bool) {
	carry, lo := bits.Mul64(q.Lo, uint64(factor))
	excess, hi := bits.Mul64(uint64(q.Hi), uint64(factor))
	lo, more := bits.Add64(lo, uint64(digits), 0)
	hi, more = bits.Add64(hi, carry, more)
	return decimal.Int128{Hi: int64(hi), Lo: lo}, fits && excess|more|hi>>63 == 0
}

// residueOf is rest/den, which is at most 1/2, in parts of residueUnit, rounded half away from zero.
func residueOf(rest, den int64) int64 {
	const half = 1e9 // of the digits
	reciprocal := 1 / float64(den)
	high, left := divideStep(max(rest, -rest), half, den, reciprocal)
	low, left := divideStep(left, half, den, reciprocal)
	return (high*half + low + int64(boolInt(2*left >= den))) * (rest>>63 | 1)
}
