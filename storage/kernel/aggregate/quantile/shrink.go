package quantile

import (
	"slices"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/sortkey"
)

const (
	minShrinkValues = 1 << 14 // fewer are not worth shrinking
	trialChunks     = 8       // after this many chunks, most values must be repeats
)

// Shrink converts logged values to counts, chunk by chunk, for as long as that saves memory.
func (q *numberState) Shrink() {
	if q.narrow.len()+q.wide.len() < max(minShrinkValues, 2*q.unshrunk) {
		return
	}

	wayCountedLate.Hit()
	q.invalidate()
	shrinkLog(&q.narrow, &q.counts, q.groups)
	shrinkLog(&q.wide, &q.counts, q.groups)
	q.unshrunk = q.narrow.len() + q.wide.len()
	wayCountedLeft.HitIf(q.unshrunk > 0)
}

func shrinkLog[E int32 | int64](l *valueLog[E], counts *valueCounts, groups int) {
	var s runCounter
	trial := min(trialChunks, max(len(l.chunks)/2, 2)) // unique values grow when counted: a short log stops sooner
	for done := 0; len(l.chunks) > 0; done++ {
		last := len(l.chunks) - 1
		c := l.chunks[last]
		l.chunks[last], l.chunks = chunk[E]{}, l.chunks[:last]
		if c.groups != nil {
			c = sortByGroup([]chunk[E]{c}, groups)
		}

		before, from := counts.bytes(), int32(0)
		for _, r := range c.runs {
			countValues(&s, c.values[from:r.End])
			counts.addAll(c.group(r.Group), s.values, s.times)
			from = r.End
		}
		if done >= trial && counts.bytes()-before > c.bytes()/2 {
			return
		}
	}
}

// runCounter holds the distinct values of a run in ascending order, and how often each occurs.
type runCounter struct {
	values, times []int64
	keys          []uint64
}

// minRadixSort is the length from which a radix sort beats comparisons.
const minRadixSort = 512

func countValues[E int32 | int64](s *runCounter, run []E) {
	s.keys, s.values, s.times = s.keys[:0], s.values[:0], s.times[:0]
	order := kernel.FirstRows(min(len(run), minRadixSort))
	if len(run) <= minRadixSort {
		slices.Sort(run)
	} else {
		lo, _ := valueRange(run)
		for _, x := range run {
			s.keys = append(s.keys, uint64(int64(x)-lo))
		}
		order = sortkey.Order(s.keys)
	}

	for i, k := range order {
		if i == 0 || run[k] != run[order[i-1]] {
			s.values, s.times = append(s.values, int64(run[k])), append(s.times, 0)
		}
		s.times[len(s.times)-1]++
	}
}
