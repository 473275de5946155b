package quantile

import (
	"math/bits"
	"slices"
)

// The lengths below which sorting beats counting by 11 bits, and by as few as suit the length.
const (
	selectSmall = 512
	selectTiny  = 24
)

// selectPair returns the k-th smallest element (from 0) and its successor, or the last element twice. It overwrites s.
//
// This is a radix select: it counts the elements by up to 11 top bits of their range, retains the bucket that holds
// the k-th, and repeats. A million uniform values shrink to about 500 in one pass. It takes linear time on any data,
// without unpredictable branches.
func selectPair[E int32 | int64](s []E, k int) (at, after E) {
	var above E // the smallest element above those still in s
	known := false
	for len(s) > selectTiny {
		lo, hi := valueRange(s)
		if lo == hi {
			break
		}

		shift := uint(max(bits.Len64(uint64(hi)-uint64(lo))-min(bits.Len(uint(len(s))), 11), 0))
		var counts [1 << 11]int32
		for _, x := range s {
			counts[(uint64(x)-uint64(lo))>>shift&(1<<11-1)]++
		}

		bucket := uint64(0)
		for k >= int(counts[bucket]) {
			k -= int(counts[bucket])
			bucket++
		}

		if k+1 == int(counts[bucket]) {
			if x, ok := minAboveBucket(s, lo, shift, bucket); ok {
				above, known = x, true
			}
		}
		s = filterBucket(s, lo, shift, bucket)
	}

	if len(s) <= selectTiny {
		slices.Sort(s)
	}

	switch {
	case k+1 < len(s):
		return s[k], s[k+1]
	case known:
		return s[k], above
	}
	return s[k], s[k]
}

func valueRange[E int32 | int64](s []E) (lo, hi E) {
	lo, hi = s[0], s[0]
	for _, x := range s {
		lo, hi = min(lo, x), max(hi, x)
	}
	return lo, hi
}

// minAboveBucket returns the smallest element of all later buckets, or false if they are empty.
func minAboveBucket[E int32 | int64](s []E, lo E, shift uint, bucket uint64) (least E, ok bool) {
	for _, x := range s {
		if (uint64(x)-uint64(lo))>>shift > bucket && (!ok || x < least) {
			least, ok = x, true
		}
	}
	return least, ok
}

// filterBucket moves the elements of one bucket to the front and returns them.
func filterBucket[E int32 | int64](s []E, lo E, shift uint, bucket uint64) []E {
	n := 0
	for _, x := range s {
		s[n] = x
		d := (uint64(x)-uint64(lo))>>shift ^ bucket
		n += int((d - 1) >> 63) // d is 0, or below 2^63
	}
	return s[:n]
}
