package sorting

import (
	"sync/atomic"

	"github.com/assaydb/assay/planner/operator"
)

// helpers are idle threads that a worker may use for one large partition.
type helpers struct {
	rt    *operator.Runtime
	count int // including the worker
}

// minHelpedRows is the size from which starting helpers pays.
const minHelpedRows = 1 << 15

func (h helpers) wanted(rows int) bool { return h.count > 1 && rows >= minHelpedRows }

// each calls a function from newTask, one per thread, for every number below n. It stops early if the query has failed.
func (h helpers) each(n int, newTask func() func(i int)) error {
	wayWindowHelpers.Hit()
	var next atomic.Int64
	return h.rt.Parallel(min(h.count, n), func(int) error {
		task := newTask()
		for i := int(next.Add(1)) - 1; i < n && h.rt.Err() == nil; i = int(next.Add(1)) - 1 {
			task(i)
		}
		return h.rt.Err()
	})
}

// split calls f for each helper's share of n rows.
func (h helpers) split(n int, f func(i, lo, hi int)) error {
	return h.each(h.count, func() func(int) { return func(i int) { f(i, n*i/h.count, n*(i+1)/h.count) } })
}

// sortWithHelpers is the end of sortWords: the helpers distribute the rows once, and then share out the buckets.
func (s *radixSorter) sortWithHelpers(e []entry, k, at int) error {
	lo, hi, sorted := keyRange(e)
	if sorted {
		s.sortTies(e, k, at)
		return nil
	}

	shift := digitShift(hi-lo, len(e))
	ends, err := s.scatterWithHelpers(e, lo, shift, int((hi-lo)>>shift+1))
	if err != nil {
		return err
	}
	return s.helpers.each(len(ends), func() func(int) {
		own := &radixSorter{order: s.order, cols: s.cols}
		return func(bucket int) {
			from, to := int32(0), ends[bucket]
			if bucket > 0 {
				from = ends[bucket-1]
			}
			own.scratch = s.scratch[from:to]
			copy(e[from:to], own.scratch)
			own.sortByKey(e[from:to])
			own.sortTies(e[from:to], k, at)
		}
	})
}

// scatterWithHelpers copies e to s.scratch in the order of the digit (key-lo)>>shift, and returns the end of each
// bucket.
func (s *radixSorter) scatterWithHelpers(e []entry, lo uint64, shift uint, buckets int) (ends []int32, err error) {
	next := make([][]int32, s.helpers.count)
	err = s.helpers.split(len(e), func(i, from, to int) {
		next[i] = make([]int32, buckets)
		countDigits(next[i], e[from:to], lo, shift)
	})
	if err != nil {
		return nil, err
	}

	at := int32(0)
	for d := range buckets {
		for _, own := range next {
			own[d], at = at, at+own[d]
		}
	}
	return next[len(next)-1], s.helpers.split(len(e), func(i, from, to int) {
		scatterByDigit(s.scratch, e[from:to], lo, shift, next[i])
	})
}
