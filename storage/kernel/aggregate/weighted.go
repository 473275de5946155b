package aggregate

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// Weight describes how an aggregate handles pre-aggregated rows, each of which stands for several.
type Weight uint8

// The values of Weight.
const (
	WeightRefused Weight = iota // it must see every row
	WeightIgnored               // repetition does not matter, as for MIN or DISTINCT
	WeightUsed                  // its state is an accum.Weighted
)

// WeightOf returns how an aggregate handles pre-aggregated rows.
func WeightOf(s Spec) Weight {
	if HasWeight(s) {
		return WeightRefused
	}
	if s.Distinct && s.Name != "group_concat" {
		return WeightIgnored
	}

	switch s.Name {
	case "min", "max", "any_value", "bit_and", "bit_or", "approx_count_distinct", "arg_min", "arg_max":
		return WeightIgnored
	case "count", "sum", "avg":
		return WeightUsed
	case "mode", "histogram", "mad", "product", "corr", "covar_pop", "covar_samp", "skewness", "kurtosis":
		return WeightUsed
	case "stddev_pop", "stddev_samp", "var_pop", "var_samp":
		if s.Args[0].Class() != schema.ClassInt128 {
			return WeightUsed
		}
	}

	if strings.HasPrefix(s.Name, "regr_") {
		return WeightUsed
	}
	if IsPercentile(s) && (s.Args[0].Class() == schema.ClassInt64 || s.Args[0].Class() == schema.ClassFloat64) {
		return WeightUsed
	}
	return WeightRefused
}

// AcceptsWeights reports whether this release can compute an aggregate from weighted rows. WeightOf leaves out the
// percentiles and variances of 128-bit decimals, which nodes of releases 0.4 and 0.5 would refuse.
func AcceptsWeights(s Spec) bool {
	if HasWeight(s) {
		return false
	}
	isVariance := strings.HasPrefix(s.Name, "stddev_") || strings.HasPrefix(s.Name, "var_")
	return WeightOf(s) != WeightRefused || (isVariance || IsPercentile(s)) && s.Args[0].Class() == schema.ClassInt128
}

// IsPercentile reports whether s is MEDIAN or a percentile, whose state stores every value.
func IsPercentile(s Spec) bool {
	return s.Name == "median" || s.Name == "percentile_cont" || s.Name == "percentile_disc"
}

// HasWeight reports whether s is a percentile whose second argument is a weight from the statement.
func HasWeight(s Spec) bool { return s.Name == "percentile_disc" && len(s.Args) == 2 }

// UpdateWeighted implements accum.Weighted.
func (c *count) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedCount.Hit()
	run := 0
	if r.Sel == nil && r.Runs == nil && !slices.ContainsFunc(args, (*batch.Vector).HasNulls) {
		c.addWeights(r, weights[:r.Len])
		return nil
	}

	for k := range r.Len {
		row, w := r.Row(k), int64(0)
		if !accum.AnyNull(args, row) {
			w = weights[row]
		}
		c.n[r.Group(k, &run)] += w
	}
	return nil
}

func (c *count) addWeights(r *accum.Rows, weights []int64) {
	if r.Groups != nil {
		for k, g := range r.Groups[:r.Len] {
			c.n[g] += weights[k]
		}
		return
	}
	n := int64(0)
	for _, w := range weights {
		n += w
	}
	c.n[0] += n
}

// UpdateWeighted adds each value times its weight.
func (s *intSum) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedSum.Hit()
	r.Each(args[0], func(row int, g int32) {
		x, w := args[0].Int64(row), weights[row]
		p := decimal.MulInt64(x, w)
		if s.unsigned && x < 0 { // MulInt64 treated it as x - 2^64
			p.Hi += w
		}
		s.add(g, p.Lo, p.Hi, w)
	})
	return nil
}

// UpdateWeighted adds each value times its weight.
func (s *wideSum) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedWide.Hit()
	r.Each(args[0], func(row int, g int32) {
		sum := mulWide(args[0].Int128(row), uint64(weights[row]))
		s.sum.addWords(g, sum[:])
		s.n[g] += weights[row]
	})
	return nil
}

// mulWide returns v*w in 192-bit two's complement.
func mulWide(v decimal.Int128, w uint64) (out [3]uint64) {
	hi, lo := bits.Mul64(v.Lo, w)
	top, mid := bits.Mul64(uint64(v.Hi), w)
	out[0] = lo
	var c uint64
	out[1], c = bits.Add64(hi, mid, 0)
	out[2] = top + c
	if v.Hi < 0 { // the factor was treated as v + 2^128
		out[2] -= w
	}
	return out
}

// UpdateWeighted implements accum.Weighted.
func (s *floatSum) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedFloats.Hit()
	s.sum.rest.reserve(maxWeightAdds * r.Len)
	r.Each(args[0], func(row int, g int32) {
		s.sum.rest.addWeighted(g, args[0].Float64(row), uint64(weights[row]))
		*s.sum.count(g) += weights[row]
	})
	return nil
}

// UpdateWeighted implements accum.Weighted.
func (s *variance) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedVariance.Hit()
	v := args[0]
	switch m := s.moments.(type) {
	case *intMoments:
		r.Each(v, func(row int, g int32) { m.addWeighted(g, v.Int64(row), uint64(weights[row])) })
	case *wideMoments:
		r.Each(v, func(row int, g int32) { m.addWeighted(g, v.Int128(row), uint64(weights[row])) })
	case *floatMoments:
		m.sum.rest.reserve(maxWeightAdds * r.Len)
		m.squares.rest.reserve(2 * maxWeightAdds * r.Len)
		r.Each(v, func(row int, g int32) { m.addWeighted(g, v.Float64(row), uint64(weights[row])) })
	default:
		return accum.CorruptState("weighted variance")
	}
	r.Each(v, func(row int, g int32) { s.n[g] += weights[row] })
	return nil
}

func (m *intMoments) addWeighted(g int32, x int64, n uint64) {
	sign := uint64(x >> 63)
	if m.unsigned {
		sign = 0
	}

	magnitude := (uint64(x) ^ sign) - sign
	hi, lo := bits.Mul64(magnitude, n)
	if sign != 0 {
		var b uint64
		lo, b = bits.Sub64(0, lo, 0)
		hi, _ = bits.Sub64(0, hi, b)
	}

	m.sum.addWords(g, []uint64{lo, hi})
	hi, lo = bits.Mul64(magnitude, magnitude)
	square := mulUnsigned(hi, lo, n)
	m.squares.addWords(g, square[:])
}

// mulUnsigned returns (hi, lo) times n.
func mulUnsigned(hi, lo, n uint64) (out [3]uint64) {
	carry, low := bits.Mul64(lo, n)
	top, mid := bits.Mul64(hi, n)
	out[0] = low
	var c uint64
	out[1], c = bits.Add64(carry, mid, 0)
	out[2] = top + c
	return out
}

func (m *wideMoments) addWeighted(g int32, x decimal.Int128, n uint64) {
	sum := mulWide(x, n)
	m.sum.addWords(g, sum[:])

	square := square128(x)
	var carry uint64
	for i, word := range square {
		hi, lo := bits.Mul64(word, n)
		square[i], carry = bits.Add64(lo, carry, 0)
		carry += hi
	}
	m.squares.addWords(g, square[:])
}

func (m *floatMoments) addWeighted(g int32, x float64, n uint64) {
	m.sum.rest.addWeighted(g, x, n)
	m.squares.rest.addProduct(g, x, x, n)
}
