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

// sortWithHelpers is the end of sortWords: it distributes the rows once, and shares out the buckets.
func (s *radixSorter) sortWithHelpers(e []entry, k, at int) {
	lo, hi, sorted := keyRange(e)
	if sorted {
		s.sortTies(e, k, at)
		return
	}

	shift := digitShift(hi-lo, len(e))
	ends := s.counts[:(hi-lo)>>shift+1]
	s.distribute(e, lo, shift, ends)
	err := s.helpers.each(len(ends), func() func(int) {
		own := &radixSorter{order: s.order, cols: s.cols}
		return func(bucket int) {
			from, to := int32(0), ends[bucket]
			if bucket > 0 {
				from = ends[bucket-1]
			}
			own.scratch = s.scratch[from:to]
			own.sortByKey(e[from:to])
			own.sortTies(e[from:to], k, at)
		}
	})
	if err != nil {
		s.err = err
	}
}
