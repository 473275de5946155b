package expr

import (
	"math"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
)

// Long division of ratios that are too large for kernel.DivRem. A step estimates its digits in floating point and
// corrects them by the exact remainder. The CPU's own 128-bit division can take four times as long.

// An estimate of at most stepBits is off by less than 1/4, even after a dozen roundings of 2^-53.
const stepBits, stepDigits = 47, 14

// maxQuotient bounds the results of a wideDivision.
const maxQuotient = 0x1p124

// divideStep returns the floor of x*factor/den, and the remainder. The quotient must have at most stepBits.
func divideStep(x, factor, den int64, reciprocal float64) (q, rest int64) {
	q = int64(float64(x)*(float64(factor)*reciprocal)) + x>>63
	rest = x*factor - q*den // both may wrap, but their difference is between -den and 2*den
	under, over := rest>>63, (den-1-rest)>>63
	return q + under - over, rest + den&under - den&over
}

// wideDivision divides the ratios of a tile. The rows take each step together, in short loops, so that their latencies
// overlap.
type wideDivision struct {
	rests, dens, estimates wides
	reciprocals            []float64
}

// startDivision takes over x. It marks the rows with a denominator beyond 2^126, or whose quotient would pass
// maxQuotient with that many digits.
func (t *tile) startDivision(x wideRatios, digits int) wideDivision {
	d := wideDivision{x.num, x.den, t.wideBuffer(), t.reciprocals[:len(x.num)]}
	limit := maxQuotient / math.Pow10(digits)
	for k, den := range d.dens {
		d.reciprocals[k] = 1 / roughly(den)
	}
	for k, num := range d.rests {
		if t.failed[k] != 0 || d.dens[k].Hi>>safeBits != 0 || !(math.Abs(roughly(num)*d.reciprocals[k]) < limit) {
			t.mark(k, t.failed[k] != 0)
			d.rests[k], d.dens[k], d.reciprocals[k] = decimal.Int128{}, wideOne, 1
		}
	}
	return d
}

// round sets the quotients to the next digits of the ratios, rounded, and keeps the remainders.
func (d *wideDivision) round(quotients wides, digits int, mode kernel.Rounding) {
	clear(quotients)
	for last := false; digits > 0 || !last; digits = max(digits-stepDigits, 0) {
		factor := decimal.Pow10Int64[min(digits, stepDigits)]
		last = d.estimate(float64(factor))
		d.subtract(quotients, uint64(factor))
	}
	for k, rest := range d.rests {
		quotients[k], d.rests[k] = roundQuotient(quotients[k], rest, d.dens[k], mode)
	}
}

// estimate rounds each remainder times factor, over its denominator. It reports whether all are off by less than 1.
func (d *wideDivision) estimate(factor float64) bool {
	estimates, reciprocals, large := d.estimates[:len(d.rests)], d.reciprocals[:len(d.rests)], int64(0)
	for k, rest := range d.rests {
		x := math.RoundToEven(roughly(rest) * (factor * reciprocals[k]))
		if math.Abs(x) < 1<<stepBits {
			estimates[k] = decimal.FromInt64(int64(x))
			continue
		}
		high := int64(x * 0x1p-62)
		low := int64(x - float64(high)*0x1p62)
		estimates[k], _ = decimal.Int128{Hi: high >> 2, Lo: uint64(high) << 62}.AddInt64(low)
		large++
	}
	return large == 0
}

// subtract multiplies the remainders and quotients by a factor of at most stepDigits, and moves the estimates from the
// one to the other. The products may wrap, but what remains fits: an estimate takes more bits than the factor adds.
func (d *wideDivision) subtract(quotients wides, by uint64) {
	rests, dens, quotients := d.rests[:len(d.estimates)], d.dens[:len(d.estimates)], quotients[:len(d.estimates)]
	factor := decimal.Int128{Lo: by}
	for k, estimate := range d.estimates {
		rests[k], _ = wrappedMul(rests[k], factor).Sub(wrappedMul(dens[k], estimate))
	}
	for k, estimate := range d.estimates {
		quotients[k], _ = wrappedMul(quotients[k], factor).Add(estimate)
	}
}

// roundQuotient rounds q + rest/den, where rest is smaller than den and may have either sign. It also returns the new
// remainder. It has no branch on the values.
func roundQuotient(q, rest, den decimal.Int128, mode kernel.Rounding) (_, _ decimal.Int128) {
	where := func(mask int64) decimal.Int128 { return decimal.Int128{Hi: den.Hi & mask, Lo: den.Lo & uint64(mask)} }
	q, _ = q.AddInt64(rest.Hi >> 63) // now the floor
	rest, _ = rest.Add(where(rest.Hi >> 63))

	inexact, up := int64(min(uint64(rest.Hi)|rest.Lo, 1)), int64(0)
	switch mode {
	case kernel.HalfAwayFromZero:
		twice, _ := rest.Add(rest)
		twice, _ = twice.AddInt64(q.Hi >> 63) // a negative tie goes down
		up = int64(boolInt(!twice.Less(den)))
	case kernel.TowardZero:
		up = inexact & (q.Hi >> 63)
	case kernel.Ceiling:
		up = inexact
	case kernel.Floor:
	}
	q, _ = q.AddInt64(up)
	rest, _ = rest.Sub(where(-up))
	return q, rest
}

// residueOf is rest/den, which is at most 1/2, in parts of residueUnit, rounded half away from zero.
func residueOf(rest, den int64) int64 {
	const half = 1e9 // of the digits
	reciprocal := 1 / float64(den)
	high, left := divideStep(max(rest, -rest), half, den, reciprocal)
	low, left := divideStep(left, half, den, reciprocal)
	return (high*half + low + int64(boolInt(2*left >= den))) * (rest>>63 | 1)
}
