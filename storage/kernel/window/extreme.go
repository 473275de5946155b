package window

import "github.com/assaydb/assay/storage/batch"

// extreme computes MIN, MAX and ANY_VALUE, which is the smallest: the best row of each span, and of those the best.
func extreme(s *Spec, arg *batch.Vector, f frames, b *Block) *batch.Vector {
	wayExtreme.Hit()
	sign := 1
	if s.Name == "max" {
		sign = -1
	}
	from := bestRows(sign, arg, f[0], b)
	for _, p := range f[1:] {
		for i, k := range bestRows(sign, arg, p, b) {
			if k >= 0 && (from[i] < 0 || sign*compare(arg, int(k), arg, int(from[i])) < 0) {
				from[i] = k
			}
		}
	}
	return take(arg, from, nil)
}

// bestRows finds the smallest (sign 1) or largest value of every span, -1 where there is none. Spans only move on, so that a row which
// is followed by one at least as good is never wanted again: the queue holds the others, the best in front.
func bestRows(sign int, arg *batch.Vector, f span, b *Block) []int32 {
	from := make([]int32, b.Len)
	queue := make([]int32, 0, 64)
	_ = b.each(func(lo, hi int) error {
		queue = queue[:0]
		head, seen := 0, lo
		for i := lo; i < hi; i++ {
			for end := int(f.hi[i]); seen < end; seen++ {
				if arg.IsNull(seen) {
					continue
				}
				for len(queue) > head && sign*compare(arg, int(queue[len(queue)-1]), arg, seen) >= 0 {
					queue = queue[:len(queue)-1]
				}
				queue = append(queue, int32(seen))
			}
			for head < len(queue) && queue[head] < f.lo[i] {
				head++
			}
			from[i] = -1
			if head < len(queue) && queue[head] < f.hi[i] {
				from[i] = queue[head]
			}
		}
		return nil
	})
	return from
}
