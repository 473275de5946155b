package scatter

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
)

// The planner shuffles a join whose build side it expects to exceed the query's memory. If it has underestimated that
// side, the coordinator learns the true size before the join begins, and starts the query again (replan.go). That
// cannot help a join without keys, or a query that has returned rows. The join then spills, and tasks cannot share a
// spilled table. So each node gets one task, and still fetches and builds the side only once.

// oversizedBroadcast returns the largest side that is broadcast to a stage, if their hash tables together are too
// large. The stage's inputs must be complete.
func (q *queryRun) oversizedBroadcast(f *fragment.Fragment) (largest int, isOversized bool) {
	var totalBytes, largestBytes int64
	for _, stage := range q.broadcastsOf(f) {
		side := q.exchangeFor(stage)
		rows, bytes := side.totalSize()
		tableBytes := max(rows*fragment.BuildRowBytes(side.f.Root.Fields()), 2*bytes) // texts may be long
		totalBytes += tableBytes
		if tableBytes > largestBytes {
			largest, largestBytes = stage, tableBytes
		}
	}
	return largest, fragment.TooLargeToBroadcast(totalBytes, q.workspace.memory.Limit())
}

// needsOneTaskPerNode reports whether a stage must run that way. Its inputs must be complete.
func (q *queryRun) needsOneTaskPerNode(f *fragment.Fragment) bool {
	if _, isOversized := q.oversizedBroadcast(f); isOversized {
		return true
	}

	// A common subplan that has run that way keeps the rows of all a node's bundles together.
	return slices.ContainsFunc(fragment.Find[*fragment.Receive](f.Root), func(r *fragment.Receive) bool {
		return q.readsBySource(r) && q.exchangeFor(r.Stage).run.onePerNode
	})
}
