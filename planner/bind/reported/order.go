package reported

import (
	"math"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// displaces looks for a limit whose true value could change what an order by the value chooses.
func (j judge) displaces(at *place) doubt.Test {
	r := newRelevance(j.finding, at.node.Inputs()[0], at.in, j.tables)
	hasLimit := j.reaches(r, at.node, r.isSet(r.companion(at.expr)))
	if hasLimit.Always() || !at.expr.Type().IsNumeric() {
		return hasLimit
	}

	if window, ok := at.node.(*logical.Window); ok {
		return doubt.AllOf(hasLimit, j.reorders(r, window, at.expr))
	}
	top := at.node.(*logical.Sort)
	var cuts []doubt.Test
	if top.Offset > 0 {
		cuts = append(cuts, j.crossesCut(r, logical.Sort{Keys: top.Keys, Count: top.Offset}, at.expr))
	}
	if count := top.Offset + top.Count; top.Count >= 0 && count >= 0 { // a greater sum takes all rows
		cuts = append(cuts, j.crossesCut(r, logical.Sort{Keys: top.Keys, Count: count, Ties: top.Ties}, at.expr))
	}
	return doubt.AllOf(hasLimit, doubt.AnyOf(cuts...))
}

// crossesCut looks for a limit that may belong on the other side of the last row of a top N. Among the highest values,
// that is a result of <90 within them, or one of >60 outside.
func (j judge) crossesCut(r *relevance, top logical.Sort, value expr.Expr) doubt.Test {
	toward := towardFirst(top.Keys, value)
	p, sign := &groupProbe{relevance: r}, r.companion(value)
	mayMove := func(direction string) expr.Expr {
		return anyOf([]expr.Expr{p.isLimit(direction, sign), p.isUnbounded(sign)})
	}
	numbers := p.aggregate("count", value, nil)
	mayEnter := p.aggregate("count", value, mayMove(toward))
	mayLeave := p.aggregate("count", value, mayMove(opposite(toward)))

	// The probe has these counts of the top rows, and then of all rows.
	within, all := p.groups, p.groups
	top.Input = r.in.nodes[0]
	within.Input, all.Input = &top, r.in.nodes[0]
	isAlsoOutside := func(count expr.Expr) expr.Expr {
		return r.call(">", logical.ShiftColumns(count, len(within.Calls)), count)
	}
	isPositive := func(count expr.Expr) expr.Expr { return r.call(">", count, literal.Int(0)) }
	crosses := anyOf([]expr.Expr{
		logical.And(isAlsoOutside(mayEnter), isPositive(numbers)),
		logical.And(isPositive(mayLeave), isAlsoOutside(numbers)),
	})
	return j.finds(r, doubt.Any(&logical.Filter{Input: &logical.Join{Left: &within, Right: &all}, Cond: crosses}))
}

// reorders looks for a partition in which the limits leave the order of two rows open.
func (j judge) reorders(r *relevance, n *logical.Window, value expr.Expr) doubt.Test {
	measuresDistance := func(c logical.WindowCall) bool { return c.Spec.Frame.Values() > 0 }
	if slices.ContainsFunc(n.Calls, measuresDistance) {
		return doubt.Test{}
	}

	groups, _ := rankedWithin(n, r.origins)
	p, known := probeOfPartitions(r, n, groups...)
	isOpen := map[string]expr.Expr{"<": p.overlaps("<", value), ">": p.overlaps(">", value)}
	if last := j.lastKeptRank(j.root, n); last < allRanks {
		// Of the highest results, only a <5 that is among them may be in the wrong place.
		away := opposite(towardFirst(n.Order, value))
		isKept := logical.And(p.isLimit(away, r.companion(value)), p.ranksWithin(n, last))
		isOpen[away] = logical.And(isOpen[away], p.exceeds(0, value, isKept))
	}
	return j.groupsReach(p, n, p.ofSeveral(value, isOpen["<"], isOpen[">"]), known)
}

// towardFirst returns the direction of the limits that may belong earlier in an order by a value.
func towardFirst(keys []logical.SortKey, value expr.Expr) string {
	key := slices.IndexFunc(keys, func(k logical.SortKey) bool { return k.Column == value.(*expr.Column).Index })
	if keys[key].Desc {
		return ">"
	}
	return "<"
}

const allRanks = math.MaxInt32

// lastKeptRank returns the k of a window that only numbers its rows for a filter such as rank <= k. It is allRanks for
// any other window, and 0 if n does not read it.
func (j judge) lastKeptRank(n logical.Node, window *logical.Window) (last int64) {
	j.tables.Budget().Charge(1)
	if n == window {
		return allRanks
	}
	if filter, ok := n.(*logical.Filter); ok {
		for _, e := range expr.Conjuncts(filter.Cond) {
			if !isCall(e, "=", "<=", "<") || !isRankOf(window, filter.Input, e.Args()[0]) {
				continue
			}
			if k, ok := constantNumber(e.Args()[1]); ok {
				return int64(min(max(k, 1), allRanks))
			}
		}
	}
	for _, in := range n.Inputs() {
		last = max(last, j.lastKeptRank(in, window))
	}
	return last
}

// isRankOf reports whether an expression over n is the only result of a window, and a rank.
func isRankOf(window *logical.Window, n logical.Node, e expr.Expr) bool {
	column, ok := e.(*expr.Column)
	if p, selects := n.(*logical.Project); ok && selects {
		return isRankOf(window, p.Input, p.Exprs[column.Index])
	}
	isOnlyResult := ok && n == window && len(window.Calls) == 1 && column.Index == logical.Width(window.Input)
	return isOnlyResult && slices.Contains([]string{"row_number", "rank", "dense_rank"}, window.Calls[0].Spec.Name)
}

// ranksWithin lets the probe read the ranks of a window, and tests for the first ones. Tied rows share their rank, so
// that it does not matter which of them ROW_NUMBER takes. The input must have gained all its signs.
func (p *groupProbe) ranksWithin(n *logical.Window, last int64) expr.Expr {
	call := n.Calls[0]
	if call.Spec.Name == "row_number" {
		call.Spec.Name = "rank"
	}
	ranks := &logical.Window{
		Input: p.in.nodes[0], Partition: n.Partition, Order: n.Order, Calls: []logical.WindowCall{call},
	}
	p.in.nodes[0] = ranks
	return p.call("<=", logical.ColumnRef(ranks, logical.Width(ranks.Input)), literal.Int(last))
}

// hidesWinner tests whether the limits of a group leave open which row ARG_MIN or ARG_MAX picks.
func (p *groupProbe) hidesWinner(at *place) expr.Expr {
	toward := "<"
	if at.call.Spec.Name == "arg_max" {
		toward = ">"
	}

	// For ARG_MAX, each result such as <5 must lose to a row that has no such limit, and that is not skipped.
	value, extreme := at.expr, extremeOf(toward)
	recedes := p.isLimit(opposite(toward), p.companion(value))
	competes := logical.And(not(recedes), predicate("is not null", at.call.Args[0]))
	loses := p.call(toward, p.aggregate(extreme, value, competes), p.aggregate(extreme, value, recedes))
	mayWin := logical.And(p.exceeds(0, value, recedes), predicate("is not true", loses))
	return p.ofSeveral(value, p.overlaps(toward, value), mayWin)
}

// overlaps tests whether the range of a limit in one direction, such as <5, holds another result of its group.
func (p *groupProbe) overlaps(direction string, value expr.Expr) expr.Expr {
	isLimit, extreme := p.isLimit(direction, p.companion(value)), extremeOf(direction)
	holdsOther := p.call(direction+"=", p.aggregate(extreme, value, not(isLimit)), p.aggregate(extreme, value, isLimit))
	return anyOf([]expr.Expr{p.exceeds(1, value, isLimit), holdsOther})
}

// ofSeveral tests for a group of several results that passes some test, or in which one may be anything.
func (p *groupProbe) ofSeveral(value expr.Expr, tests ...expr.Expr) expr.Expr {
	unbounded := p.exceeds(0, value, p.isUnbounded(p.companion(value)))
	return logical.And(p.exceeds(1, value, nil), anyOf(append(tests, unbounded)))
}

func extremeOf(direction string) string {
	if direction == ">" {
		return "max"
	}
	return "min"
}
