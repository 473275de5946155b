package quantile

import (
	"math/rand/v2"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// searchSample is the sample size per group and round. A round divides the candidates by about half of it, so millions
// of values take two rounds and billions three or four.
const searchSample = 1 << 12

// rankSearch finds the values at two adjacent ranks in rounds of two passes, after Floyd and Rivest ("Expected time
// bounds for selection", 1975). The first pass samples the candidates; the second counts all values on and between the
// samples. A wanted rank then lies on a sample, or between two that bound the next round's candidates. Chance decides
// only the number of rounds.
type rankSearch[T any] struct {
	compare      func(a, b T) int
	above, below *T // candidates lie strictly between these; nil is unbounded
	candidates   int
	pivots       []T
	rows         []int // rows[2i+1] equal pivots[i], and rows[2i] lie between it and the pivot before

	done   bool
	size   int
	bounds [2]T
}

// sample keeps a reservoir of the candidates.
func (s *rankSearch[T]) sample(x T, rng *rand.Rand) {
	if s.above != nil && s.compare(x, *s.above) <= 0 || s.below != nil && s.compare(x, *s.below) >= 0 {
		return
	}
	if s.candidates++; len(s.pivots) < searchSample {
		s.pivots = append(s.pivots, x)
	} else if at := rng.IntN(s.candidates); at < searchSample {
		s.pivots[at] = x
	}
}

func (s *rankSearch[T]) choosePivots() {
	for _, bound := range []*T{s.above, s.below} {
		if bound != nil {
			s.pivots = append(s.pivots, *bound)
		}
	}
	slices.SortFunc(s.pivots, s.compare)
	s.pivots = slices.CompactFunc(s.pivots, func(a, b T) bool { return s.compare(a, b) == 0 })
	s.rows, s.size = make([]int, 2*len(s.pivots)+1), 0
}

func (s *rankSearch[T]) count(x T, times int) {
	s.size += times
	if s.compare(x, s.pivots[0]) < 0 { // after the first round nearly all values lie outside
		s.rows[0] += times
	} else if s.compare(x, s.pivots[len(s.pivots)-1]) > 0 {
		s.rows[len(s.rows)-1] += times
	} else if at, found := slices.BinarySearchFunc(s.pivots, x, s.compare); found {
		s.rows[2*at+1] += times
	} else {
		s.rows[2*at] += times
	}
}

// narrow ends a round. Every pivot is a value, so two adjacent ranks cannot lie in two different gaps.
func (s *rankSearch[T]) narrow(at position) {
	if s.done = true; s.size == 0 {
		return
	}

	k, _ := at.locate(s.size)
	for end, rank := range []int{k, min(k+1, s.size-1)} {
		i := 0
		for ; rank >= s.rows[i]; i++ {
			rank -= s.rows[i]
		}

		if i%2 == 1 {
			s.bounds[end] = s.pivots[i/2]
			continue
		}

		s.done = false
		if i > 0 {
			s.above = &s.pivots[i/2-1]
		}
		if i/2 < len(s.pivots) {
			s.below = &s.pivots[i/2]
		}
	}
	s.pivots = nil
	s.rows = nil
	s.candidates = 0
}

// Select implements accum.Selector.
func (q *state[T]) Select(replay func(visit func(accum.State)) error) (accum.State, error) {
	searches := slices.Repeat([]rankSearch[T]{{compare: q.codec.Compare}}, q.groups)
	open, rng := accum.GroupIDs(q.groups), rand.New(rand.NewPCG(1, 1))
	pass := func(visit func(search *rankSearch[T], x T, times int)) error {
		return replay(func(st accum.State) {
			o := baseOf[T](st)
			o.index()
			for _, g := range open {
				o.eachLogged(g, 0, 1, func(x T) { visit(&searches[g], x, 1) })
				if t := o.counts.group(g); t != nil {
					for i, x := range t.values {
						visit(&searches[g], o.fromInt(x), int(t.counts[i]))
					}
				}
			}
		})
	}

	for len(open) > 0 {
		if err := pass(func(search *rankSearch[T], x T, _ int) { search.sample(x, rng) }); err != nil {
			return nil, err
		}
		for _, g := range open {
			searches[g].choosePivots()
		}

		if err := pass((*rankSearch[T]).count); err != nil {
			return nil, err
		}
		for _, g := range open {
			searches[g].narrow(q.at)
		}
		open = slices.DeleteFunc(open, func(g int32) bool { return searches[g].done })
	}
	return &searched[T]{from: q, searches: searches}, nil
}

// searched is the state that Select returns.
type searched[T any] struct {
	accum.State // nil: only Result and Bytes may be called
	from        *state[T]
	searches    []rankSearch[T]
}

func (s *searched[T]) Bytes() int64 { return s.from.Bytes() }

func (s *searched[T]) Result(out *batch.Builder, groups []int32) error {
	return s.from.appendResults(out, groups, func(g int32) result[T] {
		return result[T]{s.searches[g].bounds[0], s.searches[g].bounds[1], s.searches[g].size}
	})
}
