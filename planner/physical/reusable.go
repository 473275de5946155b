package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// With Options.Reuse, an aggregation of one table into few groups gets a stage whose partial results are small enough
// to keep; see fragment.Fragment.Reusable. Two kinds of state would grow with the rows, and are planned another way:
//
//	COUNT(DISTINCT _subject)  each source is counted alone, so no list of patients is kept
//	MEDIAN(value)             the stage counts the rows of each value, and the counts become weights

const (
	// Each part that is kept costs a task, which a small table or many tiny segments do not repay.
	minReusedRows        = 10_000
	minReusedSegmentRows = 1 << 14
	maxTinySegments      = 64

	// These bound the combinations of stored values: in the keys, in the keys of percentiles, and in their arguments.
	maxReusedGroups     = 1 << 16
	maxPercentileGroups = 1 << 8
	maxCountedValues    = 1 << 20
)

// planReusable plans a complete aggregation of p that way, or returns false.
func (b *builder) planReusable(agg *fragment.Aggregate, p subplan, groups int64) (out subplan, ok bool) {
	if !b.opts.Reuse || !p.distributed {
		return out, false
	}
	scan := fragment.ReusableScan(agg.Input, b.stages)
	if scan == nil || !b.repaysReuse(scan) || !b.hasFewValues(agg.Input, agg.Keys, maxReusedGroups) {
		return out, false
	}

	hasLargeState := func(c fragment.AggregateCall) bool { return !b.hasSmallState(agg.Input, c) }
	if !slices.ContainsFunc(agg.Calls, hasLargeState) {
		out, ok = b.gatherReusable(*agg, agg), true
	} else if out, ok = b.reuseCountsBySource(agg, scan); !ok {
		out, ok = b.reuseCountsOfValues(agg, scan)
	}
	out.rows = groups
	return out, ok
}

func (b *builder) repaysReuse(scan *fragment.Scan) bool {
	totals := b.snap.Totals(scan.Table.ID)
	hasLargeSegments := totals.Rows >= totals.Segments*minReusedSegmentRows
	return totals.Rows >= minReusedRows && (totals.Segments <= maxTinySegments || hasLargeSegments)
}

func (b *builder) hasSmallState(in fragment.Node, c fragment.AggregateCall) bool {
	switch c.Spec.Name {
	case "count", "sum", "avg", "min", "max", "any_value", "stddev_pop", "stddev_samp", "var_pop", "var_samp":
		return !c.Spec.Distinct || b.hasFewValues(in, c.Args, maxPercentileGroups)
	}
	return false
}

// gatherReusable ends a reusable stage with partial, and merges its states on the coordinator, which keeps them.
func (b *builder) gatherReusable(partial fragment.Aggregate, final *fragment.Aggregate) subplan {
	partial.Mode = fragment.Partial
	b.allowPreAggregation(&partial)
	states := b.newStage(subplan{node: &partial})
	b.stages[states.node.(*fragment.Receive).Stage].Reusable = true
	return b.mergePartials(final, states)
}

func (b *builder) reuseCountsBySource(agg *fragment.Aggregate, scan *fragment.Scan) (subplan, bool) {
	partial, final, ok := b.disjointCounts(agg)
	isLarge := func(c fragment.AggregateCall) bool { return !c.Disjoint && !b.hasSmallState(agg.Input, c) }
	if !ok || slices.ContainsFunc(partial.Calls, isLarge) || !b.opts.Upgraded || b.opts.WholeSources == nil {
		return subplan{}, false
	}
	if b.opts.Nodes == 1 {
		b.wholeScans = append(b.wholeScans, scan)
	} else if !b.claimSources(agg.Input) {
		return subplan{}, false
	}
	return b.gatherReusable(partial, &final), true
}

// reuseCountsOfValues is for the percentiles of chosen tests. Their values have few digits, and repeat.
func (b *builder) reuseCountsOfValues(agg *fragment.Aggregate, scan *fragment.Scan) (subplan, bool) {
	if len(chosenColumns(scan)) == 0 || !b.hasFewValues(agg.Input, agg.Keys, maxPercentileGroups) {
		return subplan{}, false
	}

	count, _ := logical.ResolveCall("count") // it has no argument that could be wrong
	counting := fragment.Aggregate{
		Input: agg.Input, Calls: []fragment.AggregateCall{{Spec: count.Spec, Filter: -1, Name: count.Name}},
	}
	asKeys := func(columns []int) (keys []int) {
		for _, column := range columns {
			if !slices.Contains(counting.Keys, column) {
				counting.Keys = append(counting.Keys, column)
			}
			keys = append(keys, slices.Index(counting.Keys, column))
		}
		return keys
	}

	weighted := &fragment.Aggregate{Mode: fragment.Complete, Keys: asKeys(agg.Keys)}
	for _, c := range agg.Calls {
		if !followsFromCounts(c.Spec) {
			return subplan{}, false
		}
		c.Args = asKeys(c.Args)
		weighted.Calls = append(weighted.Calls, c)
	}
	if !b.hasFewValues(agg.Input, counting.Keys, maxCountedValues) {
		return subplan{}, false
	}

	weighted.Input = b.gatherReusable(counting, &counting).node
	weighted.Weight = len(counting.Keys) + 1
	return subplan{node: weighted}, true
}

// followsFromCounts reports whether an aggregate has the same result for the distinct values with their weights.
func followsFromCounts(s aggregate.Spec) bool {
	// Doubles and documents can differ and yet fall into one group. A percentile makes no difference between -0 and 0.
	mayDiffer := func(t schema.Type) bool { return t.Kind == schema.Double || t.Kind == schema.JSON }
	return aggregate.AcceptsWeights(s) && (aggregate.IsPercentile(s) || !slices.ContainsFunc(s.Args, mayDiffer))
}
