package scatter

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/schema"
)

// A task's segments are all on its first node, but among 100 nodes no other has more than a few percent of them. A task
// that must move is therefore split among the other nodes that store its segments.

// place divides a task among the nodes that it has not tried, and returns nothing if it has tried all. readsRemotely
// reports that some node would have to read ranges of a segment from another.
func (r *stageRun) place(t *task) (parts []*task, readsRemotely bool) {
	candidates := r.q.rankNodes(t.retries.tried)
	if len(candidates) == 0 {
		return nil, false
	}

	segments := t.segments()
	if t.retries.tried[0] && slices.ContainsFunc(segments, func(seg taskSegment) bool { return seg.IsIndex }) {
		return nil, false // only the coordinator has the files of its index
	}
	groupOf := r.segmentGrouping(t)
	groups := map[any][]*schema.Segment{}
	var totalBytes int64
	for _, seg := range segments {
		key := groupOf(seg.Segment)
		groups[key] = append(groups[key], seg.Segment)
		totalBytes += seg.Bytes
	}

	byNode := make([]*task, len(r.q.nodes))
	addPart := func(node int) {
		byNode[node] = &task{
			node: node, first: t.first, end: t.end, bundle: t.bundle, allBundles: t.allBundles,
			retries: t.retries.clone(),
		}
		parts = append(parts, byNode[node])
	}
	if len(segments) == 0 {
		addPart(candidates[0])
		parts[0].bytes = t.bytes
	}

	nodeOf := map[any]int{}
	for _, seg := range segments {
		key := groupOf(seg.Segment)
		node, placed := nodeOf[key]
		if !placed {
			var storesAll bool
			node, storesAll = r.q.bestHolder(groups[key], candidates)
			nodeOf[key] = node
			readsRemotely = readsRemotely || !storesAll
		}
		if byNode[node] == nil {
			addPart(node)
		}
		byNode[node].addSegment(seg.scan, seg.Segment, seg.ordinal)
		byNode[node].bytes += int64(float64(t.bytes) * float64(seg.Bytes) / float64(max(totalBytes, 1)))
	}
	return parts, readsRemotely
}

// segmentGrouping returns a function that gives equal keys to the segments that must stay in one part of a task.
func (r *stageRun) segmentGrouping(t *task) func(*schema.Segment) any {
	// A common subplan keeps its rows by bundle, so no part could read only the rows of its own sources.
	readsBundle := slices.ContainsFunc(fragment.Find[*fragment.Receive](r.f.Root), r.q.readsBySource)
	switch {
	case t.indivisible || readsBundle:
		return func(*schema.Segment) any { return nil }
	case r.f.BySource:
		return func(seg *schema.Segment) any { return r.q.sources().sets[firstSource(seg)] }
	}
	return func(seg *schema.Segment) any { return seg.ID }
}

// rankNodes lists the untried nodes by their load. Nodes that have recently been unreachable come last.
func (q *queryRun) rankNodes(tried map[int]bool) (ranked []int) {
	cost := make([]int64, len(q.nodes))
	for n, node := range q.nodes {
		if tried[n] {
			continue
		}
		ranked = append(ranked, n)
		cost[n] = q.addLoad(node.Node(), 0)
		if q.sched.isAvoided(n) {
			cost[n] += avoidedCostBytes
		}
	}
	slices.SortStableFunc(ranked, func(a, b int) int { return cmp.Compare(cost[a], cost[b]) })
	return ranked
}

// bestHolder returns the first candidate among those that store most of some segments. Cold segments do not count,
// since every node reads them by ranges. If all are cold, it returns the home of the first.
func (q *queryRun) bestHolder(segments []*schema.Segment, candidates []int) (best int, storesAll bool) {
	stored := make([]int, len(q.nodes))
	hot := 0
	var holders []int
	for _, seg := range segments {
		holders = q.view.Holders(seg, holders[:0])
		if len(holders) > 0 {
			hot++
		}
		slices.Sort(holders)
		for _, n := range slices.Compact(holders) {
			stored[n]++
		}
	}
	if hot == 0 {
		return q.sched.home(segments[0], candidates), true
	}
	best = slices.MaxFunc(candidates, func(a, b int) int { return cmp.Compare(stored[a], stored[b]) })
	return best, stored[best] == hot
}
