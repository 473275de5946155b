package aggregate

import "slices"

const (
	shrinkLeast = 1 << 14 // values below which there is nothing to gain
	shrinkTry   = 8       // pieces after which most values must have been met before
)

// Shrink counts the values of the log, piece after piece, as long as they repeat.
func (q *numberQuantile) Shrink() {
	left := 0
	for i := range q.log {
		left += q.log[i].len()
	}
	if left < max(shrinkLeast, 2*q.vain) {
		return
	}
	q.changed()
	q.vain = 0
	wayCountedLate.Hit()
	var s shrinking
	trial := min(shrinkTry, max(len(q.log)/2, 2)) // unique values grow when counted: a short log stops sooner
	for done := 0; len(q.log) > 0; done++ {
		last := len(q.log) - 1
		p := q.log[last]
		q.log[last], q.log = numberPiece{}, q.log[:last]
		if p.of != nil {
			p = arrange([]numberPiece{p}, q.groups)
		}
		before := q.counts.bytes()
		s.count(&q.counts, &p)
		left -= p.len()
		if done >= trial && q.counts.bytes()-before > p.bytes()/2 {
			q.vain = left
			wayCountedLeft.Hit()
			return
		}
	}
}

// shrinking is what it takes to count a piece.
type shrinking struct {
	narrow        []int32
	values, times []int64
}

// count counts the values of a piece, whose order is lost.
func (s *shrinking) count(to *valueCounts, p *numberPiece) {
	from := int32(0)
	for _, r := range p.runs {
		if p.narrow != nil {
			part := p.narrow[from:r.End]
			s.narrow = room(s.narrow, len(part))
			sortNarrow(part, s.narrow)
			s.values, s.times = distinctOf(part, s.values[:0], s.times[:0])
		} else {
			part := p.wide[from:r.End]
			slices.Sort(part)
			s.values, s.times = distinctOf(part, s.values[:0], s.times[:0])
		}
		to.addAll(p.group(r.Group), s.values, s.times)
		from = r.End
	}
}

// distinctOf appends each of sorted values once, and how often it comes.
func distinctOf[E int32 | int64](sorted []E, values, times []int64) (v, n []int64) {
	for i, x := range sorted {
		if i == 0 || x != sorted[i-1] {
			values, times = append(values, int64(x)), append(times, 0)
		}
		times[len(times)-1]++
	}
	return values, times
}

// sortNarrow sorts by 11 bits at a time; buf is as long as s.
func sortNarrow(s, buf []int32) {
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
