package aggregate

import (
	"math"
	"math/bits"
)

// A double is cut into digits by floating-point additions alone (J. Demmel and H. D. Nguyen, "Parallel reproducible
// summation", 2015). Adding 1.5*2^(52+k) rounds it to a multiple of 2^k, and leaves that multiple in the low bits of
// the sum. What was rounded away is exact, and goes on to the next place. With places 2^4 and 2^0, 43 has the digits
// 3 and -5.
const (
	digitBits     = 44
	valueDigits   = 3 // a mantissa has 53 bits, which leaves 79 for differences in size
	productDigits = 4 // 106 and 70

	blockTerms    = 4 // added at once by the vector kernels
	minBlockTerms = 2 * blockTerms
	// maxUncheckedTerms is how many terms a sum that is not full takes: each adds less than 2^45 to a digit.
	maxUncheckedTerms = 1 << 16
)

// digitSums holds the sums of a group's digits, the lowest place first. For plain values, the last is their count.
type digitSums [productDigits]int64

// full reports whether a sum has reached 2^62 in magnitude.
func (d *digitSums) full() bool { return (d[0]+1<<62)|(d[1]+1<<62)|(d[2]+1<<62)|(d[3]+1<<62) < 0 }

// terms are the values xs, or the products xs[i]*ys[i] if ys is not nil.
type terms struct{ xs, ys []float64 }

func (t terms) slice(from, to int) terms {
	if t.ys == nil {
		return terms{xs: t.xs[from:to]}
	}
	return terms{t.xs[from:to], t.ys[from:to]}
}

// at returns a term as a double and its rounding error, which is exact barring underflow.
func (t terms) at(i int) (x, roundoff float64) {
	if t.ys == nil {
		return t.xs[i], 0
	}
	x = float64(t.xs[i] * t.ys[i])
	return x, math.FMA(t.xs[i], t.ys[i], -x)
}

// places tells where doubles are cut.
type places struct {
	rounders [productDigits]float64 // 1.5*2^52 times each place; zero until they are chosen
	digits   int
	unit     int // the lowest place is 2^unit
}

func (p *places) chosen() bool { return p.rounders[0] != 0 }

// placesFor returns places for values like x. Coarse steps let workers agree: all values from 2^-8 to 2^24 choose
// places that reach up to 2^32.
func placesFor(x float64, digits int) places {
	exponent := int(math.Float64bits(x)>>52&0x7ff) - 1023
	return placesBelow((exponent+8)&^31+32, digits)
}

// placesBelow returns the finest places that reach up to 2^limit.
func placesBelow(limit, digits int) places {
	p := places{digits: digits, unit: max(min(limit, 992)+1-digits*digitBits, -1074)}
	for k := range digits {
		p.rounders[k] = math.Ldexp(1.5, 52+p.unit+k*digitBits)
	}
	return p
}

// cut returns the digit of x at one place, and the remainder.
func cut(x, rounder float64) (digit int64, rest float64) {
	sum := x + rounder
	return int64(math.Float64bits(sum) - math.Float64bits(rounder)), x - (sum - rounder)
}

// add adds a term unless it is too large or has bits below the lowest place. The vector kernels do the same.
func (p *places) add(sums *digitSums, x, roundoff float64) bool {
	var d digitSums
	top := p.digits - 1
	d[top], x = cut(x, p.rounders[top])
	for k := top - 1; k >= 0; k-- {
		if d[k], x = cut(x, p.rounders[k]); roundoff != 0 {
			var more int64
			more, roundoff = cut(roundoff, p.rounders[k])
			d[k] += more
		}
	}
	if x != 0 || roundoff != 0 || uint64(d[top]+1<<(digitBits-1))>>digitBits != 0 {
		return false
	}
	*sums = digitSums{sums[0] + d[0], sums[1] + d[1], sums[2] + d[2], sums[3] + d[3]}
	return true
}

// addSum adds a normalized sum to digits that are not full, unless it is too large or has bits below the lowest place.
func (p *places) addSum(sums *digitSums, sum *longSum) bool {
	const topBits = 60
	if sum.hi == 0 || sum.nonFinite != 0 {
		return sum.nonFinite == 0
	}
	base, top := 1074+p.unit, p.digits-1
	lowest := 32*sum.lo + bits.TrailingZeros64(uint64(sum.d[sum.lo]))
	if end := 32*(sum.hi-1) + bits.Len64(uint64(sum.d[sum.hi-1])); lowest < base || end > base+top*digitBits+topBits {
		return false
	}

	for k := range p.digits {
		digit := sum.bitsFrom(base + k*digitBits)
		if k < top {
			digit &= 1<<digitBits - 1
		}
		if sum.negative {
			digit = -digit
		}
		sums[k] += digit
	}
	return true
}

// load adds digit sums to sum.
func (p *places) load(sum *longSum, d *digitSums) {
	for k, digit := range d[:p.digits] {
		sum.addShifted(digit, 1074+p.unit+k*digitBits)
	}
}

// round returns the double nearest to a sum of plain values.
func (p *places) round(d *digitSums) float64 {
	lo, carry := bits.Add64(uint64(d[0]), uint64(d[1])<<digitBits, 0)
	below := d[0]>>63 + d[1]>>(64-digitBits) + int64(carry)
	mid, carry := bits.Add64(uint64(below), uint64(d[2])<<(2*digitBits-64), 0)
	hi := below>>63 + d[2]>>(128-2*digitBits) + int64(carry)
	if hi == int64(mid)>>63 {
		return RoundFixed(int64(mid), lo, p.unit)
	}
	return RoundFixed(hi, mid|min(lo, 1), p.unit+64) // 63 bits or more remain, so the lowest can be sticky
}
