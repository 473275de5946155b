package aggregate

import (
	"math"
	"math/big"

	"github.com/assaydb/assay/storage/batch"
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
	sums  []exactSums // one per term

	xs, ys []float64 // the non-NULL rows of the current batch
	groups []int32
	fixed  fixedPointPairs
}

// productAdds is the maximum number of additions to one sum per row.
const productAdds = 6

// term is a monomial to be summed, given by its powers of x and y.
type term struct{ x, y int }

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
	p.sums = make([]exactSums, len(p.terms))
	types := []schema.Type{schema.TypeInt64}
	for range p.terms {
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
	n := int64(8*(cap(p.n)+cap(p.xs)+cap(p.ys)) + 4*cap(p.groups))
	for i := range p.sums {
		n += p.sums[i].bytes()
	}
	return n
}

func (p *products) Update(r *accum.Rows, args []*batch.Vector) error {
	p.gather(r, args, nil)
	if len(args) == 2 && p.fixed.tryStart(p.xs, p.ys, len(p.n)) {
		p.addFixedPoint()
		return nil
	}
	p.addRows(productAdds, func(int) uint64 { return 1 })
	return nil
}

// UpdateWeighted implements accum.Weighted.
func (p *products) UpdateWeighted(r *accum.Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedProducts.Hit()
	var rowWeights []int64
	p.gather(r, args, func(row int) { rowWeights = append(rowWeights, weights[row]) })
	p.addRows(productAdds*maxWeightAdds, func(i int) uint64 { return uint64(rowWeights[i]) })
	return nil
}

// gather makes the columns dense, without the rows that have a NULL.
func (p *products) gather(r *accum.Rows, args []*batch.Vector, visit func(row int)) {
	p.xs = p.xs[:0]
	p.ys = p.ys[:0]
	p.groups = p.groups[:0]
	xs, ys := args[len(args)-1], args[0]
	r.Each(xs, func(row int, g int32) {
		if ys.IsNull(row) {
			return
		}
		p.xs = append(p.xs, xs.Float64(row))
		p.ys = append(p.ys, ys.Float64(row))
		p.groups = append(p.groups, g)
		if visit != nil {
			visit(row)
		}
	})
}

func (p *products) addRows(addsPerRow int, weight func(i int) uint64) {
	for i, t := range p.terms {
		p.sums[i].reserve(addsPerRow * len(p.xs))
		for k, g := range p.groups {
			t.add(&p.sums[i], g, p.xs[k], p.ys[k], weight(k))
		}
	}
	for k, g := range p.groups {
		p.n[g] += int64(weight(k))
	}
}

// addFixedPoint sums the batch by group, and then adds each group to the superaccumulators.
func (p *products) addFixedPoint() {
	wayPairWords.Hit()
	for k, g := range p.groups {
		p.fixed.add(&p.fixed.records[g], p.xs[k], p.ys[k])
	}

	for g := range p.fixed.records {
		r := &p.fixed.records[g]
		if r.n == 0 {
			continue
		}
		p.n[g] += r.n
		for i, t := range p.terms {
			sum, bit := p.fixed.termSum(r, t)
			p.sums[i].addWords(int32(g), sum, bit)
		}
	}
}

// add adds the term of one row. A product is split into a double and its rounding error, which is exact barring
// underflow.
func (t term) add(e *exactSums, g int32, x, y float64, w uint64) {
	if t.x == 0 {
		x = y
	}
	switch t.x + t.y {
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

func (p *products) Absorb(other accum.State, from, to []int32) error {
	o := other.(*products)
	for i, g := range from {
		for k := range p.sums {
			p.sums[k].merge(to[i], &o.sums[k], g)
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
			if _, e := p.sums[i].decode(g, state[i+1].Bytes(row)); e != nil {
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
			continue
		}

		nonFinite := false
		sums := make([]*big.Int, len(p.sums))
		for i, t := range p.terms {
			nonFinite = nonFinite || p.sums[i].nonFinite[g] != 0
			sums[i] = p.sums[i].big(g)
			sums[i].Lsh(sums[i], uint(1074*(t.x+t.y-1))) // in units of 2^-1074 to the power of the term
		}

		switch {
		case p.n[g] <= 0:
			out.Null()
		case nonFinite:
			out.Float64(math.NaN())
		default:
			if v, ok := p.statistic(p.n[g], sums); ok {
				out.Float64(v + 0) // no -0
			} else {
				out.Null()
			}
		}
	}
	return nil
}

func (p *products) statistic(n int64, sums []*big.Int) (float64, bool) {
	if p.spec.Name == "skewness" || p.spec.Name == "kurtosis" {
		return shapeStatistic(n, sums)
	}
	return pairStatistic(p.spec.Name, n, sums)
}
