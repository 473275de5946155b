package quantile

import (
	"math"
	"math/bits"
	"slices"
	"sort"
)

const (
	selectTiny = 24 // up to this length, sorting beats selecting
	radixBits  = 11
)

type histogram [1 << radixBits]int

// radixSelect returns the k-th smallest value (from 0) and its successor, or the last value twice. The values are those
// of s, which it overwrites, and each of the ascending counted[i], times[i] times.
//
// It counts the values by up to 11 top bits of their range, retains the bucket that holds the k-th, and repeats. A
// million uniform values shrink to about 500 in one pass. It takes linear time on any data, without unpredictable
// branches.
func radixSelect[E int32 | int64](s []E, counted, times []int64, k int, rows *histogram) (at, after int64) {
	for len(s) > selectTiny || len(counted) > 0 {
		lo, hi := valueRange(s)
		if n := len(counted); n > 0 {
			lo, hi = min(lo, counted[0]), max(hi, counted[n-1])
		}
		if lo == hi {
			return lo, lo
		}

		width := min(bits.Len(uint(len(s)+len(counted))), radixBits)
		b := buckets{lo, uint(max(bits.Len64(uint64(hi-lo))-width, 0))}
		clear(rows[:1<<width])
		for _, x := range s {
			rows[b.of(int64(x))%uint64(len(rows))]++
		}
		for i, x := range counted {
			rows[b.of(x)] += int(times[i])
		}

		bucket := uint64(0)
		for ; k >= rows[bucket]; bucket++ {
			k -= rows[bucket]
		}
		if k+1 == rows[bucket] { // the successor is in a later bucket
			at, after = closestToEnd(s, b, bucket, lo, hi)
			return closestToEnd(counted, b, bucket, at, after)
		}

		from := sort.Search(len(counted), func(i int) bool { return b.of(counted[i]) >= bucket })
		to := sort.Search(len(counted), func(i int) bool { return b.of(counted[i]) > bucket })
		s, counted, times = filterBucket(s, b, bucket), counted[from:to], times[from:to]
	}

	slices.Sort(s)
	return int64(s[k]), int64(s[min(k+1, len(s)-1)])
}

// buckets divides the values from lo upward into ranges of 2^shift.
type buckets struct {
	lo    int64
	shift uint
}

func (b buckets) of(x int64) uint64 { return uint64(x-b.lo) >> (b.shift % 64) }

func valueRange[E int32 | int64](s []E) (lo, hi int64) {
	lo, hi = math.MaxInt64, math.MinInt64
	for _, x := range s {
		lo, hi = min(lo, int64(x)), max(hi, int64(x))
	}
	return lo, hi
}

// closestToEnd raises at to the largest value up to the end of a bucket, and lowers after to the smallest beyond it.
func closestToEnd[E int32 | int64](s []E, b buckets, bucket uint64, at, after int64) (_, _ int64) {
	for _, e := range s {
		below, above := int64(e), after
		if b.of(below) > bucket {
			below, above = at, below
		}
		at, after = max(at, below), min(after, above)
	}
	return at, after
}

// filterBucket moves the elements of one bucket to the front and returns them.
func filterBucket[E int32 | int64](s []E, b buckets, bucket uint64) []E {
	n := 0
	for _, x := range s {
		s[n] = x
		d := b.of(int64(x)) ^ bucket
		n += int((d - 1) >> 63) // d is 0, or below 2^63
	}
	return s[:n]
}
