package grouping

import (
	"sync/atomic"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// hasParallelFinalize reports whether any state has deferred work that can run in parallel.
func (t *aggTable) hasParallelFinalize() bool {
	for _, st := range t.states {
		if s, ok := st.(accum.Finalizer); ok && s.PendingParts() > 1 {
			return true
		}
	}
	return false
}

// finalize runs the states' deferred work in parallel.
func (t *aggTable) finalize() error {
	for i, st := range t.states {
		s, ok := st.(accum.Finalizer)
		if _, resultOnly := st.(accum.ResultFinalizer); !ok || resultOnly && t.agg.emitsState(i) {
			continue
		}

		parts, next := s.PendingParts(), atomic.Int64{}
		err := t.agg.rt.Parallel(min(parts, t.agg.rt.Env.Parallelism), func(int) error {
			for p := next.Add(1) - 1; p < int64(parts); p = next.Add(1) - 1 {
				if err := t.agg.rt.Err(); err != nil {
					return err
				}
				s.FinalizePart(int(p))
			}
			return nil
		})
		if err != nil {
			return err
		}
		s.EndFinalize()
	}
	return nil
}
