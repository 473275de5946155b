package aggregate

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// exactSums adds the same terms as a doubleSums, without rounding.
func exactSums(t terms, f accum.Dense[float64], groups int) []*big.Float {
	sums := make([]*big.Float, groups)
	for g := range sums {
		sums[g] = new(big.Float).SetPrec(2300)
	}
	i := 0
	f.Each(func(g int32, _ float64) {
		x, roundoff := t.at(i)
		sums[g].Add(sums[g], big.NewFloat(x)).Add(sums[g], big.NewFloat(roundoff))
		i++
	})
	return sums
}

func randomTerms(rng *rand.Rand, n int, products bool) terms {
	column := func() []float64 {
		size := []int{0, 0, 31, -40, 200, -530}[rng.IntN(6)]
		spread, offset := []int{1, 12, 50, 140}[rng.IntN(4)], []float64{-0.5, 1, -2}[rng.IntN(3)]
		values := make([]float64, n)
		for i := range values {
			values[i] = math.Ldexp(rng.Float64()+offset, size-rng.IntN(spread))
			switch rng.IntN(20) {
			case 0:
				values[i] = math.Copysign(0, values[i])
			case 1:
				values[i] = math.Round(values[i])
			}
		}
		return values
	}
	if products {
		return terms{column(), column()}
	}
	return terms{xs: column()}
}

// The vector kernels and their scalar twin must both give the exact sum, rounded once, with and without bands.
func TestDigitsAreExact(t *testing.T) {
	defer func(have bool) { haveSIMD = have }(haveSIMD)
	rng, vectors := rand.New(rand.NewPCG(4, 4)), haveSIMD
	for round := range 600 {
		const groups = 3
		n, products := rng.IntN(300), round%2 == 1
		in := randomTerms(rng, n, products)
		f := accum.Dense[float64]{Values: in.xs, Runs: []accum.Run{{End: int32(n / 3)}, {End: int32(n), Group: 2}}}
		if round%4 >= 2 && n > 0 {
			for f.Runs = nil; len(f.Groups) < n; {
				f.Groups = append(f.Groups, rng.Int32N(groups))
			}
		}

		counts, exact := make([]int64, groups), exactSums(in, f, groups)
		countValues(counts, f)
		for _, haveSIMD = range []bool{false, vectors} {
			s := newDoubleSums(&Spec{}, products)
			if s.grow(groups); round%3 == 0 {
				s.bands = &sizeBands{}
			}
			s.add(f, in.ys)
			for g := range int32(groups) {
				var sum longSum
				s.load(&sum, g)
				want, _ := exact[g].Float64()
				if got := sum.float(); got != want {
					t.Fatalf("round %d, vectors %t: got %g, want %g", round, haveSIMD, got, want)
				}
				if products {
					continue
				}
				if got, _ := s.float(g); got != want || *s.count(g) != counts[g] {
					t.Fatalf("round %d, vectors %t: %g of %d, want %g of %d", round, haveSIMD, got, *s.count(g), want,
						counts[g])
				}
			}
		}
	}
}

// A million values with the largest digits overflow 64 bits.
func TestFullDigitsAreEvicted(t *testing.T) {
	defer func(have bool) { haveSIMD = have }(haveSIMD)
	const n, batches = 1 << 13, 1 << 8
	for _, haveSIMD = range []bool{false, haveSIMD} {
		for _, x := range []float64{1<<32 - 1, 1 - 1<<32} {
			for _, f := range []accum.Dense[float64]{{Groups: make([]int32, n)}, {Runs: []accum.Run{{End: n}}}} {
				for range n {
					f.Values = append(f.Values, x)
				}
				s := newDoubleSums(&Spec{}, false)
				s.grow(1)
				s.places = placesFor(1, valueDigits)
				for range batches {
					s.add(f, nil)
				}
				if got, _ := s.float(0); got != x*n*batches || *s.count(0) != n*batches || !s.rest.holds(0) {
					t.Errorf("vectors %t: %g times %d is not %g", haveSIMD, x, *s.count(0), got)
				}
			}
		}
	}
}

func TestOverflowIsForeseen(t *testing.T) {
	for _, c := range []struct {
		values    []float64
		overflows bool
	}{
		{[]float64{1, 1e100, -3, math.NaN()}, false},
		{[]float64{math.MaxFloat64, math.MaxFloat64}, true},
		{[]float64{1, math.MaxFloat64, math.MaxFloat64}, true},
		{[]float64{1, 1e-300, 9e307, 9e307}, true},
	} {
		s := newDoubleSums(&Spec{}, false)
		s.grow(1)
		s.add(accum.Dense[float64]{Values: c.values, Groups: make([]int32, len(c.values))}, nil)
		if _, overflow := s.float(0); overflow != c.overflows || s.mayOverflow() != c.overflows {
			t.Errorf("%v: overflow %t, foreseen %t", c.values, overflow, s.mayOverflow())
		}
	}
}
