package physical

import (
	"math"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// Eager aggregation (Yan and Larson 1995): rows are grouped by what a join compares before they are joined, into partial states, and what comes out
// of the join is merged. A state that meets several partners is merged once for each, as its rows would have been counted, so that nothing need
// be known of the other side. States are exact and cannot be refused, so neither answers nor errors depend on it.

// early is a tree that gives states of groups in place of their rows.
type early struct {
	node   fragment.Node
	keys   []expr.Expr // what was asked for, over its columns
	states int         // where the states begin
	shrunk float64     // how many rows come now for one that came before
}

// What it costs in nanoseconds, about: one of several partners of a row, joined and grouped; a pair that a condition is tested on; a state that is
// joined and merged; one that is also sent, where nodes join side by side.
const (
	pairWork  = 10
	testWork  = 35
	stateWork = 40
	sendWork  = 100
)

// eager returns a grouping's input with the states of groups that were made below a join, as Final reads them; nil where that is no gain.
func (b *builder) eager(agg *fragment.Aggregate) *fragment.Project {
	if b.opts.NoEager {
		return nil
	}
	in := agg.Input.Fields()
	column := func(i int) expr.Expr { return &expr.Column{Index: i, Name: in[i].Name, Typ: in[i].Type} }
	var keys []expr.Expr
	for _, k := range agg.Keys {
		keys = append(keys, column(k))
	}
	g := &grouping{builder: b, calls: agg.Calls}
	var args []expr.Expr
	for _, c := range agg.Calls {
		if aggregate.WeightOf(c.Spec) == aggregate.WeightRefused || c.Spec.Distinct { // whose states grow with their rows
			return nil
		}
		if c.Spec.Name == "histogram" { // one that is too long fails, and its group may have no partner
			return nil
		}
		if aggregate.KeepsValues(c.Spec) { // a state is no shorter than the rows
			return nil
		}
		for _, a := range c.Args {
			args = append(args, column(a))
		}
	}
	e := g.below(agg.Input, keys, args)
	if e == nil {
		return nil
	}
	wayEager.Hit()
	out := &fragment.Project{Input: e.node, Exprs: e.keys}
	for _, k := range agg.Keys {
		out.Names = append(out.Names, in[k].Name)
	}
	for i, f := range e.node.Fields()[e.states : e.states+g.width] {
		out.Exprs, out.Names = append(out.Exprs, &expr.Column{Index: e.states + i, Name: f.Name, Typ: f.Type}), append(out.Names, f.Name)
	}
	return out
}

// grouping is what is moved below joins.
type grouping struct {
	*builder
	calls []fragment.AggregateCall
	width int // columns of the states
}

// below looks for a join in a tree below which to group: the lowest that is worth it. Keys and args are over the tree's columns.
func (g *grouping) below(n fragment.Node, keys, args []expr.Expr) *early {
	switch n := n.(type) {
	case *fragment.Project:
		return g.below(n.Input, replaced(keys, n.Exprs), replaced(args, n.Exprs))
	case *fragment.Filter:
		return g.belowFilter(n, keys, args)
	case *fragment.HashJoin:
		return g.belowJoin(n, keys, args)
	}
	return nil
}

// belowFilter also keeps what the condition reads apart.
func (g *grouping) belowFilter(n *fragment.Filter, keys, args []expr.Expr) *early {
	e := g.below(n.Input, append(slices.Clone(keys), n.Cond), args)
	if e == nil {
		return nil
	}
	last := len(e.keys) - 1
	e.node, e.keys = &fragment.Filter{Input: e.node, Cond: e.keys[last]}, e.keys[:last]
	return e
}

// carried are expressions over one side of a join, each once.
type carried struct {
	side        logical.Side
	list        []expr.Expr
	from, width int   // columns of that side in the join's
	compared    []int // places of what the join compares
}

func (c *carried) has(column int) bool { return column >= c.from && column < c.from+c.width }

// add takes in what an expression over the join reads of the side: the whole of it where that reads nothing else and gives a value for every row,
// else its columns.
func (c *carried) add(e expr.Expr) {
	columns := expr.Columns(e)
	if len(columns) > 0 && !slices.ContainsFunc(columns, func(k int) bool { return !c.has(k) }) && expr.Certain(e) {
		c.index(expr.Remap(e, func(k int) int { return k - c.from }))
		return
	}
	expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if k, ok := x.(*expr.Column); ok && c.has(k.Index) {
			c.index(&expr.Column{Index: k.Index - c.from, Name: k.Name, Typ: k.Typ})
		}
		return x
	})
}

func (c *carried) index(e expr.Expr) int {
	i := slices.IndexFunc(c.list, func(o expr.Expr) bool { return expr.Equal(o, e) })
	if i < 0 {
		i = len(c.list)
		c.list = append(c.list, e)
	}
	return i
}

// keys are what the join compares, over the groups.
func (c *carried) keys(e *early) []expr.Expr {
	out := make([]expr.Expr, len(c.compared))
	for i, k := range c.compared {
		out[i] = e.keys[k]
	}
	return out
}

// belowJoin groups one side of a join: that whose columns the aggregates read. Of a join that is not an inner one that is the probe side, all of
// whose rows come out as many times as their groups do.
func (g *grouping) belowJoin(n *fragment.HashJoin, keys, args []expr.Expr) *early {
	width := len(n.Probe.Fields())
	sides := logical.Side(0)
	for _, a := range args {
		sides |= logical.Sides(a, width)
	}
	if sides == logical.LeftSide|logical.RightSide || slices.ContainsFunc(args, func(a expr.Expr) bool { return !expr.Certain(a) }) {
		return nil
	}
	side := sides
	if side == 0 { // rows are counted, on either side
		side = logical.LeftSide
	}
	c := &carried{side: side, width: width}
	in, compared, rows := n.Probe, n.ProbeKeys, n.ProbeRows
	if side == logical.RightSide {
		if n.Kind != fragment.InnerJoin {
			return nil
		}
		c.from, c.width, in, compared, rows = width, len(n.Build.Fields()), n.Build, n.BuildKeys, n.BuildRows
	}
	for _, k := range compared {
		c.compared = append(c.compared, c.index(k))
	}
	for _, k := range keys {
		c.add(k)
	}
	if n.Cond != nil {
		c.add(n.Cond)
	}
	inner := make([]expr.Expr, len(args))
	for i, a := range args {
		inner[i] = expr.Remap(a, func(k int) int { return k - c.from })
	}
	e := g.side(in, c.list, inner, g.meeting(n, float64(rows)))
	if e == nil {
		return nil
	}
	return c.rejoin(g, n, e, keys)
}

// side groups an input of a join, or what lies below joins in it.
func (g *grouping) side(in fragment.Node, keys, args []expr.Expr, m meeting) *early {
	if r, ok := in.(*fragment.Receive); ok && len(r.Keys) == 0 && g.readers[r.Stage] == nil && g.stages[r.Stage].Output.Kind != fragment.Hash {
		// The stage groups before it sends anything.
		e := g.side(g.stages[r.Stage].Root, keys, args, m)
		if e != nil {
			g.stages[r.Stage].Root = e.node
			e.node = &fragment.Receive{Stage: r.Stage, Output: e.node.Fields()}
		}
		return e
	}
	if e := g.below(in, keys, args); e != nil {
		return e
	}
	return g.here(in, keys, args, m)
}

// meeting is about how many rows of a side go into a join, how many pairs come out, and how many a condition is tested on.
type meeting struct{ rows, pairs, tested float64 }

func (g *grouping) meeting(n *fragment.HashJoin, rows float64) meeting {
	m := meeting{rows: rows, pairs: float64(g.plan.rows[n])}
	if n.Cond != nil {
		if m.tested = m.pairs; n.Kind == fragment.InnerJoin {
			m.tested /= partOther
		}
	}
	return m
}

// gains compares joining and grouping each pair with grouping each row and joining the groups. A row that has one partner is joined faster than it is
// grouped by another column.
func (m meeting) gains(groups, state float64) bool {
	partners, late := math.Max(m.pairs/m.rows, 1), m.tested*testWork
	if partners >= 2 {
		late += m.pairs * pairWork
	}
	each := float64(rowWork)
	if groups >= manyGroups {
		each = groupWork
	}
	return late > 2*(m.rows*each+groups*partners*state)
}

// here groups the rows of a node, if that is worth it.
func (g *grouping) here(in fragment.Node, keys, args []expr.Expr, m meeting) *early {
	groups := g.groupsOf(in, keys, m.rows)
	if groups == 0 || m.rows < 1 {
		return nil
	}
	a := argumentList{plain: true}
	part := &fragment.Aggregate{Mode: fragment.Partial}
	e := &early{node: part, states: len(keys), shrunk: groups / m.rows}
	for i, k := range keys {
		part.Keys = append(part.Keys, a.ordinal(k, expr.Format(k)))
		e.keys = append(e.keys, &expr.Column{Index: i, Name: expr.Format(k), Typ: k.Type()})
	}
	for _, c := range g.calls {
		call := c
		call.Args = nil
		for range c.Args {
			call.Args = append(call.Args, a.ordinal(args[0], expr.Format(args[0])))
			args = args[1:]
		}
		part.Calls = append(part.Calls, call)
	}
	part.Input = a.over(in, part.Keys, part.Calls)
	state := float64(stateWork)
	if g.opts.Nodes > 1 {
		state += sendWork
	}
	if !m.gains(groups, state) && !(m.pairs >= m.rows/2 && groups < m.rows/rowsPerTotal && g.byTotals(part)) {
		return nil
	}
	g.standIns(part)
	g.width = len(part.Fields()) - len(part.Keys)
	return e
}

// rowsPerTotal is how many rows a group must have for it to be likely that whole row groups are of one.
const rowsPerTotal = 64

// byTotals reports whether the scan below a grouping by one column may give the totals of row groups in place of their rows.
func (g *grouping) byTotals(part *fragment.Aggregate) bool {
	scan, ok := part.Input.(*fragment.Scan)
	return ok && len(part.Keys) == 1 && !g.opts.NoStandIns && !g.opts.NoMetadata && !g.opts.NoPrune && totals(part, scan) != nil
}

// groupsOf is about how many groups there are at most, 0 when unknown.
func (g *grouping) groupsOf(in fragment.Node, keys []expr.Expr, rows float64) float64 {
	out := 1.0
	var seen []int
	for _, k := range keys {
		for _, c := range expr.Columns(k) {
			if slices.Contains(seen, c) {
				continue
			}
			seen = append(seen, c)
			s, ok := g.stats(in, c)
			if !ok || s.Distinct <= 0 {
				return 0
			}
			out *= float64(s.Distinct) + 1 // NULL
		}
	}
	return math.Min(out, rows)
}

// rejoin puts a join over the groups of one side. What is asked for is read where it is now.
func (c *carried) rejoin(g *grouping, n *fragment.HashJoin, e *early, keys []expr.Expr) *early {
	out := *n
	at := placed{carried: c, keys: e.keys}
	if c.side == logical.LeftSide {
		out.Probe, out.ProbeKeys, at.shift = e.node, c.keys(e), len(e.node.Fields())-c.width
		out.ProbeRows = scaled(n.ProbeRows, e.shrunk)
	} else {
		out.Build, out.BuildKeys = e.node, c.keys(e)
		out.BuildRows = scaled(n.BuildRows, e.shrunk)
	}
	if n.Cond != nil {
		out.Cond = at.expr(n.Cond)
	}
	g.plan.rows[&out] = scaled(g.plan.rows[n], e.shrunk)
	moved := &early{node: &out, states: c.from + e.states, shrunk: e.shrunk}
	for _, k := range keys {
		moved.keys = append(moved.keys, at.expr(k))
	}
	return moved
}

func scaled(rows int64, by float64) int64 { return int64(math.Max(float64(rows)*by, 1)) }

// placed tells where the columns of a join are once one side is grouped.
type placed struct {
	*carried
	keys  []expr.Expr // the carried ones, over the side's new columns
	shift int         // of the build side's columns, where the probe side is grouped
}

func (p *placed) expr(e expr.Expr) expr.Expr {
	if k := p.find(e); k != nil {
		return k
	}
	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		c, ok := x.(*expr.Column)
		switch {
		case !ok:
			return x
		case p.has(c.Index):
			return p.find(x)
		}
		return &expr.Column{Index: c.Index + p.shift, Name: c.Name, Typ: c.Typ}
	})
}

// find is a carried expression over the join's columns; nil for others.
func (p *placed) find(e expr.Expr) expr.Expr {
	if len(expr.Columns(e)) == 0 {
		return nil
	}
	own := expr.Remap(e, func(k int) int { return k - p.from })
	i := slices.IndexFunc(p.list, func(o expr.Expr) bool { return expr.Equal(o, own) })
	if i < 0 {
		return nil
	}
	return expr.Remap(p.keys[i], func(k int) int { return k + p.from })
}
