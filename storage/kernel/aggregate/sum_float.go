package aggregate

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// floatSum implements SUM and AVG of doubles. The sum is exact and rounded once, so row order cannot affect it.
type floatSum struct {
	in  accum.Loader[float64]
	avg bool
	sum doubleSums
}

func (s *floatSum) Grow(n int)   { s.sum.grow(n) }
func (s *floatSum) Bytes() int64 { return s.sum.bytes() + s.in.Bytes() }

// MayFail implements accum.Fallible.
func (s *floatSum) MayFail() bool { return s.sum.mayOverflow() }

func (s *floatSum) Update(r *accum.Rows, args []*batch.Vector) error {
	s.sum.add(s.in.Load(r, args[0]), nil)
	return nil
}

func (s *floatSum) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		if _, e := s.sum.decode(g, state[0].Bytes(row)); e != nil {
			err = e
		}
		*s.sum.count(g) += state[1].Int64(row)
	})
	return err
}

// Additive implements accum.Additive.
func (*floatSum) Additive() {}

// Absorb lists the groups that have values first. Most sums of a pivot have none.
func (s *floatSum) Absorb(other accum.State, from, to []int32) error {
	o := other.(*floatSum)
	if o == s { // a window chains its groups, so one may get its values on the way
		for i, g := range from {
			s.sum.absorb(to[i], &s.sum, g)
		}
		return nil
	}

	var filled [256]int
	for lo := 0; lo < len(from); lo += len(filled) {
		n := 0
		for i := lo; i < min(lo+len(filled), len(from)); i++ { // without a branch, so that the cache misses overlap
			count := *o.sum.count(from[i])
			filled[n] = i
			n += int(uint64(count|-count) >> 63)
		}
		for _, i := range filled[:n] {
			s.sum.absorb(to[i], &o.sum, from[i])
		}
	}
	return nil
}

func (s *floatSum) AppendState(out []*batch.Builder, groups []int32) {
	var buf []byte
	for _, g := range groups {
		buf = s.sum.encode(buf[:0], g)
		out[0].Bytes(buf)
		out[1].Int64(*s.sum.count(g))
	}
}

func (s *floatSum) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		if *s.sum.count(g) == 0 {
			out.Null()
			continue
		}

		x, overflow := s.sum.float(g)
		if overflow {
			e := errs.New(errs.Meaning, "out-of-range", "a sum of DOUBLE is larger than a DOUBLE can hold")
			e.MySQL = 1690
			return e
		}
		if s.avg {
			x /= float64(*s.sum.count(g))
		}
		out.Float64(x)
	}
	return nil
}
