package decimal

import (
	"math"
	"math/big"
)

// doubleDouble is the sum of two doubles, of which the second is at most an ulp or two of the first. It has about 104
// bits (T. J. Dekker, "A floating-point technique for extending the available precision", 1971).
type doubleDouble struct{ hi, lo float64 }

// magnitude returns |x|. Its three pieces are exact as doubles, and so is what their sum leaves of the upper two.
func (x Int128) magnitude() doubleDouble {
	const mask = 1<<43 - 1
	hi, lo := x.abs()
	a, b, c := float64(int64(hi>>22))*0x1p86, float64(int64((hi<<21|lo>>43)&mask))*0x1p43, float64(int64(lo&mask))
	sum := a + b + c
	return doubleDouble{sum, a - sum + b + c}
}

func (x doubleDouble) mul(y doubleDouble) doubleDouble {
	p := float64(x.hi * y.hi)
	return doubleDouble{p, math.FMA(x.hi, y.hi, -p) + x.hi*y.lo + x.lo*y.hi}
}

func (x doubleDouble) div(y doubleDouble) doubleDouble {
	reciprocal := 1 / y.hi
	q := float64(x.hi * reciprocal)
	return doubleDouble{q, (math.FMA(-q, y.hi, x.hi) + x.lo - q*y.lo) * reciprocal}
}

// round returns the nearest double, and whether the errors of a few operations leave no doubt about it.
func (x doubleDouble) round() (f float64, certain bool) {
	margin := x.hi * 0x1p-95
	f = x.hi + (x.lo + margin)
	return f, f == x.hi+(x.lo-margin)
}

// tenths[n] is 10^-n.
var tenths = func() (t [MaxDigits + 1]doubleDouble) {
	for n := range t {
		t[n] = doubleDouble{hi: 1}.div(Pow10(n).magnitude())
	}
	return t
}()

// Float64 returns the nearest double.
func (x Int128) Float64() float64 { return x.ScaledFloat64(0) }

// ScaledFloat64 returns the double nearest to x*10^-scale, for a scale from 0 to MaxDigits.
func (x Int128) ScaledFloat64(scale int) float64 {
	if v, ok := x.Int64(); ok && scale == 0 {
		return float64(v)
	} else if ok && scale < len(Pow10Int64) && uint64(v+1<<53) <= 1<<54 { // only the division rounds
		return float64(v) / float64(Pow10Int64[scale])
	}
	if f, certain := x.magnitude().mul(tenths[scale]).round(); certain {
		return f * float64(x.Hi>>63|1)
	}
	f, _ := new(big.Rat).SetFrac(x.Big(), Pow10(scale).Big()).Float64()
	return f
}

// QuoFloat64 returns the double nearest to x/y*10^-scale, for a positive y. It reports false if that is too close to
// halfway between two doubles, or if scale is beyond MaxDigits in either direction.
func (x Int128) QuoFloat64(y Int128, scale int) (float64, bool) {
	if f, ok := quoShort(x, y, scale); ok {
		return f, true
	}

	q := x.magnitude().div(y.magnitude())
	switch {
	case max(scale, -scale) > MaxDigits:
		return 0, false
	case scale > 0:
		q = q.mul(tenths[scale])
	case scale < 0:
		q = q.mul(Pow10(-scale).magnitude())
	}
	f, certain := q.round()
	return f * float64(x.Hi>>63|1), certain
}

// quoShort is QuoFloat64 if the scaled dividend and divisor are exact as doubles, so that only the division rounds.
func quoShort(x, y Int128, scale int) (float64, bool) {
	a, fitsA := x.Int64()
	b, fitsB := y.Int64()
	if !fitsA || !fitsB || max(scale, -scale) >= len(Pow10Int64) {
		return 0, false
	}
	num, den := float64(a)*float64(Pow10Int64[max(-scale, 0)]), float64(b)*float64(Pow10Int64[max(scale, 0)])
	return num / den, math.Abs(num) < 1<<53 && den < 1<<53
}
