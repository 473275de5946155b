package grouping

import (
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// hasParallelFinalize reports whether any state has deferred work that can run in parallel.
func (t *aggTable) hasParallelFinalize() bool {
	for _, st := range t.states {
		if s, ok := st.(aggregate.Settler); ok && s.Pending() > 1 {
			return true
		}
	}
	return false
}

// finalize runs the states' deferred work in parallel.
func (t *aggTable) finalize() error {
	for _, st := range t.states {
		s, ok := st.(aggregate.Settler)
		if _, resultOnly := st.(aggregate.AnswerSettler); !ok || resultOnly && t.agg.node.Mode == fragment.Partial {
			continue
		}

		parts, next := s.Pending(), atomic.Int64{}
		err := t.agg.rt.Parallel(min(parts, t.agg.rt.Env.Parallelism), func(int) error {
			for p := next.Add(1) - 1; p < int64(parts); p = next.Add(1) - 1 {
				if err := t.agg.rt.Err(); err != nil {
					return err
				}
				s.SettlePart(int(p))
			}
			return nil
		})
		if err != nil {
			return err
		}
		s.SettleCounts()
	}
	return nil
}
