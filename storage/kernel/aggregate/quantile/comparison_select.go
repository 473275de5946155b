package quantile

import (
	"math/bits"
	"slices"
)

// comparisonSelect returns the k-th smallest value and its successor, or the last value twice. It reorders the values.
func comparisonSelect[T any](values []T, k int, compare func(a, b T) int) (at, after T) {
	from, to := 0, len(values) // of the values that may be the k-th; none before is larger, none after smaller
	for rounds := 2 * bits.Len(uint(to)); to-from > selectTiny && rounds > 0; rounds-- {
		less, greater := partition(values[from:to], k-from, compare)
		switch less, greater = from+less, from+greater; {
		case k < less:
			to = less
		case k >= greater:
			from = greater
		default:
			from, to = k, min(k+2, greater)
		}
	}

	slices.SortFunc(values[from:to], compare)
	if k+1 == to && to < len(values) {
		return values[k], slices.MinFunc(values[to:], compare)
	}
	return values[k], values[min(k+1, len(values)-1)]
}

// partition splits values around one that a sample puts near the k-th. Those equal to it are values[less:greater].
func partition[T any](values []T, k int, compare func(a, b T) int) (less, greater int) {
	var sample [15]T
	for i := range sample {
		sample[i] = values[i*len(values)/len(sample)]
	}
	slices.SortFunc(sample[:], compare)
	pivot := sample[k*len(sample)/len(values)]

	greater = len(values)
	for i := 0; i < greater; {
		switch order := compare(values[i], pivot); {
		case order < 0:
			values[i], values[less] = values[less], values[i]
			i, less = i+1, less+1
		case order > 0:
			greater--
			values[i], values[greater] = values[greater], values[i]
		default:
			i++
		}
	}
	return less, greater
}
