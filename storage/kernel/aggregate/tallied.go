package aggregate

import (
	"math"
	"math/big"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// MAD and PRODUCT are computed from the frequencies of their values, in ascending order, so the order of rows cannot
// affect them.

// tally is a value and how often it occurs.
type tally struct {
	v schema.Value
	n int64
}

// tallies returns the values of a group in ascending order.
func (t *frequencies) tallies(g int32) []tally {
	var out []tally
	for _, c := range t.groups[g].counts() {
		out = append(out, tally{t.value(c.id), c.n})
	}
	slices.SortFunc(out, func(a, b tally) int { return a.v.Compare(b.v) })
	return out
}

// appendStatistic appends the MAD or PRODUCT of a group. It is NaN unless all values are finite.
func (t *frequencies) appendStatistic(out *batch.Builder, g int32) error {
	values := t.tallies(g)
	var x float64
	switch {
	case len(values) == 0:
		out.Null()
		return nil
	case slices.ContainsFunc(values, func(c tally) bool { return math.IsNaN(c.v.F) || math.IsInf(c.v.F, 0) }):
		x = math.NaN()
	case t.spec.Name == "mad":
		x = medianDeviation(values)
	default:
		x = product(values)
	}

	if math.IsInf(x, 0) {
		return accum.Overflow(t.spec.Name, t.spec.Args[0], t.spec.Result)
	}
	out.Float64(x + 0) // no -0
	return nil
}

func exactValue(v schema.Value) *big.Rat {
	if v.Type.Kind == schema.Double {
		return new(big.Rat).SetFloat64(v.F)
	}
	return new(big.Rat).SetFrac(v.Wide().Big(), decimal.Pow10(int(v.Type.Scale)).Big())
}

// medianOf returns the median of rows values. next yields the distinct ones in ascending order, each with its count,
// and as a function, since only those in the middle are needed.
func medianOf(rows int64, next func() (value func() *big.Rat, n int64)) *big.Rat {
	var lower *big.Rat
	for seen := int64(0); ; {
		value, n := next()
		if seen += n; lower == nil && seen > (rows-1)/2 {
			lower = value()
		}
		if seen > rows/2 {
			sum := new(big.Rat).Add(lower, value())
			return sum.Mul(sum, big.NewRat(1, 2))
		}
	}
}

// medianDeviation walks outward from the median, which visits the deviations in ascending order.
func medianDeviation(values []tally) float64 {
	rows := int64(0)
	for _, c := range values {
		rows += c.n
	}

	above := -1
	median := medianOf(rows, func() (func() *big.Rat, int64) {
		above++
		return func() *big.Rat { return exactValue(values[above].v) }, values[above].n
	})
	deviation := func(i int) *big.Rat {
		if i < 0 || i == len(values) {
			return nil
		}
		d := exactValue(values[i].v)
		return d.Abs(d.Sub(d, median))
	}

	below := above - 1
	down, up := deviation(below), deviation(above)
	x, _ := medianOf(rows, func() (func() *big.Rat, int64) {
		d, at := up, above
		if up == nil || down != nil && down.Cmp(up) < 0 {
			d, at = down, below
			below--
			down = deviation(below)
		} else {
			above++
			up = deviation(above)
		}
		return func() *big.Rat { return d }, values[at].n
	}).Float64()
	return x
}

// productBits leaves the rounding errors of any number of factors far below the last digit of a double.
const productBits = 256

// scaled is mantissa * 2^exponent. The exponent of a big.Float could overflow before small factors bring it back.
type scaled struct {
	mantissa *big.Float
	exponent float64
}

func (s *scaled) multiply(by scaled) {
	s.mantissa.Mul(s.mantissa, by.mantissa)
	s.exponent += by.exponent + float64(s.mantissa.MantExp(s.mantissa))
}

func product(values []tally) float64 {
	total := scaled{mantissa: new(big.Float).SetPrec(productBits).SetInt64(1)}
	for _, c := range values {
		power := scaled{mantissa: new(big.Float).SetPrec(productBits).SetRat(exactValue(c.v))}
		for n := c.n; n > 0; n /= 2 {
			if n%2 == 1 {
				total.multiply(power)
			}
			power.multiply(power)
		}
	}

	const beyondDoubles = 4096
	exponent := int(max(-beyondDoubles, min(total.exponent, beyondDoubles)))
	x, _ := total.mantissa.SetMantExp(total.mantissa, exponent).Float64()
	return x
}
