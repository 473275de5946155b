package aggregate

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// products implements the aggregates of pairs (CORR, COVAR, REGR) and the higher moments (SKEWNESS, KURTOSIS). It sums
// products of doubles exactly, and computes the result as a fraction of integers that is rounded once. Neither row
// order nor cancellation can affect it.
type products struct {
	spec  Spec
	n     []int64
	terms []term
	sums  []termSum

	x, y                    accum.Loader[float64]
	squares, rests, doubled []float64 // of a batch: x*x is square + rest
	valid                   []byte

	estimates []estimate // of one group
	rough     roughMath
	math      bigMath
}

const (
	productAdds = 6 // the most additions to one sum per row
	maxTerms    = 5
)

// term is a monomial to be summed, given by its powers of x and y.
type term struct{ x, y int }

func (t term) degree() int { return t.x + t.y }

// termsOf lists the sums that a function needs; the names of its arguments are y and x, as in SQL's REGR_SLOPE(y, x).
func termsOf(name string) []term {
	switch name {
	case "skewness":
		return []term{{1, 0}, {2, 0}, {3, 0}}
	case "kurtosis":
		return []term{{1, 0}, {2, 0}, {3, 0}, {4, 0}}
	case "regr_count":
		return nil
	case "covar_pop", "covar_samp", "regr_sxy":
		return []term{{1, 0}, {0, 1}, {1, 1}}
	case "regr_avgx":
		return []term{{1, 0}}
	case "regr_avgy":
		return []term{{0, 1}}
	case "regr_sxx":
		return []term{{1, 0}, {2, 0}}
	case "regr_syy":
		return []term{{0, 1}, {0, 2}}
	case "regr_slope", "regr_intercept":
		return []term{{1, 0}, {0, 1}, {1, 1}, {2, 0}}
	}
	return []term{{1, 0}, {0, 1}, {1, 1}, {2, 0}, {0, 2}} // corr, regr_r2
}

func newProducts(s Spec) (accum.State, []schema.Type) {
	p := &products{spec: s, terms: termsOf(s.Name)}
	p.x.Payload, p.y.Payload = accum.Float64s, accum.Float64s
	types := []schema.Type{schema.TypeInt64}
	for _, t := range p.terms {
		p.sums = append(p.sums, newTermSum(&s, t.degree()))
		types = append(types, schema.TypeBinary)
	}
	return p, types
}

func (p *products) Grow(n int) {
	p.n = accum.Grow(p.n, n)
	for i := range p.sums {
		p.sums[i].grow(n)
	}
}

func (p *products) Bytes() int64 {
	n := int64(8*cap(p.n)) + p.x.Bytes() + p.y.Bytes() + int64(24*cap(p.squares))
	for i := range p.sums {
		n += p.sums[i].bytes()
	}
	return n
}

// MayFail implements accum.Fallible.
func (*products) MayFail() bool { return false }

func (p *products) Update(r *accum.Rows, args []*batch.Vector) error {
	x, y := p.shareNulls(args[len(args)-1], args[0])
	xs, ys := p.x.Load(r, x), p.y.Load(r, y)
	countValues(p.n, xs)
	for i, t := range p.terms {
		a, b := xs, ys
		if t.x == 0 {
			a = ys
		} else if t.y == 0 {
			b = xs
		}

		switch sum := p.sums[i]; t.degree() {
		case 1:
			sum[0].add(a, nil)
		case 2:
			sum[0].add(a, b.Values)
		case 3:
			p.splitSquares(xs.Values)
			sum[0].add(xs, p.squares)
			sum[1].add(xs, p.rests)
		case 4: // follows the cubes
			a.Values, b.Values = p.squares, p.rests
			sum[0].add(a, p.squares)
			sum[1].add(b, p.doubled)
			sum[2].add(b, p.rests)
		}
	}
	return nil
}

func (p *products) splitSquares(xs []float64) {
	n := len(xs)
	p.squares, p.rests, p.doubled = accum.Resize(p.squares, n), accum.Resize(p.rests, n), accum.Resize(p.doubled, n)
	for i, x := range xs {
		s, rest := square(x)
		p.squares[i], p.rests[i], p.doubled[i] = s, rest, 2*s
	}
}

// shareNulls returns both columns with NULL wherever either has one.
func (p *products) shareNulls(x, y *batch.Vector) (_, _ *batch.Vector) {
	if x == y || x.Valid == nil && y.Valid == nil {
		return x, y
	}
	a, b := *x.Flatten(), *y.Flatten()
	if a.Valid != nil || b.Valid != nil {
		p.valid = kernel.MergeValid(p.valid, a.Valid, b.Valid)
		a.Valid, b.Valid = p.valid, p.valid
	}
	return &a, &b
}

// UpdateWeighted implements accum.Weighted.
func (p *products) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedProducts.Hit()
	x, y := p.shareNulls(args[len(args)-1], args[0])
	r.Each(x, func(row int, g int32) {
		p.n[g] += weights[row]
		for i, t := range p.terms {
			p.sums[i][0].rest.reserve(productAdds * maxWeightAdds)
			t.add(&p.sums[i][0].rest, g, x.Float64(row), y.Float64(row), uint64(weights[row]))
		}
	})
	return nil
}

// add adds the term of one row. A product is split into a double and its rounding error, which is exact barring
// underflow.
func (t term) add(e *superaccumulators, g int32, x, y float64, w uint64) {
	if t.x == 0 {
		x = y
	}
	switch t.degree() {
	case 1:
		e.addWeighted(g, x, w)
	case 2:
		if t.x == 2 || t.y == 2 {
			y = x
		}
		e.addProduct(g, x, y, w)
	case 3:
		s, rest := square(x)
		e.addProduct(g, x, s, w)
		e.addProduct(g, x, rest, w)
	case 4:
		s, rest := square(x)
		e.addProduct(g, s, s, w)
		e.addProduct(g, 2*s, rest, w)
		e.addProduct(g, rest, rest, w)
	}
}

// square returns x*x and its rounding error.
func square(x float64) (s, rest float64) {
	if s = x * x; !math.IsInf(s, 0) {
		rest = math.FMA(x, x, -s)
	}
	return s, rest
}

// Additive implements accum.Additive.
func (*products) Additive() {}

func (p *products) Absorb(other accum.State, from, to []int32) error {
	o := other.(*products)
	for i, g := range from {
		for k := range p.sums {
			p.sums[k].absorb(to[i], o.sums[k], g)
		}
		p.n[to[i]] += o.n[g]
	}
	return nil
}

func (p *products) AppendState(out []*batch.Builder, groups []int32) {
	var buf []byte
	for _, g := range groups {
		out[0].Int64(p.n[g])
		for i := range p.sums {
			buf = p.sums[i].encode(buf[:0], g)
			out[i+1].Bytes(buf)
		}
	}
}

func (p *products) Merge(r *accum.Rows, state []*batch.Vector) error {
	var err error
	r.Each(state[0], func(row int, g int32) {
		p.n[g] += state[0].Int64(row)
		for i := range p.sums {
			if _, e := p.sums[i][0].decode(g, state[i+1].Bytes(row)); e != nil {
				err = e
			}
		}
	})
	return err
}

func (p *products) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		if p.spec.Name == "regr_count" {
			out.Int64(p.n[g])
		} else if v, ok := p.value(g); ok {
			out.Float64(v + 0) // no -0
		} else {
			out.Null()
		}
	}
	return nil
}

// value returns the result of a group; false means NULL.
func (p *products) value(g int32) (float64, bool) {
	if p.n[g] <= 0 {
		return 0, false
	}
	if p.spec.NoEstimates {
		return p.exactValue(g)
	}

	p.rough.unsure, p.estimates = false, p.estimates[:0]
	for i, t := range p.terms {
		p.estimates = append(p.estimates, p.sums[i].estimate(&p.rough, g, t.degree()))
	}
	if v, ok := statistic(&p.rough, p.spec.Name, p.n[g], p.estimates, 0); !p.rough.unsure {
		return v, ok
	}
	return p.exactValue(g)
}

func (p *products) exactValue(g int32) (float64, bool) {
	var sums [maxTerms]longSum
	var degrees [maxTerms]int
	for i, t := range p.terms {
		degrees[i] = t.degree()
		if p.sums[i].load(&sums[i], g); sums[i].nonFinite != 0 {
			return math.NaN(), true
		}
	}
	p.math.reset()
	ints, exp := p.math.scaleSums(sums[:len(p.terms)], degrees[:])
	return statistic(&p.math, p.spec.Name, p.n[g], ints, exp)
}
