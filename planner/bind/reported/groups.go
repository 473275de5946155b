package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// groupProbe builds a probe that aggregates the input of a node, and tests each group.
type groupProbe struct {
	*relevance
	groups logical.Aggregate // its input is set last, when that has gained the signs
}

// aggregate adds a call of a value in the rows that pass a condition, which may be nil. It returns the call's column.
func (p *groupProbe) aggregate(name string, value, cond expr.Expr) expr.Expr {
	if cond != nil {
		value = &expr.Case{Whens: []expr.Expr{cond}, Thens: []expr.Expr{value}, Typ: value.Type()}
	}
	call, err := logical.ResolveCall(name, value)
	if err != nil {
		p.err = cmp.Or(p.err, err)
		return nullText()
	}
	return p.add(call)
}

func (p *groupProbe) add(call logical.Call) expr.Expr {
	p.groups.Calls = append(p.groups.Calls, call)
	return &expr.Column{Index: logical.Width(&p.groups) - 1, Name: call.Name, Typ: call.Spec.Result}
}

// exceeds tests whether more than some rows of a group have a value and pass a condition.
func (p *groupProbe) exceeds(rows int64, value, cond expr.Expr) expr.Expr {
	return p.call(">", p.aggregate("count", value, cond), literal.Int(rows))
}

// isLimit tests for a result that lies in one direction from its number. Unlike IN, it is never NULL.
func (p *groupProbe) isLimit(direction string, sign expr.Expr) expr.Expr {
	return predicate("is true", p.isAmong(sign, false, direction, direction+"="))
}

// isUnbounded tests for a sign that says nothing of the true value, such as that of a limit's square root.
func (p *groupProbe) isUnbounded(sign expr.Expr) expr.Expr {
	return p.isAmong(sign, true, "", "<", "<=", "=", ">", ">=")
}

// mixesSigns tests whether a group has results that were reported differently, such as <5 and 5.
func (p *groupProbe) mixesSigns(value expr.Expr) expr.Expr {
	sign := p.companion(value)
	reported := p.call("coalesce", p.call("nullif", sign, literal.Text("=")), literal.Text(""))
	hasValue := predicate("is not null", value)
	differ := p.call("<>", p.aggregate("min", reported, hasValue), p.aggregate("max", reported, hasValue))
	return anyOf([]expr.Expr{differ, p.exceeds(0, value, p.isUnbounded(sign))})
}

// rows returns the groups that pass a test.
func (p *groupProbe) rows(test expr.Expr) logical.Node {
	groups := p.groups
	var restate func(expr.Expr) expr.Expr
	groups.Input, restate = p.common.computeOnce(p.in.nodes[0])
	groups.Calls = slices.Clone(groups.Calls)
	for i, call := range groups.Calls {
		groups.Calls[i].Args, _ = expr.MapAll(call.Args, restate)
	}
	return &logical.Filter{Input: &groups, Cond: test}
}

// probeOf returns one with the groups of an aggregation, which further keys may split.
func probeOf(r *relevance, n *logical.Aggregate, keys ...expr.Expr) *groupProbe {
	p := &groupProbe{r, logical.Aggregate{Keys: slices.Concat(n.Keys, keys), Names: slices.Clip(n.Names), Sets: n.Sets}}
	for range keys {
		p.groups.Names = append(p.groups.Names, "part")
	}
	return p
}

// probeOfPartitions returns one with those of a window or a DISTINCT, and the columns that no value can change.
// Further columns may split them.
func probeOfPartitions(r *relevance, n logical.Node, further ...int) (p *groupProbe, known map[int]expr.Expr) {
	p, known = &groupProbe{relevance: r}, map[int]expr.Expr{}
	keys := partitionOf(n)
	for i, e := range slices.Concat(keys, logical.SelectColumns(n.Inputs()[0], further).Exprs) {
		key := e.(*expr.Column)
		p.groups.Keys, p.groups.Names = append(p.groups.Keys, key), append(p.groups.Names, key.Name)
		if i < len(keys) && !r.reads(key, isBase) {
			known[key.Index] = &expr.Column{Index: i, Name: key.Name, Typ: key.Typ}
		}
	}
	return p, known
}

// mergesSigns looks for results that a window or a DISTINCT takes for one, although they were reported differently.
func (j judge) mergesSigns(at *place) doubt.Test {
	r := newRelevance(j.finding, at.node.Inputs()[0], at.in, j.tables)
	hasLimit := j.reaches(r, at.node, r.isSet(r.companion(at.expr)))
	if hasLimit.Always() {
		return hasLimit
	}
	p, known := probeOfPartitions(r, at.node)
	return doubt.AllOf(hasLimit, j.groupsReach(p, at.node, p.mixesSigns(at.expr), known))
}

// inGroups looks for a group of an aggregation that passes a test and counts for the answer.
func (j judge) inGroups(p *groupProbe, n *logical.Aggregate, test expr.Expr) doubt.Test {
	known := map[int]expr.Expr{}
	for i, key := range n.Keys {
		if !p.reads(key, isBase) {
			known[i] = &expr.Column{Index: i, Name: n.Names[i], Typ: key.Type()}
		}
	}
	for i, call := range n.Calls { // as in HAVING COUNT(*) >= 5
		countsRows := call.Spec.Name == "count" &&
			!slices.ContainsFunc(call.Args, func(e expr.Expr) bool { return p.reads(e, isBase) })
		if countsRows && len(p.groups.Keys) == len(n.Keys) {
			known[n.FirstCallColumn()+i] = p.add(call)
		}
	}
	return j.groupsReach(p, n, test, known)
}

func (j judge) groupsReach(p *groupProbe, n logical.Node, test expr.Expr, known map[int]expr.Expr) doubt.Test {
	rows := j.finds(p.relevance, p.rows(test)).Probe
	if rows == nil {
		return doubt.Test{}
	}
	return doubt.Groups{Node: n, Table: j.scan.Table, Steps: j.tables.Budget(), Rows: rows, Known: known}.Test(j.root)
}

// groupUse says how a limit can change what an aggregation does with a value.
type groupUse uint8

const (
	anyLimit       groupUse = iota // each one does, as in a mean
	orderStatistic                 // an aggregate that never falls when a value rises, and that most do not affect
	groupKey                       // the results of a group must have been reported alike
	distinctCount                  // so must those that count as one
	pickOrder                      // the second argument of ARG_MIN or ARG_MAX
)

func groupUseOf(at *place) groupUse {
	n, ok := at.node.(*logical.Aggregate)
	if !ok || !at.expr.Type().IsNumeric() {
		return anyLimit
	}
	if at.call == nil {
		if _, isColumn := at.expr.(*expr.Column); isColumn && n.Sets == nil {
			return groupKey
		}
		return anyLimit
	}

	name, args := at.call.Spec.Name, at.call.Args
	switch isOrdered := name == "percentile_disc" || isPercentile(name); {
	case (name == "arg_min" || name == "arg_max") && at.use == aggregated && len(args) == 2:
		return pickOrder
	case args[0] != at.expr:
	case name == "min" || name == "max" || isOrdered && !at.call.Spec.Distinct:
		return orderStatistic
	case name == "count" && at.call.Spec.Distinct && len(args) == 1 && n.Sets == nil:
		return distinctCount
	}
	return anyLimit
}

// changesGroups returns the test for the places of an aggregation that have one use. It looks for any limit first,
// which needs no grouping.
func (j judge) changesGroups(r *relevance, n *logical.Aggregate, use groupUse, places []*place) doubt.Test {
	var keys []expr.Expr
	if use == orderStatistic {
		places, keys = mergePivot(n, places)
	}
	var limits []expr.Expr
	for _, at := range places {
		limits = append(limits, r.of(at.expr, aggregated))
	}
	hasLimit := j.reaches(r, n, anyOf(limits))
	if hasLimit.Always() { // the rows may be hidden
		return hasLimit
	}

	p := probeOf(r, n, keys...)
	var terms []expr.Expr
	var tests []doubt.Test
	for _, at := range places {
		switch use {
		case orderStatistic:
			terms = append(terms, p.movesStatistic(at))
		case groupKey:
			terms = append(terms, p.mixesSigns(at.expr))
		case pickOrder:
			terms = append(terms, p.hidesWinner(at))
		default:
			byValue := probeOf(r, n, at.expr)
			tests = append(tests, j.inGroups(byValue, n, byValue.mixesSigns(at.expr)))
		}
	}
	if len(terms) > 0 {
		tests = append(tests, j.inGroups(p, n, anyOf(terms)))
	}
	return doubt.AllOf(hasLimit, doubt.AnyOf(tests...))
}

// movesStatistic computes an order statistic of the least and of the greatest numbers that the results may stand for.
// If both agree, the limits change nothing.
func (p *groupProbe) movesStatistic(at *place) expr.Expr {
	of := func(bound expr.Expr) expr.Expr {
		call := *at.call
		call.Args = slices.Replace(slices.Clone(call.Args), 0, 1, bound)
		call.Spec.Args = slices.Replace(slices.Clone(call.Spec.Args), 0, 1, schema.TypeDouble)
		call.Spec.Result = schema.TypeDouble
		return p.add(call)
	}
	least, greatest := p.bounds(at.expr)
	return p.call("<>", of(least), of(greatest))
}

// mergePivot returns fewer places and a further grouping key if the places are the columns of a pivot.
func mergePivot(n *logical.Aggregate, places []*place) (merged []*place, keys []expr.Expr) {
	var values []expr.Expr
	for _, at := range places {
		if values = append(values, at.expr); n.Sets != nil || len(at.call.Args) > 1 {
			return places, nil
		}
	}
	var kinds logical.CallList
	pivot := doubt.AsPivot(values, func(i int) int { return kinds.Add(logical.Call{Spec: places[i].call.Spec}) })
	if pivot == nil {
		return places, nil
	}

	for k, i := range pivot.First {
		at := *places[i]
		at.expr = pivot.Values[k]
		merged = append(merged, &at)
	}
	return merged, []expr.Expr{pivot.Key}
}
