package quantile

import (
	"math"
	"math/big"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// position is a fraction num/den of the way through sorted values.
type position struct {
	num, den decimal.Int128
	discrete bool
}

// locate returns the index at or below the position among n values, and the distance toward the next index in units of
// 1/den. For 9/10 of 5 values it returns 3 and 6, since 4*0.9 = 3.6. n*num stays below 2^63*10^18 < 2^127.
func (p position) locate(n int) (k int, frac decimal.Int128) {
	if p.discrete {
		up, _ := p.num.Mul(decimal.FromInt64(int64(n)))
		up, _ = up.Add(p.den)
		up, _ = up.AddInt64(-1)
		q, _, _ := up.QuoRem(p.den)
		return max(int(q.Lo)-1, 0), decimal.Int128{}
	}
	at, _ := p.num.Mul(decimal.FromInt64(int64(n - 1)))
	q, r, _ := at.QuoRem(p.den)
	return int(q.Lo), r
}

// interpolator computes results from the two values around a position.
type interpolator struct {
	name        string
	arg, result schema.Type
	at          position
}

// interpolate works on halves, so that the difference of two large doubles of opposite sign cannot overflow.
func (q *interpolator) interpolate(lo, hi float64, frac decimal.Int128) float64 {
	if frac.Sign() == 0 || lo == hi {
		return lo
	}
	t := frac.Float64() / q.at.den.Float64()
	if d := hi - lo; !math.IsInf(d, 0) {
		return lo + d*t
	}
	return lo*(1-t) + hi*t
}

func (q *interpolator) emitExact(out *batch.Builder, lo, hi, frac decimal.Int128) error {
	t := q.result
	if q.at.discrete || t.Kind != schema.Decimal && frac.Sign() == 0 {
		accum.AppendExact(out, t, lo)
		return nil
	}

	shift := int(t.Scale) - int(q.arg.Scale)
	if t.Kind != schema.Decimal {
		shift = 0
	}

	x, ok := q.between(lo, hi, frac, shift)
	if !ok || t.Kind == schema.Decimal && !x.Fits(int(t.Precision)) {
		return accum.Overflow(q.name, q.arg, q.result)
	}
	accum.AppendExact(out, t, x)
	return nil
}

// between returns (lo + (hi-lo)*frac/den) * 10^shift, rounded half away from zero, and whether it fits 128 bits.
func (q *interpolator) between(lo, hi, frac decimal.Int128, shift int) (decimal.Int128, bool) {
	a, fitsA := lo.Int64()
	b, fitsB := hi.Int64()
	if fitsA && fitsB { // frac and den are at most 10^18, so the weighted sum fits
		sum, _ := decimal.MulInt64(a, int64(q.at.den.Lo-frac.Lo)).Add(decimal.MulInt64(b, int64(frac.Lo)))
		if scaled, ok := sum.Mul(decimal.Pow10(shift)); ok {
			return scaled.DivRound(q.at.den)
		}
	}

	den := q.at.den.Big()
	num := new(big.Int).Mul(lo.Big(), den)
	diff := new(big.Int).Sub(hi.Big(), lo.Big())
	num.Add(num, diff.Mul(diff, frac.Big()))
	return decimal.FromBig(accum.RoundedQuo(num.Mul(num, decimal.Pow10(shift).Big()), den))
}

// MayFail implements accum.Fallible. A result lies between two values, so it fits unless its extra fraction digits
// have displaced whole ones.
func (q *interpolator) MayFail() bool {
	return q.arg.Kind == schema.Decimal && q.result.Precision-q.result.Scale < q.arg.Precision-q.arg.Scale
}
