package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// A group, window or join whose key determines the source needs no exchange if each task of its stage scans whole
// sources. Such a plan is right wherever the segments are; Options.WholeSources only says whether it is fast.

const (
	// maxAsideShare bounds the rows without a key in a grouping. They go to one node, and not as partial states.
	maxAsideShare = 0.1
	// maxHeldRows is the probe side from which a small build side is still broadcast. That join streams in small tasks,
	// whereas the rows of a whole source are held back until its task ends.
	maxHeldRows = 1 << 26

	// One node has no exchange to save. It works by source once the state of all rows, at about stateRowBytes each,
	// would outgrow the query's memory, or from maxRowsAtOnce the processor's caches. A source's keys also have one
	// format, so they are grouped as numbers.
	stateRowBytes = 128
	maxRowsAtOnce = 1 << 19
)

func (b *builder) mayRunBySource(p subplan) bool {
	if !p.distributed || b.opts.WholeSources == nil {
		return false
	}
	return b.opts.Nodes > 1 || p.rows >= b.rowsAtOnce() || b.runsBySource(p.node)
}

// rowsAtOnce returns the rows from which one node takes a few sources at a time.
func (b *builder) rowsAtOnce() int64 {
	switch {
	case b.opts.Exchange > 0:
		return b.opts.Exchange
	case b.opts.Memory > 0:
		return min(b.opts.Memory/stateRowBytes, maxRowsAtOnce)
	}
	return maxRowsAtOnce
}

// claimSources decides that the rows of some subplans are computed by source, or returns false.
func (b *builder) claimSources(nodes ...fragment.Node) bool {
	scans := slices.Clone(b.wholeScans) // all stages divide the sources alike, so they are judged together
	var readers []int
	for ; len(nodes) > 0; nodes = nodes[1:] {
		for _, scan := range fragment.Find[*fragment.Scan](nodes[0]) {
			if !slices.Contains(scans, scan) {
				scans = append(scans, scan)
			}
		}
		for _, r := range fragment.Find[*fragment.Receive](nodes[0]) {
			if b.readsInPlace(r) && !slices.Contains(readers, r.Stage) {
				readers, nodes = append(readers, r.Stage), append(nodes, b.stages[r.Stage].Root)
			}
		}
	}
	if len(scans) > len(b.wholeScans) && !b.opts.WholeSources(scans) {
		return false
	}

	b.wholeScans = scans
	for _, stage := range readers {
		b.stages[stage].BySource = true
	}
	return true
}

// runsBySource reports whether a stage with that root relies on whole sources.
func (b *builder) runsBySource(root fragment.Node) bool {
	switch leaf := drivingLeaf(root).(type) {
	case *fragment.Scan:
		return slices.Contains(b.wholeScans, leaf)
	case *fragment.Receive:
		return b.readers[leaf.Stage] != nil && b.stages[leaf.Stage].BySource
	}
	return false
}

// markStagesBySource must come last, since the reader of a common subplan may claim it long after it was planned.
func (b *builder) markStagesBySource() {
	for k := range b.stages {
		if b.readers[k] == nil {
			b.stages[k].BySource = b.runsBySource(b.stages[k].Root)
		}
	}
}

// colocate returns the rows of p such that those which agree in some columns are in one task, or nil if that takes an
// exchange. It sets aside at most maxShare of them.
func (b *builder) colocate(p subplan, columns []int, maxShare float64) fragment.Node {
	if !b.mayRunBySource(p) {
		return nil
	}

	best, at := sourceKey{}, -1
	for _, c := range columns {
		key := b.sourceKeyOf(p.node, c)
		usable := key.kind != noSourceKey && (key.nulls != inAnyTask || key.share <= maxShare)
		if usable && (at < 0 || key.nulls < best.nulls) {
			best, at = key, c
		}
	}
	if at < 0 || !b.claimSources(p.node) {
		return nil
	}
	field := p.node.Fields()[at]
	return withNullsTogether(p.node, &expr.Column{Index: at, Name: field.Name, Typ: field.Type}, best)
}

func withNullsTogether(n fragment.Node, e expr.Expr, key sourceKey) fragment.Node {
	if key.nulls != inAnyTask {
		return n
	}
	return &fragment.SetAside{Input: n, Key: e}
}

// groupBySource plans a complete aggregation of p without sending its groups, or its sets of patients.
func (b *builder) groupBySource(agg *fragment.Aggregate, p subplan, groups int64) (_ subplan, ok bool) {
	if p.node = agg.Input; !b.mayRunBySource(p) {
		return p, false
	}

	// One small state for each source costs nothing to send, and segments are spread more evenly than sources.
	if !b.isJustSource(agg.Input, agg.Keys) || slices.ContainsFunc(agg.Calls, growsWithRows) {
		if in := b.colocate(p, agg.Keys, maxAsideShare); in != nil {
			waySourceGroups.Hit()
			b.allowPreAggregation(agg)
			agg.Input = casesAboveSetAside(in, agg.Keys)
			return subplan{node: agg, distributed: true, rows: groups}, true
		}
	}
	return b.countBySource(agg, groups)
}

// casesAboveSetAside computes the conditional arguments of a pivot right below their aggregation, which then needs no
// column for each.
func casesAboveSetAside(n fragment.Node, keys []int) fragment.Node {
	aside, ok := n.(*fragment.SetAside)
	if !ok {
		return n
	}
	p, ok := aside.Input.(*fragment.Project)
	if !ok {
		return n
	}

	below := &fragment.Project{Input: p.Input, Exprs: slices.Clone(p.Exprs), Names: p.Names}
	above := &fragment.Project{Input: &fragment.SetAside{Input: below, Key: aside.Key}, Names: p.Names}
	inputs, passed, cases := p.Input.Fields(), map[int]int{}, 0
	pass := func(c int) int {
		if _, known := passed[c]; !known {
			passed[c] = len(below.Exprs)
			below.Exprs = append(below.Exprs, &expr.Column{Index: c, Name: inputs[c].Name, Typ: inputs[c].Type})
			below.Names = append(slices.Clip(below.Names), inputs[c].Name)
		}
		return passed[c]
	}
	for i, e := range p.Exprs {
		if _, isCase := e.(*expr.Case); !isCase || slices.Contains(keys, i) {
			above.Exprs = append(above.Exprs, &expr.Column{Index: i, Name: p.Names[i], Typ: e.Type()})
			continue
		}
		cases++
		above.Exprs = append(above.Exprs, expr.Remap(e, pass))
		below.Exprs[i] = &expr.Literal{Value: schema.NullValue(e.Type())}
	}
	if cases <= len(passed) {
		return n
	}
	return above
}

func (b *builder) isJustSource(in fragment.Node, columns []int) bool {
	return len(columns) == 1 && b.sourceKeyOf(in, columns[0]).kind == sourceName
}

// countBySource adds up the distinct counts of the tasks, since no patient is in two of them.
func (b *builder) countBySource(agg *fragment.Aggregate, groups int64) (_ subplan, ok bool) {
	partial, final, ok := b.disjointCounts(agg)
	if !ok || !b.claimSources(agg.Input) {
		return subplan{}, false
	}

	waySourceCounts.Hit()
	partial.Mode = fragment.Partial
	b.allowPreAggregation(&partial)
	return b.mergePartials(&final, subplan{node: &partial, distributed: true, rows: groups}), true
}

// disjointCounts returns the two phases of countBySource, or false if agg counts no patients or cannot run that way.
func (b *builder) disjointCounts(agg *fragment.Aggregate) (partial, final fragment.Aggregate, ok bool) {
	isKey := func(column int) bool { return b.sourceKeyOf(agg.Input, column).kind != noSourceKey }
	partial, final = *agg, *agg
	partial.Calls, final.Calls = slices.Clone(agg.Calls), slices.Clone(agg.Calls)
	plainCount, err := aggregate.Resolve("count", nil, false, nil, nil)
	for i, c := range agg.Calls {
		switch {
		case c.Spec.Name == "count" && c.Spec.Distinct && slices.ContainsFunc(c.Args, isKey):
			partial.Calls[i].Disjoint = true
			final.Calls[i].Spec, final.Calls[i].Args = plainCount, nil
			ok = ok || !b.isJustSource(agg.Input, c.Args)
		case growsWithRows(c): // a task may have to send such a group in several parts
			return partial, final, false
		}
	}
	return partial, final, ok && err == nil
}

func growsWithRows(c fragment.AggregateCall) bool {
	state, _ := aggregate.New(c.Spec) // the operator reports an error
	_, grows := state.(accum.Divisible)
	return grows
}

// joinBySource gives j both its sides in one stage, if an equality in on pairs only rows of one source.
func (b *builder) joinBySource(j *fragment.HashJoin, probe, build subplan, on expr.Expr, width int) bool {
	// NOT IN depends on whether any source has a NULL, or any row at all.
	if on == nil || j.Kind == fragment.NotInJoin || !b.mayRunBySource(probe) || !build.distributed {
		return false
	}
	if probe.rows > maxHeldRows && build.rows < largeBuild {
		return false
	}

	for _, op := range []string{"=", "<=>"} {
		for _, c := range expr.Conjuncts(on) {
			call, ok := c.(*expr.Call)
			if !ok || call.Name != op {
				continue
			}
			left, right, ok := equiKey(&expr.Call{Name: "=", Operands: call.Operands, Typ: call.Typ}, width)
			if !ok {
				continue
			}
			leftKey, rightKey := b.sourceKeyOver(probe.node, left), b.sourceKeyOver(build.node, right)
			if leftKey.kind == noSourceKey || leftKey.kind != rightKey.kind {
				continue
			}
			if !b.claimSources(probe.node, build.node) {
				return false
			}

			waySourceJoins.Hit()
			j.Build, j.Colocated = build.node, true
			if op == "<=>" {
				j.Probe = withNullsTogether(j.Probe, left, leftKey)
				j.Build = withNullsTogether(j.Build, right, rightKey)
			}
			return true
		}
	}
	return false
}

// gatherSortedBySource gathers the rows of a sort. A merge needs one stream of each node, all at once, but a stage by
// source has many tasks, and its last one waits for the others.
func (b *builder) gatherSortedBySource(p subplan) subplan {
	sort := *p.node.(*fragment.Sort)
	if sort.Limit >= 0 {
		sort.Input = b.newStage(subplan{node: p.node}).node
		return subplan{node: &sort, rows: p.rows}
	}

	var keys []int
	for _, k := range sort.Keys[:min(len(sort.Keys), maxDefaultKeys)] {
		keys = append(keys, k.Column)
	}
	sort.Input = b.shuffle(subplan{node: sort.Input}, keys).node
	p.node = &sort
	return b.newStage(p)
}
