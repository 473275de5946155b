package units

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// group says how the groups of an aggregate or the partitions of a window are examined. Later nodes change that.
type group struct {
	keys   []expr.Expr
	labels []expr.Expr // the keys by which a reader can tell their units apart

	// pooled means that a value leaves its group, or meets those of others. Groups that agree in their labels must then
	// have one unit together. Otherwise one for each is enough, as for MAX(value) / MIN(value) by patient.
	pooled bool
	shown  bool // the statement looks at a tally, and so knows which groups have several units

	hasThreshold bool // one of its figures is compared with a number
}

// markPooled notes that some values are used apart from the groups that they come from.
func markPooled(origins ...origin) {
	for _, o := range origins {
		if o.isValue() && o.group != nil {
			o.group.pooled = true
		}
	}
}

func markShown(origins []origin) {
	for _, o := range origins {
		if o.role == tally {
			o.group.shown = true
		}
	}
}

// grouping is an aggregate or a window while it is visited.
type grouping struct {
	*group
	node    logical.Node
	in      *rows
	known   []origin   // what the rows of a group agree in
	tallied []*results // whose units it counts or lists

	subsets []subset
	parts   map[subsetKey]*results
	merged  map[subsetKey]subset // by the first of its wholes
}

// subset stands for some rows of each group: the one that LAG or ARG_MAX picks, or those that a CASE passes on. Like
// the other side of a self join, they are results of their own, about which the labels of other rows say nothing.
type subset struct {
	wholes []*results // one, unless mergeSubsets has made it
	part   *results
}

type subsetKey struct {
	whole *results
	how   uint64 // a hash of the pick and of the branches
}

func (c *checker) visitAggregate(n *logical.Aggregate, in, out *rows) {
	g := &grouping{group: &group{}, node: n, in: in, known: slices.Clone(in.fixed)}
	common := c.havings.CommonKeys(n, c.budget)
	for _, i := range common {
		g.known, g.keys = append(g.known, in.origins(n.Keys[i])...), append(g.keys, n.Keys[i])
	}
	labels := in.labelsAmong(g.keys)
	g.labels = labels
	tallies := g.findTallies(n.Calls)
	g.mergeComparisons()

	for i, key := range n.Keys {
		out.columns[i] = c.checkValues(g, key, grouped)
	}
	for i, call := range n.Calls {
		out.columns[n.FirstCallColumn()+i] = merge(c.visitCall(g, call.Spec.Name, "", call.Args), tallies[i]...)
	}
	g.labelSubsets(out, common)
	if len(n.Keys) == 0 && !slices.ContainsFunc(out.columns, hasValue) { // a subquery's one number for all rows
		for i, origins := range out.columns {
			out.columns[i] = filter(origins, func(o origin) bool { return !o.isNumber() })
		}
	}

	if len(g.labels) == 1 && len(labels) == 1 { // unless a doubt holds, that key determines the unit from here on
		var codes []origin
		for _, o := range slices.Concat(out.columns...) {
			if o.role == value && o.group == g.group && o.scale < perTest {
				codes = append(codes, origin{role: code, of: o.of})
			}
		}
		key := slices.Index(n.Keys, labels[0])
		out.columns[key] = merge(out.columns[key], codes...)
	}
}

// findTallies returns them for each call. If a call returns anything about the units of a group, each group is examined
// on its own, and a later site finds out whether the answer tells them apart.
func (g *grouping) findTallies(calls []logical.Call) [][]origin {
	tallies := make([][]origin, len(calls))
	for i, call := range calls {
		if len(call.Args) == 0 || len(g.in.values(call.Args[0])) > 0 {
			continue
		}
		for _, o := range filter(g.in.origins(call.Args[0]), origin.isUnit) {
			switch name := call.Spec.Name; {
			case call.Spec.Distinct || name == "histogram" || name == "group_concat":
				tallies[i] = []origin{{role: tally, group: g.group}}
				g.labels, g.tallied = g.keys, append(g.tallied, o.of)
			case returnsArgument(name) || picksRow(name):
				g.labels = g.keys
			}
		}
	}
	return tallies
}

// mergeComparisons notes that the rows of earlier comparisons are now apart only as far as the keys keep them so.
func (g *grouping) mergeComparisons() {
	if len(g.in.compared) == 0 {
		return
	}
	var known originSet
	known.add(g.known...)
	g.in.budget.Charge(len(g.known) + len(g.in.compared))

	var last *site // the mixtures of a site are adjacent
	for i, m := range g.in.compared {
		if g.tallies(m.origin) && !m.standsForOthers {
			g.in.compared[i].tally = g.group
		}

		switch {
		case !m.at.merged:
			m.at.merged, m.at.apart = true, slices.Clip(g.known)
		case m.at != last:
			g.in.budget.Charge(len(m.at.apart) * (1 + min(len(g.known), maxUnhashed)/maxSearched))
			m.at.apart = filter(m.at.apart, known.contains)
		}
		last = m.at
	}
}

func (g *grouping) tallies(o origin) bool {
	isOfMapping := o.role == standardValue && slices.Contains(g.tallied, nil)
	return isOfMapping || slices.Contains(g.tallied, o.of)
}

func returnsArgument(aggregate string) bool {
	return slices.Contains([]string{"min", "max", "mode"}, aggregate)
}

func picksRow(aggregate string) bool {
	return slices.Contains([]string{"any_value", "arg_min", "arg_max"}, aggregate)
}

func (c *checker) visitWindow(n *logical.Window, in, out *rows) {
	keys := logical.SelectColumns(n.Input, n.Partition).Exprs
	c.checkRanking(n, in, keys)

	g := &grouping{group: &group{}, node: n, in: in, known: slices.Clone(in.fixed)}
	for _, key := range keys {
		g.known = append(g.known, in.origins(key)...)
	}
	g.labels = in.labelsAmong(keys)
	for _, key := range keys {
		c.checkValues(g, key, grouped)
	}

	g.group = &group{keys: keys, labels: keys}
	for _, call := range n.Calls {
		spec, name := call.Spec, "any_value" // LAG and the like pick one row
		if spec.Aggregate != nil {
			name = spec.Aggregate.Name
		}
		how := fmt.Sprint(spec.Name, spec.Number, spec.IgnoreNulls, spec.FromLast, spec.Frame)
		out.columns = append(out.columns, c.visitCall(g, name, how, logical.SelectColumns(n.Input, call.Args).Exprs))
	}
	g.labelSubsets(out, n.Partition)
}

func (g *grouping) isWindow() bool {
	_, ok := g.node.(*logical.Window)
	return ok
}

// visitCall checks an aggregate, and returns the origins of its result. how tells a window's picks apart.
func (c *checker) visitCall(g *grouping, name, how string, args []expr.Expr) (result []origin) {
	switch {
	case len(args) == 0, name == "count", name == "approx_count_distinct", name == "regr_count":
		return nil
	case picksRow(name):
		if name != "any_value" {
			c.checkValues(g, args[1], aggregated) // it ranks the rows
			markPooled(g.in.origins(args[1])...)
			how += fmt.Sprint(expr.Format(args[1]), expr.Columns(args[1]))
		}
		origins := g.in.origins(args[0])
		result = g.inSubset(origins, name+how)
		if !g.isWindow() { // beside AVG(value) it is the group's one unit
			result = merge(result, g.inSubset(filter(origins, origin.isUnit), "")...)
		}
		return result
	}

	for _, e := range args {
		for _, o := range g.inSubset(c.checkValues(g, e, aggregated), "") {
			switch {
			case o.isValue() && reported.KeepsUnit(name):
				result = merge(result, o)
			case o.isNumber() && reported.KeepsUnit(name) && (name != "sum" || !e.Type().IsInteger()):
				result = merge(result, o)
			case o.isUnit() && returnsArgument(name) && !g.isWindow():
				result = merge(result, o)
			case o.isLabel() && (returnsArgument(name) || name == "group_concat"):
				result = merge(result, origin{role: label})
			}
		}
	}
	return result
}

// checkValues doubts the values that meet within a group. It returns the origins of e, in which those are checked.
func (c *checker) checkValues(g *grouping, e expr.Expr, how verb) []origin {
	origins := g.in.origins(e)
	if c.budget.Charge(len(origins)); !hasValue(origins) {
		return origins
	}

	at := &site{node: g.node, in: g.in.columns, value: e, group: g.group}
	known := g.known
	if own := filter(origins, origin.isLabel); len(own) > 0 { // CONCAT(value, unit) has its unit with it
		known = slices.Concat(known, own)
	}
	c.budget.Charge(len(known) + len(origins)*(1+len(known)/maxSearched))
	markPooled(origins...)

	var result originSet
	for _, o := range origins {
		if !o.isValue() || o.from == uniform {
			result.add(o)
			continue
		}

		m := mixture{origin: o, verb: how, at: at}
		if g.tallies(o) {
			m.tally = g.group
		}
		c.doubt(m, known)
		g.pooled = g.pooled || how == grouped // two units seldom fall into one bin, but the bins are wrong

		if !g.isWindow() { // whose result has the unit of each of its rows
			if o.from, o.group = checked, g.group; len(g.labels) == 0 {
				o.from = uniform
			}
		}
		result.add(o)
	}
	return result.list
}

// inSubset returns the origins of an argument in the rows that a call reads of it: a pick, or without one, all in which
// a CASE has passed it on.
func (g *grouping) inSubset(origins []origin, pick string) []origin {
	how := []byte(pick)
	for _, o := range origins {
		if o.when != 0 {
			how = binary.LittleEndian.AppendUint64(how, o.when)
		}
	}

	if len(how) == 0 {
		return origins
	}

	var out originSet
	hash := xxh3.Hash(how)
	merged := g.mergeSubsets(origins, hash)
	for _, o := range origins {
		if part := merged[origin{role: o.role, of: o.of}]; part != nil {
			o.of, o.when = part, 0
		} else if o.of != nil {
			o.of, o.when = g.partOf(subsetKey{o.of, hash}), 0
		}
		out.add(o)
	}
	return out.list
}

// partOf returns the results of a subset, which it adds if it is new.
func (g *grouping) partOf(key subsetKey) *results {
	if g.parts[key] == nil {
		if g.parts == nil {
			g.parts = map[subsetKey]*results{}
		}
		g.parts[key] = new(*key.whole)
		g.subsets = append(g.subsets, subset{[]*results{key.whole}, g.parts[key]})
	}
	return g.parts[key]
}

// maxSubsets is how many subsets of one scan's results stay apart in one role of an argument.
const maxSubsets = 4

// mergeSubsets returns one subset for the origins of a role that already stem from many subsets of the same results.
// Each step of a chain of value - LAG(value) would otherwise double their number. A key has only role and results.
//
// That is a widening, as in abstract interpretation. The subset gets only the labels that all its wholes have, so it
// can cost a probe but hides no mixture.
func (g *grouping) mergeSubsets(origins []origin, how uint64) (partOf map[origin]*results) {
	var distinct originSet
	for _, o := range origins {
		if o.of != nil {
			distinct.add(origin{role: o.role, of: o.of})
		}
	}
	if len(distinct.list) <= maxSubsets {
		return nil
	}

	type class struct {
		role   role
		source results
	}
	members := map[class][]*results{}
	for _, o := range distinct.list {
		members[class{o.role, *o.of}] = append(members[class{o.role, *o.of}], o.of)
	}

	partOf = map[origin]*results{}
	for _, o := range distinct.list {
		wholes := members[class{o.role, *o.of}]
		if len(wholes) <= maxSubsets || partOf[o] != nil {
			continue
		}
		part := g.mergedPartOf(wholes, how)
		for _, whole := range wholes {
			partOf[origin{role: o.role, of: whole}] = part
		}
	}
	return partOf
}

// mergedPartOf is partOf for several wholes.
func (g *grouping) mergedPartOf(wholes []*results, how uint64) *results {
	key := subsetKey{wholes[0], how}
	if !slices.Equal(g.merged[key].wholes, wholes) {
		if g.merged == nil {
			g.merged = map[subsetKey]subset{}
		}
		g.merged[key] = subset{wholes, new(*wholes[0])}
		g.subsets = append(g.subsets, g.merged[key])
	}
	return g.merged[key].part
}

// labelSubsets lets what all rows of a group agree in hold for its subsets too. keys are columns of the output.
func (g *grouping) labelSubsets(out *rows, keys []int) {
	if len(g.subsets) == 0 {
		return
	}
	if g.isWindow() { // it shares the list with its input
		g.in.budget.Charge(len(out.columns))
		out.columns = slices.Clone(out.columns)
	}
	out.fixed = g.withSubsetLabels(out.fixed)
	for _, key := range keys {
		out.columns[key] = g.withSubsetLabels(out.columns[key])
	}
}

// withSubsetLabels adds to some origins the labels that follow for the subsets.
func (g *grouping) withSubsetLabels(origins []origin) []origin {
	var added originSet
	for _, s := range g.subsets {
		g.in.budget.Charge(len(s.wholes) * len(origins))
		for _, o := range origins {
			if o.of != s.wholes[0] || !o.isLabel() || o.when != 0 {
				continue
			}
			lacksIt := func(whole *results) bool { return !slices.Contains(origins, origin{role: o.role, of: whole}) }
			if !slices.ContainsFunc(s.wholes[1:], lacksIt) {
				added.add(origin{role: o.role, of: s.part})
			}
		}
	}
	return merge(origins, added.list...)
}
