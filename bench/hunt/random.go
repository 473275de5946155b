package hunt

import (
	"math"
	"math/rand/v2"
)

// random is the source of all choices made for one seed.
type random struct{ *rand.Rand }

func newRandom(seed uint64) random { return random{rand.New(rand.NewPCG(seed, mix(seed)))} }

func (r random) percent(p int) bool { return r.IntN(100) < p }

// between is uniform in [lo, hi].
func (r random) between(lo, hi int) int { return lo + r.IntN(hi-lo+1) }

// magnitude is log-uniform in [lo, hi]: thresholds lie at every order of magnitude.
func (r random) magnitude(lo, hi int) int {
	return int(math.Round(float64(lo) * math.Pow(float64(hi)/float64(lo), r.Float64())))
}

func oneOf[T any](r random, choices ...T) T { return choices[r.IntN(len(choices))] }

// mix is the SplitMix64 finalizer. It makes a cell a pure function of its row number.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
