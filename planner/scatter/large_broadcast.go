package scatter

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
)

// The planner shuffles a join whose build side it expects to exceed the query's memory. If it has underestimated that
// side, the join spills, and tasks cannot share a spilled table. The coordinator knows the true size before it splits
// the stage. It then gives each node one task, so that each still fetches and builds the side only once.

// needsOneTaskPerNode reports whether a stage must run that way. Its inputs must be complete.
func (q *queryRun) needsOneTaskPerNode(f *fragment.Fragment) bool {
	var tableBytes int64
	for _, stage := range q.broadcastsOf(f) {
		side := q.exchangeFor(stage)
		rows, bytes := side.totalSize()
		tableBytes += max(rows*fragment.BuildRowBytes(side.f.Root.Fields()), 2*bytes) // texts may be long
	}
	if fragment.TooLargeToBroadcast(tableBytes, q.workspace.memory.Limit()) {
		return true
	}

	// A common subplan that has run that way keeps the rows of all a node's bundles together.
	return slices.ContainsFunc(fragment.Find[*fragment.Receive](f.Root), func(r *fragment.Receive) bool {
		return q.readsBySource(r) && q.exchangeFor(r.Stage).run.onePerNode
	})
}
