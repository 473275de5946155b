package scatter

import (
	"context"
	"iter"

	"github.com/assaydb/assay/planner/fragment"
)

// Assignment is one node's part of a scan.
type Assignment struct {
	Node     int // the node to try first
	Segments int
	Bytes    int64 // to read
}

// Assign splits the distributed scans of a plan into tasks as Run would, but runs nothing. Benchmarks time it.
func (s *Scatter) Assign(ctx context.Context, p *fragment.Plan) (iter.Seq[Assignment], error) {
	if err := checkPlan(p); err != nil {
		return nil, err
	}

	q := s.newQuery(p)
	return func(yield func(Assignment) bool) {
		for k := range p.Stages {
			f := &p.Stages[k]
			if p.Origin(k) != k || !q.isDistributed(f) || len(fragment.Find[*fragment.Receive](f.Root)) > 0 {
				continue
			}
			for t := range q.newStageRun(f).splitStage(ctx, false) {
				a := Assignment{Node: t.node, Bytes: t.bytes}
				for _, part := range t.scans {
					a.Segments += len(part.segments)
				}
				if !yield(a) {
					return
				}
			}
		}
	}, nil
}
