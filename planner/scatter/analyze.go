package scatter

import (
	"fmt"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
)

// tasksStats returns the per-node trees.
func (r *stageRun) tasksStats(name string) *operator.Stats {
	out := &operator.Stats{Name: name}
	for _, s := range r.stats.byNode() {
		out.Rows, out.Batches = out.Rows+s.Rows, out.Batches+s.Batches
		out.Inputs = append(out.Inputs, s)
	}
	return out
}

// statsTree returns the per-node trees, followed by those of the exchanges they read.
func (r *stageRun) statsTree(name string) *operator.Stats {
	out := r.tasksStats(name)
	if !r.q.isDistributed(r.f) { // streamed inputs are already in its tree
		return out
	}

	for _, in := range fragment.Find[*fragment.Receive](r.f.Root) {
		if r.q.plan.Origin(in.Stage) != in.Stage {
			out.Inputs = append(out.Inputs, r.q.sharedStats(in.Stage))
			continue
		}
		r.q.mu.Lock()
		k := r.q.exchanges[in.Stage]
		r.q.mu.Unlock()
		if k != nil {
			out.Inputs = append(out.Inputs, k.run.statsTree("Exchange"))
		}
	}
	return out
}

// sharedStats returns the EXPLAIN ANALYZE node for one reader of a common subplan.
func (q *queryRun) sharedStats(stage int) *operator.Stats {
	of, number := q.plan.Origin(stage), q.plan.SharedNumber(stage)
	for k, o := range q.plan.Shared {
		if o == of && k < stage {
			return &operator.Stats{Name: fmt.Sprintf("Reads shared %d", number)}
		}
	}

	q.mu.Lock()
	k := q.exchanges[of]
	q.mu.Unlock()
	name := fmt.Sprintf("Shared %d", number)
	if number == 0 {
		name = "Gather"
	}
	if k == nil {
		return &operator.Stats{Name: name}
	}
	return k.run.statsTree(name)
}
