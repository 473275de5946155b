package window

import (
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// prefixCounts returns the number of non-NULL values before each row, then the total.
func prefixCounts(v *batch.Vector, n int) []int64 {
	out := make([]int64, n+1)
	for i := range n {
		k := int64(1)
		if v != nil && v.IsNull(i) {
			k = 0
		}
		out[i+1] = out[i] + k
	}
	return out
}

// evalCount computes COUNT(*) and COUNT(x).
func evalCount(s *Spec, args []*batch.Vector, f frames) *batch.Vector {
	wayCount.Hit()
	n := len(f[0].lo)
	out := &batch.Vector{Type: s.Result, Len: n, I: make([]int64, n)}
	if len(args) == 0 {
		for _, p := range f {
			for i := range out.I {
				out.I[i] += int64(p.hi[i] - p.lo[i])
			}
		}
		return out
	}

	before := prefixCounts(args[0], n)
	for _, p := range f {
		for i := range out.I {
			out.I[i] += before[p.hi[i]] - before[p.lo[i]]
		}
	}
	return out
}

// resultBatchRows is the number of results computed at once.
const resultBatchRows = 1024

// int128At widens a 64-bit integer or unscaled decimal.
func int128At(v *batch.Vector, i int) decimal.Int128 {
	if v.Type.Kind == schema.Uint64 {
		return decimal.FromUint64(uint64(v.I[i]))
	}
	return decimal.FromInt64(v.I[i])
}

// evalSum computes SUM and AVG of 64-bit integers and decimals as differences of prefix sums, which cannot overflow 128
// bits.
func evalSum(s *Spec, arg *batch.Vector, f frames, stop func() error) (*batch.Vector, error) {
	wayTotal.Hit()
	n := len(f[0].lo)
	before, sums := prefixCounts(arg, n), make([]decimal.Int128, n+1)
	for i := range n {
		sums[i+1] = sums[i]
		if !arg.IsNull(i) {
			sums[i+1], _ = sums[i].Add(int128At(arg, i))
		}
	}

	return finishSums(s.Aggregate, n, stop, func(lo int, sum []decimal.Int128, num []int64) {
		for _, p := range f {
			for i := range sum {
				from, to := p.lo[lo+i], p.hi[lo+i]
				part, _ := sums[to].Sub(sums[from])
				sum[i], _ = sum[i].Add(part)
				num[i] += before[to] - before[from]
			}
		}
	})
}

// evalDoubleSum is evalSum for doubles, as exact fixed-point integers. It returns nil if they span too many bits.
func evalDoubleSum(s *Spec, arg *batch.Vector, f frames) *batch.Vector {
	sums, exp := fixedPrefixSums(arg)
	if sums == nil {
		return nil
	}

	wayDoubleTotal.Hit()
	before, out := prefixCounts(arg, arg.Len), batch.NewBuilder(s.Result, arg.Len)
	for i := range arg.Len {
		sum, count := decimal.Int128{}, int64(0)
		for _, p := range f {
			part, _ := sums[p.hi[i]].Sub(sums[p.lo[i]])
			sum, _ = sum.Add(part)
			count += before[p.hi[i]] - before[p.lo[i]]
		}
		switch x := aggregate.RoundFixed(sum.Hi, sum.Lo, exp); {
		case count == 0:
			out.Null()
		case s.Name == "avg":
			out.Float64(x / float64(count))
		default:
			out.Float64(x)
		}
	}
	return out.Finish()
}

// fixedPrefixSums returns the sum of the values before each row, then the total, in units of 2^exp.
func fixedPrefixSums(v *batch.Vector) (sums []decimal.Int128, exp int) {
	const maxExponent = 2000 // no sum of such doubles overflows
	lo, hi := maxExponent, 0
	for i, x := range v.F[:v.Len] {
		if x != 0 && !v.IsNull(i) {
			e := int(math.Float64bits(x) >> 52 & 0x7ff)
			lo, hi = min(lo, e), max(hi, e)
		}
	}
	if lo == 0 || hi > maxExponent || hi-lo > 63 || 53+hi-lo+bits.Len(uint(v.Len)) > 126 {
		return nil, 0
	}

	sums = make([]decimal.Int128, v.Len+1)
	for i, x := range v.F[:v.Len] {
		sums[i+1] = sums[i]
		if x != 0 && !v.IsNull(i) {
			b := math.Float64bits(x)
			m, shift := int64(b&(1<<52-1)|1<<52), uint(int(b>>52&0x7ff)-lo)
			if x < 0 {
				m = -m
			}
			sums[i+1], _ = sums[i].Add(decimal.Int128{Hi: m >> (64 - shift), Lo: uint64(m) << shift})
		}
	}
	return sums, lo - 1075
}

// finishSums computes n results, rounded and checked like those of the plain aggregate. fill adds up the sums and
// counts, starting at row lo.
func finishSums(
	a *aggregate.Spec, n int, stop func() error, fill func(lo int, sum []decimal.Int128, num []int64),
) (*batch.Vector, error) {
	out := batch.NewBuilder(a.Result, n)
	sums, counts := make([]decimal.Int128, min(n, resultBatchRows)), make([]int64, min(n, resultBatchRows))
	for lo := 0; lo < n; lo += resultBatchRows {
		if err := stop(); err != nil {
			return nil, err
		}
		rows := min(n-lo, resultBatchRows)
		clear(sums)
		clear(counts)
		fill(lo, sums[:rows], counts[:rows])
		if err := aggregate.AppendSums(out, a, sums[:rows], counts); err != nil {
			return nil, err
		}
	}
	return out.Finish(), nil
}
