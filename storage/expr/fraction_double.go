package expr

import (
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// nearestDouble returns the DOUBLE nearest to x*10^exponent. It reports false if that takes larger integers. The
// powers of five join the ratio, and those of two only move the point.
func (x ratio) nearestDouble(exponent int) (float64, bool) {
	places := max(exponent, -exponent)
	if places > schema.MaxInt64Digits {
		return 0, false
	}
	fives, magnitude := uint64(decimal.Pow10Int64[places]>>places), uint64(max(x.num, -x.num))
	var hi uint64
	lo, den := magnitude, uint64(x.den)
	if exponent > 0 {
		hi, lo = bits.Mul64(magnitude, fives)
	} else if hi, den = bits.Mul64(den, fives); hi != 0 {
		return 0, false
	}

	var f float64
	if hi|(lo|den)>>53 == 0 || magnitude == 0 { // both convert exactly, so only the division rounds
		f = float64(int64(lo)) / float64(den)
	} else {
		q, shift := leadingQuotient(hi, lo, den)
		f, exponent = float64(q), exponent-shift
	}
	return f * float64(x.num>>63|1) * math.Float64frombits(uint64(1023+exponent)<<52), true
}

// leadingQuotient divides hi:lo, which is positive and below 2^127, by den, shifted so that the quotient has 63 or 64
// bits. The last is set if anything remains, so that it rounds to 53 bits as the exact quotient does.
func leadingQuotient(hi, lo, den uint64) (q uint64, shift int) {
	if hi == 0 {
		hi, lo, shift = lo>>1, lo<<63, 63
	}
	if hi == 0 {
		hi, lo, shift = lo>>1, 0, shift+63
	}
	up, down := bits.LeadingZeros64(hi)-1, bits.LeadingZeros64(den)
	q, rest := bits.Div64(hi<<up|lo>>(64-up), lo<<up, den<<down)
	return q | min(rest, 1), shift + up - down
}

// compareRoughly returns the sign of x*10^-xScale - y*10^-yScale by doubles. It marks the rows in which the two are too
// close for that: each is off by at most six roundings of 2^-53.
func (t *tile) compareRoughly(x, y ratios, xScale, yScale int) ints {
	out, factor := t.buffer(), math.Pow10(yScale-xScale)
	xNums, xDens, yNums, yDens := t.flat(x.num), t.flat(x.den), t.flat(y.num), t.flat(y.den)
	for i := range out {
		a, b := float64(xNums[i])*float64(yDens[i])*factor, float64(yNums[i])*float64(xDens[i])
		out[i] = int64(boolInt(a > b) - boolInt(a < b))
		t.failed[i] |= byte(boolInt(math.Abs(a-b) < math.Abs(b)*0x1p-48))
	}
	return ints{values: out, bits: 1}
}

// needsRoughComparison reports whether the numerators of x and y may exceed safeBits over a common denominator, and
// their scales differ by a power of ten that compareRoughly can use.
func needsRoughComparison(x, y ratios, xScale, yScale int) bool {
	shifted := func(size, places int) int { return size + (max(places, 0)*10+2)/3 }
	size := max(shifted(x.num.bits+y.den.bits, yScale-xScale), shifted(y.num.bits+x.den.bits, xScale-yScale))
	return size > safeBits && max(xScale-yScale, yScale-xScale) < len(pow10Float)
}
