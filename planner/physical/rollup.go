package physical

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
)

// An aggregation reads rollups if one scan below it needs only their columns. That scan gets a column of weights, which
// passes through projections, filters and joins like any other: a joined row stands for as many rows as the rollup's
// row did. Segments without a rollup are in the same scan, and their rows weigh 1. rollup_scan.go chooses the files.

// Rollups says how a plan may read rollups.
type Rollups struct {
	// Layout returns the columns of a table's rollups, or false if it gets none.
	Layout func(*schema.Table) (rollup.Layout, bool)
	// IsRedefined reports whether a table has changed since that definition. Rollups have no history, and their files
	// are written with the newest columns and types.
	IsRedefined func(*schema.Table) bool
	Secret      string // of rollup.Wishes
	// AnyRow says that the caller only asks whether the plan returns a row.
	AnyRow bool
}

// weighing is the rewrite of one plan into weighted rows.
type weighing struct {
	b       *builder
	scans   map[*logical.Scan]*rollupScan
	hasJoin bool
}

// weightedInput is the input of an aggregation, with the weights as a further, last column.
type weightedInput struct {
	logical.Node
	*weighing
}

// coversMost reports whether rollups stand for at least half of the rows.
func (w *weighing) coversMost() bool {
	var covered, other int64
	for _, s := range w.scans {
		covered, other = covered+s.coveredRows, other+s.otherRows
	}
	return covered >= other
}

// weighInput returns nil if no rollup can serve an aggregation.
func (b *builder) weighInput(n *logical.Aggregate) *weightedInput {
	t := b.tableWithRollups(n.Input)
	if t == nil {
		return nil
	}
	needsRows := func(c logical.Call) bool { return !aggregate.AcceptsWeights(c.Spec) }
	if at := slices.IndexFunc(n.Calls, needsRows); at >= 0 {
		b.plan.noteRollup(t, false, n.Calls[at].Spec.Name+" needs every row")
		return nil
	}
	if unshared := withoutSharedScans(n); unshared != nil {
		n, _ = logical.PruneColumns(unshared).(*logical.Aggregate)
	}
	if n == nil {
		return nil
	}

	needs := make([]inputNeed, len(n.Input.Fields()))
	for _, key := range n.Keys {
		markNeeds(needs, key)
	}
	for _, c := range n.Calls {
		for _, arg := range c.Args {
			if c.Spec.Name == "count" && !c.Spec.Distinct {
				arg = nullTest(arg)
			}
			markNeeds(needs, arg)
		}
	}
	w := &weighing{b: b, scans: map[*logical.Scan]*rollupScan{}}
	in := w.weigh(n.Input, needs)
	if in == nil {
		return nil
	}

	weighted := *n
	weighted.Input = in
	return &weightedInput{&weighted, w}
}

// planWeighted plans an aggregation from weighInput.
func (b *builder) planWeighted(in *weightedInput) (subplan, error) {
	n := *in.Node.(*logical.Aggregate)
	p, err := in.plan(n.Input)
	if err != nil {
		return p, err
	}

	// The weight gets its place in the projection as if it were the last key.
	keys, columns := len(n.Keys), logical.ColumnRefs(n.Input)
	n.Keys = append(slices.Clip(n.Keys), columns[len(columns)-1])
	n.Names = append(slices.Clip(n.Names), fragment.RowWeightName)
	agg, groups := fragment.Aggregate{Mode: fragment.Complete}, guessGroups(p.rows, keys)
	agg.Input, agg.Keys, agg.Calls = aggregateInputs(p.node, &n)
	agg.Keys, agg.Weight = agg.Keys[:keys:keys], 1+agg.Keys[keys]
	b.addGroupingWork(agg.Input, agg.Keys, p.rows)

	if n.Sets == nil {
		if reusable, ok := b.planReusable(&agg, p, groups); ok {
			return reusable, nil
		}
	}
	b.allowPreAggregation(&agg)
	if n.Sets != nil {
		return b.groupingSets(p, agg, n.Sets, groups), nil
	}
	return b.groupRows(&agg, p.distributed, groups), nil
}

func (w *weighing) plan(n logical.Node) (subplan, error) {
	maps.Copy(w.b.rollupScans, w.scans)
	return w.b.planInput(n)
}

// planRoot plans the whole query. If only its first row matters, it does not matter how many rows that stands for.
func (b *builder) planRoot(n logical.Node) (subplan, error) {
	if b.opts.Rollups == nil || !b.opts.Rollups.AnyRow || b.tableWithRollups(n) == nil {
		return b.planNode(n)
	}
	w := &weighing{b: b, scans: map[*logical.Scan]*rollupScan{}}
	width := len(n.Fields())
	weighted := w.weigh(n, make([]inputNeed, width))
	if weighted == nil {
		return b.planNode(n)
	}
	return w.plan(logical.SelectColumns(weighted, logical.Ordinals(0, width)))
}

// passesWeights reports whether each output row of n stems from one row of an input, whatever the other rows are.
func passesWeights(n logical.Node) bool {
	switch n.(type) {
	case *logical.Project, *logical.Filter, *logical.Join, *logical.Union, *logical.Barrier, *logical.Shared:
		return true
	}
	return false
}

// tableWithRollups returns a table with a measure whose rows reach n one by one, or nil.
func (b *builder) tableWithRollups(n logical.Node) *schema.Table {
	if b.opts.Rollups == nil {
		return nil
	}
	if scan, ok := n.(*logical.Scan); ok {
		if _, has := b.opts.Rollups.Layout(scan.Table); has {
			return scan.Table
		}
	}
	for i := 0; passesWeights(n) && i < len(n.Inputs()); i++ {
		if t := b.tableWithRollups(n.Inputs()[i]); t != nil {
			return t
		}
	}
	return nil
}

// withoutSharedScans gives an aggregation its own copy of the common subplans that are no more than a filtered scan,
// or returns nil if it has none. They carry the columns of all their readers, and a rollup is cheaper to read twice.
func withoutSharedScans(n *logical.Aggregate) logical.Node {
	found := false
	var strip func(logical.Node) logical.Node
	strip = func(n logical.Node) logical.Node {
		if shared, ok := n.(*logical.Shared); ok && isFilteredScan(shared.Input) {
			found = true
			return strip(shared.Input)
		} else if ok || !passesWeights(n) {
			return n
		}
		return logical.MapInputs(n, strip)
	}
	if out := logical.MapInputs(n, strip); found {
		return out
	}
	return nil
}

func isFilteredScan(n logical.Node) bool {
	_, isScan := n.(*logical.Scan)
	return isScan || passesWeights(n) && len(n.Inputs()) == 1 && isFilteredScan(n.Inputs()[0])
}

// inputNeed says what the operators above a node ask of one of its columns.
type inputNeed struct {
	cells    bool        // more than whether a cell is NULL or a word
	timeUses []expr.Expr // for a date or a timestamp, the expressions that read it; see rollup_time.go
}

// markNeeds records what the result of e, which may be nil, depends on.
func markNeeds(needs []inputNeed, e expr.Expr) {
	if e != nil {
		markCells(needs, e, true)
		markTimeUses(needs, e)
	}
}

// markCells marks the columns whose cells e depends on. It leaves out a column of which e only asks whether it is NULL
// or a word, since a rollup knows that much of any. With !cells, no more than that is asked of e.
func markCells(needs []inputNeed, e expr.Expr, cells bool) {
	switch e := e.(type) {
	case nil:
		return
	case *expr.Column:
		needs[e.Index].cells = needs[e.Index].cells || cells
		return
	case *expr.Case:
		for i := range e.Whens {
			markCells(needs, e.Whens[i], true)
			markCells(needs, e.Thens[i], cells)
		}
		markCells(needs, e.Else, cells)
		return
	}
	for _, operand := range e.Args() {
		markCells(needs, operand, !treatsWordsAlike(e))
	}
}

// treatsWordsAlike reports whether e is a test that has the same outcome for a word and for its stand-in.
func treatsWordsAlike(e expr.Expr) bool {
	mayBeWord := func(v schema.Value) bool { return v.Type.Kind != schema.Varchar || rollup.IsWord(v.S) }
	switch e := e.(type) {
	case *expr.In:
		return !slices.ContainsFunc(e.List, mayBeWord)
	case *expr.Call:
		isNoWord := func(operand expr.Expr) bool {
			text, ok := operand.(*expr.Literal)
			return ok && !mayBeWord(text.Value)
		}
		if e.Name == "regexp" && len(e.Operands) == 2 {
			pattern, ok := e.Operands[1].(*expr.Literal)
			return ok && pattern.Value.S == rollup.DigitPattern
		}
		compares := e.Name == "=" || e.Name == "<>"
		return e.Name == "is null" || e.Name == "is not null" || compares && slices.ContainsFunc(e.Operands, isNoWord)
	}
	return false
}

// weigh returns the rows of n with their weights as a further column, or nil if it would read no rollup.
func (w *weighing) weigh(n logical.Node, needs []inputNeed) logical.Node {
	switch n := n.(type) {
	case *logical.Scan:
		return w.weighScan(n, needs)
	case *logical.Project:
		below := make([]inputNeed, len(n.Input.Fields()))
		for i, e := range n.Exprs {
			markCells(below, e, needs[i].cells)
			markProjectedTimeUses(below, e, needs[i])
		}
		if in := w.weigh(n.Input, below); in != nil {
			out := &logical.Project{Input: in, Exprs: slices.Clone(n.Exprs), Names: slices.Clone(n.Names)}
			out.AddColumn(logical.ColumnRefs(in)[len(below)], fragment.RowWeightName)
			return out
		}
	case *logical.Filter:
		markNeeds(needs, n.Cond)
		if in := w.weigh(n.Input, needs); in != nil {
			return &logical.Filter{Input: in, Cond: n.Cond}
		}
	case *logical.Barrier:
		if in := w.weigh(n.Input, needs); in != nil {
			return &logical.Barrier{Input: in, View: n.View}
		}
	case *logical.Join:
		return w.weighJoin(n, needs)
	case *logical.Union:
		return w.weighUnion(n, needs)
	}
	return nil
}

// weighJoin weighs one side. Each row of the left side is matched on its own, but only an inner join treats its right
// side that way.
func (w *weighing) weighJoin(n *logical.Join, needs []inputNeed) logical.Node {
	left, width := len(n.Left.Fields()), len(n.InputFields())
	both := make([]inputNeed, width)
	copy(both, needs)
	markNeeds(both, n.On)

	if in := w.weigh(n.Left, both[:left]); in != nil {
		w.hasJoin = true
		on := n.On
		if on != nil {
			on = expr.Remap(on, func(c int) int {
				if c >= left {
					c++
				}
				return c
			})
		}
		joined := n.With(in, n.Right, on)
		if !n.Kind.OutputsRight() {
			return joined
		}
		weightLast := slices.Concat(logical.Ordinals(0, left), logical.Ordinals(left+1, width-left), []int{left})
		return logical.SelectColumns(joined, weightLast)
	}

	if n.Kind != logical.InnerJoin || n.Nearest != nil {
		return nil
	}
	if in := w.weigh(n.Right, both[left:]); in != nil {
		w.hasJoin = true
		return n.With(n.Left, in, n.On)
	}
	return nil
}

func (w *weighing) weighUnion(n *logical.Union, needs []inputNeed) logical.Node {
	out, found := *n, false
	out.Branches = nil
	for _, branch := range n.Branches {
		weighted := w.weigh(branch, slices.Clone(needs))
		if found = found || weighted != nil; weighted == nil {
			plain := logical.Identity(branch)
			plain.AddColumn(&expr.Literal{Value: schema.IntValue(schema.TypeInt64, 1)}, fragment.RowWeightName)
			weighted = plain
		}
		out.Branches = append(out.Branches, weighted)
	}
	if !found {
		return nil
	}
	return &out
}

func (w *weighing) weighScan(n *logical.Scan, needs []inputNeed) logical.Node {
	weighted := *n
	weighted.Columns = slices.Insert(slices.Clone(n.Columns), n.Output, schema.RowWeightID)
	weighted.Output++
	for _, filter := range []*expr.Expr{&weighted.RowFilter, &weighted.Filter} {
		if *filter != nil {
			*filter = expr.Remap(*filter, func(c int) int {
				if c >= n.Output {
					c++
				}
				return c
			})
		}
	}

	files := w.b.forScan(n).withIndex(n).findRollups(&weighted, needs)
	if files == nil {
		return nil
	}
	w.scans[&weighted] = files
	return &weighted
}
