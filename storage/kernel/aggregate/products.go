package aggregate

import (
	"math"
	"math/big"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// products is the aggregates of pairs of numbers (CORR, COVAR, REGR) and of higher moments (SKEWNESS, KURTOSIS): the exact sums of
// products of doubles, from which the answer is computed as a fraction of integers and rounded once. So neither the order of the rows
// nor cancellation can touch it.
type products struct {
	spec  Spec
	n     []int64
	terms []term
	sums  []exact // one a term

	xs, ys []float64 // the rows without NULL of a batch, and their groups
	groups []int32
	words  pairWords
}

// productAdds is how many additions a row makes to one sum at most.
const productAdds = 6

// term is what a sum is over: x to a power times y to a power.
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

func newProducts(s Spec) (State, []schema.Type) {
	p := &products{spec: s, terms: termsOf(s.Name)}
	p.sums = make([]exact, len(p.terms))
	types := []schema.Type{schema.TypeInt64}
	for range p.terms {
		types = append(types, schema.TypeBinary)
	}
	return p, types
}

func resolveProducts(s Spec) (Spec, error) {
	for i, t := range s.Args {
		if _, err := numeric(s.Name, t); err != nil {
			return s, err
		}
		s.Args[i] = schema.TypeDouble
	}
	if s.Result = schema.TypeDouble; s.Name == "regr_count" {
		s.Result = schema.TypeInt64
	}
	return s, nil
}

func (p *products) Grow(n int) {
	p.n = grow(p.n, n)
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

func (p *products) Update(r *Rows, args []*batch.Vector) error {
	p.gather(r, args, nil)
	if len(args) == 2 && p.words.begin(p.xs, p.ys, len(p.n)) {
		p.foldWords()
		return nil
	}
	p.fold(productAdds, func(int) uint64 { return 1 })
	return nil
}

// UpdateWeighted adds each row as often as its weight says.
func (p *products) UpdateWeighted(r *Rows, args []*batch.Vector, weights []int64) error {
	wayWeightedProducts.Hit()
	var kept []int64
	p.gather(r, args, func(row int) { kept = append(kept, weights[row]) })
	p.fold(productAdds*mostAdds, func(i int) uint64 { return uint64(kept[i]) })
	return nil
}

// gather makes the columns dense, without the rows that have a NULL.
func (p *products) gather(r *Rows, args []*batch.Vector, kept func(row int)) {
	p.xs, p.ys, p.groups = p.xs[:0], p.ys[:0], p.groups[:0]
	xs, ys := args[len(args)-1], args[0]
	r.each(xs, func(row int, g int32) {
		if ys.IsNull(row) {
			return
		}
		p.xs, p.ys, p.groups = append(p.xs, xs.Float64(row)), append(p.ys, ys.Float64(row)), append(p.groups, g)
		if kept != nil {
			kept(row)
		}
	})
}

func (p *products) fold(most int, weight func(i int) uint64) {
	for i, t := range p.terms {
		p.sums[i].reserve(most * len(p.xs))
		for k, g := range p.groups {
			t.add(&p.sums[i], g, p.xs[k], p.ys[k], weight(k))
		}
	}
	for k, g := range p.groups {
		p.n[g] += int64(weight(k))
	}
}

// foldWords adds the rows by group first, then the groups to the accumulators.
func (p *products) foldWords() {
	wayPairWords.Hit()
	for k, g := range p.groups {
		p.words.add(&p.words.records[g], p.xs[k], p.ys[k])
	}
	for g := range p.words.records {
		r := &p.words.records[g]
		if r.n == 0 {
			continue
		}
		p.n[g] += r.n
		for i, t := range p.terms {
			sum, bit := p.words.of(r, t)
			p.sums[i].addWords(int32(g), sum, bit)
		}
	}
}

// add adds the term of one row. Products are split into a double and its rounding error, which together are exact but for what lies
// below the range of doubles.
func (t term) add(e *exact, g int32, x, y float64, w uint64) {
	if t.x == 0 {
		x = y
	}
	switch t.x + t.y {
	case 1:
		e.addTimes(g, x, w)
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

// square is x*x as a double and what it lacks.
func square(x float64) (s, rest float64) {
	if s = x * x; !math.IsInf(s, 0) {
		rest = math.FMA(x, x, -s)
	}
	return s, rest
}

func (e *exact) addProduct(g int32, a, b float64, w uint64) {
	p := a * b
	e.addTimes(g, p, w)
	if !math.IsInf(p, 0) {
		e.addTimes(g, math.FMA(a, b, -p), w)
	}
}

func (p *products) Absorb(other State, from, to []int32) error {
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

func (p *products) Merge(r *Rows, state []*batch.Vector) error {
	var err error
	r.each(state[0], func(row int, g int32) {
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
		odd := false
		sums := make([]*big.Int, len(p.sums))
		for i, t := range p.terms {
			odd = odd || p.sums[i].odd[g] != 0
			sums[i] = p.sums[i].big(g)
			sums[i].Lsh(sums[i], uint(1074*(t.x+t.y-1))) // in units of 2^-1074 to the power of the term
		}
		switch {
		case p.n[g] <= 0:
			out.Null()
		case odd:
			out.Float64(math.NaN())
		default:
			if v, ok := p.answer(p.n[g], sums); ok {
				out.Float64(v + 0) // no -0
			} else {
				out.Null()
			}
		}
	}
	return nil
}

func (p *products) answer(n int64, sums []*big.Int) (float64, bool) {
	if p.spec.Name == "skewness" || p.spec.Name == "kurtosis" {
		return shapeOf(n, sums)
	}
	return pairsOf(p.spec.Name, n, sums)
}
