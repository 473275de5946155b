package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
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
const resultBatchRows = 4096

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

	return finishSums(*s.Aggregate, n, stop, func(lo int, sum []decimal.Int128, num []int64) {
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

// finishSums computes n results by way of partial states, so that rounding and overflow match the plain aggregate. fill
// supplies the sums and counts, starting at row lo.
func finishSums(
	a aggregate.Spec, n int, stop func() error, fill func(lo int, sum []decimal.Int128, num []int64),
) (*batch.Vector, error) {
	types, err := aggregate.StateTypes(a)
	if err != nil {
		return nil, err
	}

	out := batch.NewBuilder(a.Result, n)
	for lo := 0; lo < n; lo += resultBatchRows {
		if err := stop(); err != nil {
			return nil, err
		}
		rows := min(n-lo, resultBatchRows)
		sum := &batch.Vector{Type: types[0], Len: rows, W: make([]decimal.Int128, rows)}
		num := &batch.Vector{Type: types[1], Len: rows, I: make([]int64, rows)}
		fill(lo, sum.W, num.I)
		if err := appendResults(a, []*batch.Vector{sum, num}, rows, out); err != nil {
			return nil, err
		}
	}
	return out.Finish(), nil
}

// appendResults appends the results of n partial states.
func appendResults(a aggregate.Spec, state []*batch.Vector, n int, out *batch.Builder) error {
	st, err := aggregate.New(a)
	if err != nil {
		return err
	}
	st.Grow(n)
	groups := groupIDs(n)
	if err := st.Merge(&accum.Rows{Len: n, Groups: groups}, state); err != nil {
		return err
	}
	return st.Result(out, groups)
}

func groupIDs(n int) []int32 {
	out := make([]int32, n)
	for i := range out {
		out[i] = int32(i)
	}
	return out
}
