package units

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// appendComparisons finds those within an expression whose outcome depends on a unit, and the values of different rows
// that it computes with. It settles each once, under the conditions that enclose it.
func (r *rows) appendComparisons(found []mixture, e expr.Expr) []mixture {
	if expr.LetValue(e) != nil {
		return r.appendComparisonsOfLet(found, e)
	}

	var own []mixture
	switch e := e.(type) {
	case *expr.Logic:
		if e.Op == expr.And { // unit = 'mg/dL' AND value < 54 OR ...
			r = r.where(e)
		}
	case *expr.Case:
		return r.appendComparisonsOfCase(found, e)
	case *expr.In:
		own = r.withNumber(e.Operand)
	case *expr.Call:
		own = r.inCall(e)
	}
	r.budget.Charge(len(own) * mixtureSteps)
	found = append(found, settle(own, r.fixed)...)

	for _, operand := range e.Args() {
		found = r.appendComparisons(found, operand)
	}
	return found
}

func (r *rows) appendComparisonsOfCase(found []mixture, e *expr.Case) []mixture {
	if hasRole(r.choosersOf(e.Whens...), byUnit) {
		return found
	}
	for i, when := range e.Whens {
		found = r.where(when).appendComparisons(found, e.Thens[i])
	}
	for _, when := range e.Whens {
		found = r.appendComparisons(found, when)
	}
	if e.Else != nil {
		found = r.appendComparisons(found, e.Else)
	}
	return found
}

// appendComparisonsOfLet examines the value of a let binding once, and then its body.
func (r *rows) appendComparisonsOfLet(found []mixture, e expr.Expr) []mixture {
	value := expr.LetValue(e)
	found = r.appendComparisons(found, value)
	inner, body := r.inBody(e)
	first := len(found)
	found = inner.appendComparisons(found, body)

	restore := func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok && c.Index == len(r.columns) {
			return value
		}
		return x
	}
	restored := map[*site]bool{}
	for _, m := range found[first:] {
		if restored[m.at] {
			continue
		}
		restored[m.at], m.at.value = true, expr.Rewrite(m.at.value, restore)
		if m.at.other != nil {
			m.at.other = expr.Rewrite(m.at.other, restore)
		}
	}
	return found
}

// where returns the rows that pass a condition.
func (r *rows) where(condition expr.Expr) *rows {
	passed := *r
	passed.restrict(condition)
	return &passed
}

func (r *rows) inCall(e *expr.Call) (found []mixture) {
	switch e.Name {
	case "=", "<=>", "<>", "<", "<=", ">", ">=":
		found = r.compare(e.Operands[0], e.Operands[1])
		for _, m := range found {
			m.at.isKey = (e.Name == "=" || e.Name == "<=>") && !slices.ContainsFunc(e.Operands, isConstant)
		}
	case "/", "div":
		found = r.pairs(e.Operands[0], e.Operands[1], true)
	case "+", "-", "least", "greatest", "width_bucket":
		// Different tests may have different units in a formula that scales them, such as 2 * sodium + glucose / 18.
		isScaled := func(o origin) bool { return o.scale != asIs }
		isFormula := slices.ContainsFunc(e.Operands, func(x expr.Expr) bool {
			return slices.ContainsFunc(r.values(x), isScaled)
		})
		for i := 1; i < len(e.Operands); i++ {
			found = append(found, r.pairs(e.Operands[0], e.Operands[i], isFormula)...)
		}
	}
	return found
}

func (r *rows) compare(a, b expr.Expr) (found []mixture) {
	if len(r.values(a)) == 0 {
		a, b = b, a
	}
	if len(r.values(b)) == 0 {
		return r.withThreshold(a, b)
	}

	found = r.pairs(a, b, false)
	for _, side := range []expr.Expr{a, b} { // value >= earlier + 0.3
		if !isCall(side, "+", "-") {
			continue
		}
		for _, margin := range side.Args() {
			if len(r.values(margin)) == 0 {
				found = append(found, r.withThreshold(side, margin)...)
			}
		}
	}
	return found
}

// withThreshold returns the mixtures of values that are compared with something that is no value.
func (r *rows) withThreshold(e, threshold expr.Expr) []mixture {
	origins := r.origins(threshold)
	l, isLiteral := threshold.(*expr.Literal)
	isZero := isLiteral && strings.Trim(l.Value.String(), "0.") == "" // the same in every unit
	if isZero || hasRole(origins, sibling, byUnit, byHospital, factor) {
		return nil
	}

	for _, o := range r.values(e) {
		if o.group != nil {
			o.group.hasThreshold = true
		}
	}
	found := r.withNumber(e)
	for i := range found {
		if hasRole(origins, byTest) {
			found[i].by = test
		}
	}
	return found
}

// withNumber returns the mixtures of values that are measured by one number, or against each other.
func (r *rows) withNumber(e expr.Expr) (found []mixture) {
	at, values := &site{value: e}, r.values(e)
	markPooled(values...)
	r.budget.Charge(len(values))
	if len(values) > 0 && !slices.ContainsFunc(values, func(o origin) bool { return o.from == oneRow }) {
		// HAVING MAX(value) > 5 is judged like WHERE value > 5 with the same groups.
		r.budget.Charge(len(r.columns))
		at.merged, at.apart = true, slices.Concat(r.columns...)
	}
	for _, o := range values {
		if o.from != uniform {
			found = append(found, mixture{origin: o, verb: compared, at: at})
		}
	}
	return found
}

// pairs returns the mixtures of two operands whose values may come from different rows. Those must have the same unit,
// or with ifSameTest, must have it where they have the same test.
func (r *rows) pairs(a, b expr.Expr, ifSameTest bool) (found []mixture) {
	left, right := r.values(a), r.values(b)
	if len(left) == 0 || len(right) == 0 || r.cancel(left, right) {
		return nil
	}

	at := &site{value: a, other: b, ifSameTest: ifSameTest}
	r.budget.Charge(len(left) * len(right))
	var covered pairCover
	if len(left)*len(right) > maxPairs {
		covered, r.holders = pairCover{}, map[origin][]int{}
	}
	for _, x := range left {
		for _, y := range right {
			hasUnits := x.role == value && y.role == value && x.of.hasUnits() && y.of.hasUnits()
			if !hasUnits || r.haveOneUnit([]origin{x, y}) {
				continue
			}
			m := mixture{origin: x, partner: y, verb: combined, at: at}
			if ifSameTest || r.equated(test, x.of, y.of) {
				m.by = test
			}
			hasOneUnit := m.by == test && x.of.kind == standard && y.of.kind == standard // as a standard code does
			if m.standsForOthers = covered != nil; !hasOneUnit && covered.add(m) {
				r.budget.Charge(pairSteps)
				found = append(found, m)
			}
		}
	}
	return found
}

// maxPairs is the number of pairs of values up to which each gets a mixture.
const maxPairs = 64

// pairCover chooses an edge cover of the pairs of one site. A pair is safe once both its units are known, so the site
// is safe once a pair for each of its values is. A nil one chooses all.
type pairCover map[pairEnd]bool

type pairEnd struct {
	origin
	by      role
	isRight bool
}

// add reports whether a pair has a value that no earlier one has.
func (c pairCover) add(m mixture) bool {
	if c == nil {
		return true
	}
	left, right := pairEnd{m.origin, m.by, false}, pairEnd{m.partner, m.by, true}
	isNew := !c[left] || !c[right]
	c[left], c[right] = true, true
	return isNew
}

// checkRanking checks a top N, or a window with some partition keys. No later condition can settle the unit of single
// results, since rows in other units have taken their places by then.
func (c *checker) checkRanking(n logical.Node, in *rows, keys []expr.Expr) {
	ref := func(column int) expr.Expr { return logical.ColumnRef(in.nodes[0], column) }
	leading, ranked := doubt.RankedWithin(n, func(column int) bool { return in.isLabel(ref(column)) })
	for _, column := range leading {
		keys = append(slices.Clip(keys), ref(column))
	}
	known := slices.Clone(in.fixed)
	for _, key := range keys {
		known = append(known, in.origins(key)...)
	}

	for _, column := range ranked {
		for _, m := range settle(in.withNumber(ref(column)), known) {
			m.at.node, m.at.in, m.at.labels = n, in.columns, keys
			if m.at.merged {
				in.compared = append(in.compared, m)
			} else {
				c.mixtures = append(c.mixtures, m)
			}
		}
	}
}
