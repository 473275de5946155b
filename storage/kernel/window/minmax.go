package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/sortkey"
)

// evalMinMax computes MIN, MAX and ANY_VALUE (which is MIN) from the best row of each span.
func evalMinMax(s *Spec, arg *batch.Vector, f frames, b *Block) *batch.Vector {
	wayExtreme.Hit()
	sign := 1
	if s.Name == "max" {
		sign = -1
	}

	keys := orderKeys(arg, sign)
	from := bestRows(sign, arg, keys, f[0], b)
	for _, p := range f[1:] {
		for i, k := range bestRows(sign, arg, keys, p, b) {
			if k >= 0 && (from[i] < 0 || sign*compare(arg, int(k), arg, int(from[i])) < 0) {
				from[i] = k
			}
		}
	}

	out := gatherOr(arg, from, nil)
	for i, x := range out.F {
		if x == 0 { // -0 equals 0, so the order of the rows would decide between them
			out.F[i] = 0
		}
	}
	return out
}

// orderKeys returns words that are smallest for the best value. Equal words leave the order open.
func orderKeys(arg *batch.Vector, sign int) []uint64 {
	return sortkey.Prefixes(make([]uint64, 0, arg.Len), arg, arg.Len, sign < 0)
}

// bestRows returns the row with the smallest (sign 1) or largest value in each span, or -1. While spans move forward,
// a row followed by one at least as good can never win again. A monotonic queue holds the remaining rows, best first:
// for MIN over 3 5 4 it holds 3 4. It starts anew where a span steps back.
func bestRows(sign int, arg *batch.Vector, keys []uint64, f span, b *Block) []int32 {
	from := make([]int32, b.Len)
	queue := make([]int32, 0, 64)
	_ = b.eachPartition(func(lo, hi int) error {
		queue = queue[:0]
		head, seen := 0, int(f.lo[lo])
		slides := !f.startsAt(f.lo[lo], lo, hi)
		for i := lo; i < hi; i++ {
			if i > lo && f.stepsBack(i) {
				queue, head, seen = queue[:0], 0, int(f.lo[i])
			}
			for end := int(f.hi[i]); seen < end; seen++ {
				if arg.IsNull(seen) {
					continue
				}
				for len(queue) > head {
					last := int(queue[len(queue)-1])
					if keys[last] < keys[seen] || keys[last] == keys[seen] && sign*compare(arg, last, arg, seen) < 0 {
						break
					}
					queue = queue[:len(queue)-1]
				}
				if slides || len(queue) == head { // else the best row stays in the frame
					queue = append(queue, int32(seen))
				}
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
