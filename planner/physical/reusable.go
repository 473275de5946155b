package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
)

// With Options.Reuse, an aggregation of one table into few groups gets a stage whose partial results are small enough
// to keep; see fragment.Fragment.Reusable. Two kinds of state would grow with the rows, and are planned another way:
//
//	COUNT(DISTINCT _subject)  each source is counted alone, so no list of patients is kept
//	MEDIAN(value)             the stage counts the rows of each value, and the counts become weights
//
// A question with both has a stage for each; see reusable_both.go.

const (
	minReusedRows = 10_000 // a smaller table is read faster than its subtotals are kept

	// These bound the combinations of stored values: in the keys, in the keys of percentiles, and in their arguments.
	maxReusedGroups     = 1 << 16
	maxPercentileGroups = 1 << 8
	maxCountedValues    = 1 << 20
)

// planReusable plans a complete aggregation of p that way, or returns false.
func (b *builder) planReusable(agg *fragment.Aggregate, p subplan, groups int64) (out subplan, ok bool) {
	scan := b.reusableScan(agg, p)
	if scan == nil {
		return out, false
	}

	hasLargeState := func(c fragment.AggregateCall) bool { return !b.hasSmallState(agg, c) }
	if !slices.ContainsFunc(agg.Calls, hasLargeState) {
		out, ok = b.gatherReusable(*agg, agg), true
	} else if out, ok = b.reuseCountsBySource(agg, scan); !ok && b.canCountValues(agg, scan) {
		out, ok = b.countValues(agg), true
	}
	out.rows = groups
	return out, ok
}

// reusableScan returns the scan of an aggregation whose groups are few enough to keep, or nil.
func (b *builder) reusableScan(agg *fragment.Aggregate, p subplan) *fragment.Scan {
	if !b.opts.Reuse || !p.distributed {
		return nil
	}
	scan := fragment.ReusableScan(agg.Input, b.stages)
	if scan == nil || b.snap.Totals(scan.Table.ID).Rows < minReusedRows || seeksInIndex(scan) ||
		!b.hasFewValues(agg.Input, agg.Keys, maxReusedGroups) {
		return nil
	}
	return scan
}

func (b *builder) hasSmallState(agg *fragment.Aggregate, c fragment.AggregateCall) bool {
	switch c.Spec.Name {
	case "count", "sum", "avg", "min", "max", "any_value", "stddev_pop", "stddev_samp", "var_pop", "var_samp":
		return !c.Spec.Distinct || b.hasFewValues(agg.Input, c.Args, maxPercentileGroups) ||
			b.hasFewValues(agg.Input, slices.Concat(agg.Keys, c.Args), maxReusedGroups)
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
	if agg.Weight != 0 { // rollups have no patients to count
		return subplan{}, false
	}
	partial, final, ok := b.disjointCounts(agg)
	isLarge := func(c fragment.AggregateCall) bool { return !c.Disjoint && !b.hasSmallState(agg, c) }
	if !ok || slices.ContainsFunc(partial.Calls, isLarge) || b.opts.WholeSources == nil {
		return subplan{}, false
	}
	if b.opts.Nodes == 1 {
		b.wholeScans = append(b.wholeScans, scan)
	} else if !b.claimSources(agg.Input) {
		return subplan{}, false
	}
	return b.gatherReusable(partial, &final), true
}
