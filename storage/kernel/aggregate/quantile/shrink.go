package quantile

import (
	"slices"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

const (
	minShrinkValues = 1 << 14 // a shorter log is not worth shrinking
	trialChunks     = 8       // after this many chunks, most values must be repeats
)

// Shrink converts logged values to counts, chunk by chunk, for as long as that saves memory.
func (q *numberState) Shrink() {
	left := 0
	for i := range q.log {
		left += q.log[i].len()
	}

	if left < max(minShrinkValues, 2*q.unshrunk) {
		return
	}

	q.invalidate()
	q.unshrunk = 0
	wayCountedLate.Hit()
	var s chunkCounter
	trial := min(trialChunks, max(len(q.log)/2, 2)) // unique values grow when counted: a short log stops sooner
	for done := 0; len(q.log) > 0; done++ {
		last := len(q.log) - 1
		p := q.log[last]
		q.log[last], q.log = numberChunk{}, q.log[:last]
		if p.groups != nil {
			p = arrangeChunks([]numberChunk{p}, q.groups)
		}

		before := q.counts.bytes()
		s.count(&q.counts, &p)
		left -= p.len()
		if done >= trial && q.counts.bytes()-before > p.bytes()/2 {
			q.unshrunk = left
			wayCountedLeft.Hit()
			return
		}
	}
}

// chunkCounter holds the buffers for counting a chunk.
type chunkCounter struct {
	narrow        []int32
	values, times []int64
}

// count adds the values of a chunk to the counts. It reorders the chunk.
func (s *chunkCounter) count(to *valueCounts, p *numberChunk) {
	from := int32(0)
	for _, r := range p.runs {
		if p.narrow != nil {
			part := p.narrow[from:r.End]
			s.narrow = accum.Resize(s.narrow, len(part))
			radixSort(part, s.narrow)
			s.values, s.times = countRuns(part, s.values[:0], s.times[:0])
		} else {
			part := p.wide[from:r.End]
			slices.Sort(part)
			s.values, s.times = countRuns(part, s.values[:0], s.times[:0])
		}
		to.addAll(p.group(r.Group), s.values, s.times)
		from = r.End
	}
}

// countRuns appends each distinct value of a sorted slice, and its count.
func countRuns[E int32 | int64](sorted []E, values, times []int64) (v, n []int64) {
	for i, x := range sorted {
		if i == 0 || x != sorted[i-1] {
			values, times = append(values, int64(x)), append(times, 0)
		}
		times[len(times)-1]++
	}
	return values, times
}

// radixSort sorts s, 11 bits per pass. buf must be at least as long.
func radixSort(s, buf []int32) {
	if len(s) < selectSmall {
		slices.Sort(s)
		return
	}

	from, to := s, buf[:len(s)]
	for shift := 0; shift < 33; shift += 11 {
		var at [1 << 11]int32
		for _, x := range from {
			at[(uint32(x)^1<<31)>>shift&(1<<11-1)]++
		}

		sum := int32(0)
		for i, n := range at {
			at[i] = sum
			sum += n
		}

		for _, x := range from {
			d := (uint32(x) ^ 1<<31) >> shift & (1<<11 - 1)
			to[at[d]] = x
			at[d]++
		}
		from, to = to, from
	}
	copy(s, from) // three passes end in buf
}
