package decimal

import "math/bits"

// inverse divides by a constant with multiplications, which many CPUs do several times as fast (N. Möller and
// T. Granlund, "Improved division by invariant integers", 2011).
type inverse struct {
	divisor    uint64 // shifted until its top bit is set
	shift      uint
	reciprocal uint64 // (2^128-1)/divisor - 2^64
}

// inverses[n] divides by 10^n.
var inverses = func() (t [len(Pow10Int64)]inverse) {
	for n, power := range Pow10Int64 {
		shift := uint(bits.LeadingZeros64(uint64(power)))
		divisor := uint64(power) << shift
		reciprocal, _ := bits.Div64(^divisor, ^uint64(0), divisor)
		t[n] = inverse{divisor, shift, reciprocal}
	}
	return t
}()

// divRound returns the quotient rounded half away from zero. The constant must be even and below 2^63.
func (d *inverse) divRound(x Int128) Int128 {
	hi, lo := x.abs()
	up, down := d.shift%64, (64-d.shift)%64
	lo, carry := bits.Add64(lo, d.divisor>>up/2, 0)
	hi += carry

	upper, rest := d.div(hi>>down, hi<<up|lo>>down)
	lower, _ := d.div(rest, lo<<up)
	q, _ := fromAbs(x.Hi < 0, upper, lower)
	return q
}

// div is bits.Div64 by the shifted divisor.
func (d *inverse) div(hi, lo uint64) (q, rest uint64) {
	q, fraction := bits.Mul64(d.reciprocal, hi)
	fraction, carry := bits.Add64(fraction, lo, 0)
	q += hi + carry + 1
	rest = lo - q*d.divisor
	_, over := bits.Sub64(fraction, rest, 0)
	if q, rest = q-over, rest+d.divisor&-over; rest >= d.divisor {
		return q + 1, rest - d.divisor
	}
	return q, rest
}
