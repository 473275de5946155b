package aggregate

import (
	"math"
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// variance implements the STDDEV and VARIANCE functions from the count, the exact sum and the exact sum of squares.
// Neither row order nor cancellation can affect the result.
type variance struct {
	spec    Spec
	n       []int64
	moments moments
	rough   roughMath
	math    bigMath
}

func newVariance(s Spec) (accum.State, []schema.Type) {
	st := &variance{spec: s}
	switch s.Args[0].Class() {
	case schema.ClassFloat64:
		st.moments = &floatMoments{
			in:      accum.Loader[float64]{Payload: accum.Float64s},
			sum:     newDoubleSums(&s, false),
			squares: newDoubleSums(&s, true),
		}
	case schema.ClassInt128:
		st.moments = &wideMoments{
			in:      accum.Loader[decimal.Int128]{Payload: accum.Int128s},
			sum:     wideInts{width: 3},
			squares: wideInts{width: 5},
		}
	default:
		st.moments = &intMoments{
			in:       accum.Loader[int64]{Payload: accum.Int64s},
			unsigned: s.Args[0].Kind == schema.Uint64,
			sum:      wideInts{width: 2},
			squares:  wideInts{width: 3},
		}
	}
	return st, []schema.Type{schema.TypeBinary, schema.TypeInt64}
}

func (s *variance) Grow(n int)   { s.n = accum.Grow(s.n, n); s.moments.grow(n) }
func (s *variance) Bytes() int64 { return int64(8*cap(s.n)) + s.moments.bytes() }

// MayFail implements accum.Fallible.
func (*variance) MayFail() bool { return false }

// Additive implements accum.Additive.
func (*variance) Additive() {}

func (s *variance) Update(r *accum.Rows, args []*batch.Vector) error {
	s.moments.update(r, args[0], s.n)
	return nil
}

func (s *variance) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		if e := s.moments.decode(g, state[0].Bytes(row)); e != nil {
			err = e
		}
		s.n[g] += state[1].Int64(row)
	})
	return err
}

func (s *variance) Absorb(other accum.State, from, to []int32) error {
	o := other.(*variance)
	for i, g := range from {
		s.moments.absorb(to[i], o.moments, g)
		s.n[to[i]] += o.n[g]
	}
	return nil
}

func (s *variance) AppendState(out []*batch.Builder, groups []int32) {
	var buf []byte
	for _, g := range groups {
		buf = s.moments.encode(buf[:0], g)
		out[0].Bytes(buf)
		out[1].Int64(s.n[g])
	}
}

func (s *variance) Result(out *batch.Builder, groups []int32) error {
	sample, root := strings.HasSuffix(s.spec.Name, "_samp"), strings.HasPrefix(s.spec.Name, "stddev")
	unit := decimal.FromInt64(1)
	if s.spec.Args[0].Class() != schema.ClassFloat64 {
		unit = decimal.Pow10(int(s.spec.Args[0].Scale))
	}
	roughUnit := estimateWords([]uint64{unit.Lo, uint64(unit.Hi)})

	for _, g := range groups {
		n := s.n[g]
		if n == 0 || sample && n == 1 {
			out.Null()
			continue
		}

		v, ok := s.smallValue(g, n, sample)
		if s.spec.NoEstimates {
			v = s.exactValue(g, sample, unit)
		} else if !ok {
			s.rough.unsure = false
			sum, squares := s.moments.estimates(&s.rough, g)
			if v = varianceOf(&s.rough, n, sample, sum, squares, roughUnit, 0); s.rough.unsure {
				v = s.exactValue(g, sample, unit)
			}
		}
		if root {
			v = math.Sqrt(v)
		}
		out.Float64(v)
	}
	return nil
}

func (s *variance) exactValue(g int32, sample bool, unit decimal.Int128) float64 {
	s.math.reset()
	sum, squares, exp, nonFinite := s.moments.big(&s.math, g)
	if nonFinite {
		return math.NaN()
	}
	return varianceOf(&s.math, s.n[g], sample, sum, squares, unit.Big(), exp)
}

// smallValue is a shortcut for the many small groups of integers, whose numerator and denominator are exact as doubles.
func (s *variance) smallValue(g int32, n int64, sample bool) (v float64, ok bool) {
	m, ok := s.moments.(*intMoments)
	scale := int(s.spec.Args[0].Scale)
	if !ok || n > 1<<20 || 2*scale > schema.MaxInt64Digits {
		return 0, false
	}
	squares, sum := m.squares.at(g), int64(m.sum.at(g)[0])
	if squares[1]|squares[2]|squares[0]>>63 != 0 { // otherwise the sum, too, has at most 63 bits
		return 0, false
	}

	pairs := n * n
	if sample {
		pairs -= n
	}
	num, _ := decimal.MulInt64(n, int64(squares[0])).Sub(decimal.MulInt64(sum, sum))
	den := decimal.MulInt64(pairs, decimal.Pow10Int64[2*scale])
	return float64(num.Lo) / float64(den.Lo), num.Hi|den.Hi == 0 && (num.Lo|den.Lo)>>53 == 0
}
