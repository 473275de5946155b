package aggregate

import (
	"math/big"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// divide returns sum*10^shift/n rounded half away from zero and whether it fits in 128 bits.
func divide(sum decimal.Int128, n int64, shift int) (decimal.Int128, bool) {
	if scaled, ok := sum.Mul(decimal.Pow10(shift)); ok {
		return scaled.DivRound(decimal.FromInt64(n))
	}
	num := new(big.Int).Mul(sum.Big(), decimal.Pow10(shift).Big())
	return decimal.FromBig(accum.RoundedQuo(num, big.NewInt(n)))
}

// wideSum implements SUM and AVG of decimals over 18 digits. It sums in 192 bits, so that overflow does not depend on
// row order.
type wideSum struct {
	in   accum.Loader[decimal.Int128]
	spec Spec
	avg  bool
	sum  wideInts
	n    []int64
}

func (s *wideSum) Grow(n int)   { s.sum.grow(n); s.n = accum.Grow(s.n, n) }
func (s *wideSum) Bytes() int64 { return s.sum.bytes() + int64(8*cap(s.n)) + s.in.Bytes()*2 }

// MayFail implements accum.Fallible. No mean is larger than the largest sum.
func (s *wideSum) MayFail() bool {
	digits := int(s.spec.Result.Precision) - int(s.spec.Result.Scale) + int(s.spec.Args[0].Scale)
	for g := range int32(len(s.n)) {
		if sum, fits := s.sum.int128(g); !fits || !sum.Fits(digits) {
			return true
		}
	}
	return false
}

func (s *wideSum) Update(r *accum.Rows, args []*batch.Vector) error {
	waySumWide.Hit()
	f := s.in.Load(r, args[0])
	if f.Groups != nil {
		groups := f.Groups[:len(f.Values)]
		for i := scatterWide(s.sum.w[:3*len(s.n)], s.n, f.Values, groups); i < len(groups); i++ {
			g := groups[i]
			addWide((*[3]uint64)(s.sum.w[3*int(g):]), f.Values[i])
			s.n[g]++
		}
		return nil
	}

	from := int32(0)
	for _, run := range f.Runs {
		sum := sumWide(f.Values[from:run.End])
		s.sum.addWords(run.Group, sum[:])
		s.n[run.Group] += int64(run.End - from)
		from = run.End
	}
	return nil
}

// sumWide keeps its words in registers, which an array would prevent.
func sumWide(values []decimal.Int128) [3]uint64 {
	var lo, mid, hi, carry uint64
	for _, v := range values {
		lo, carry = bits.Add64(lo, v.Lo, 0)
		mid, carry = bits.Add64(mid, uint64(v.Hi), carry)
		hi, _ = bits.Add64(hi, uint64(v.Hi>>63), carry)
	}
	return [3]uint64{lo, mid, hi}
}

// addWide adds a sign-extended 128-bit integer.
func addWide(sum *[3]uint64, v decimal.Int128) {
	var c uint64
	sum[0], c = bits.Add64(sum[0], v.Lo, 0)
	sum[1], c = bits.Add64(sum[1], uint64(v.Hi), c)
	sum[2] += uint64(v.Hi>>63) + c
}

func (s *wideSum) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		if e := s.sum.decode(g, state[0].Bytes(row)); e != nil {
			err = e
		}
		s.n[g] += state[1].Int64(row)
	})
	return err
}

// Additive implements accum.Additive.
func (*wideSum) Additive() {}

func (s *wideSum) Absorb(other accum.State, from, to []int32) error {
	o := other.(*wideSum)
	for i, g := range from {
		s.sum.addWords(to[i], o.sum.at(g))
		s.n[to[i]] += o.n[g]
	}
	return nil
}

func (s *wideSum) AppendState(out []*batch.Builder, groups []int32) {
	var buf []byte
	for _, g := range groups {
		buf = s.sum.encode(buf[:0], g)
		out[0].Bytes(buf)
		out[1].Int64(s.n[g])
	}
}

func (s *wideSum) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		if sum, fits := s.sum.int128(g); fits {
			if err := exactMean(out, &s.spec, s.avg, sum, true, s.n[g]); err != nil {
				return err
			}
			continue
		}

		total := s.sum.big(g)
		if s.avg && s.n[g] > 0 {
			shift := int(s.spec.Result.Scale) - int(s.spec.Args[0].Scale)
			total = accum.RoundedQuo(total.Mul(total, decimal.Pow10(shift).Big()), big.NewInt(s.n[g]))
		}

		sum, fits := decimal.FromBig(total)
		if err := exactMean(out, &s.spec, false, sum, fits, s.n[g]); err != nil {
			return err
		}
	}
	return nil
}
