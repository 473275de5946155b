package bridge

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// beginQuery handles SELECT and VALUES.
func (r *rewriter) beginQuery(i int, w string) error {
	sc := r.cur.top()
	if w == "VALUES" && (sc.afterOperand || r.in.typeAt(i-1) == '=' || r.in.typeAt(i-1) == ',') {
		if sc.afterOperand { // INSERT INTO t VALUES
			r.cur.endTerm(i)
			return nil
		}
		return r.visitName(i)
	}

	r.cur.endTerm(i)
	if sc.body < 0 {
		sc.body = i
	}

	sc.clause = w
	sc.expectsTable = false
	sc.hasWindow = false
	sc.joins = nil
	if w == "SELECT" {
		return r.rewriteSelectPrefix(i)
	}
	return nil
}

// beginClause handles a word that starts a query clause, or FROM inside a function call.
func (r *rewriter) beginClause(i int, w string) {
	sc := r.cur.top()
	r.cur.endTerm(i)
	if sc.function >= 0 && sc.clause == "" {
		return
	}

	sc.endPredicate()
	switch w {
	case "JOIN", "STRAIGHT_JOIN":
		sc.clause, sc.expectsTable = "FROM", true
		if r.in.acceptsCondition(i) {
			sc.joins = append(sc.joins, i)
		}
		return
	case "ON", "USING":
		r.visitJoinCondition(i, w)
		return
	}

	if w == "WHERE" && sc.clause == "PREWHERE" {
		r.out.replace(i, ") AND (")
		return
	}

	r.cur.endClause(i)
	if w == "LIMIT" && r.rewriteLimitBy(i) {
		return
	}

	sc.clause, sc.expectsTable = w, w == "FROM"
	switch w {
	case "WINDOW":
		if sc.hasWindow {
			r.out.insertBefore(i, ",")
		}
		sc.hasWindow = true
	case "LIMIT":
		r.visitLimit(i)
	}
}

// visitOrder handles ORDER BY in a query, a window or an aggregate. In an aggregate, f(x ORDER BY y) becomes
// `sql:order`(f(x), GROUP_CONCAT(0 ORDER BY y)).
func (r *rewriter) visitOrder(i int) {
	sc := r.cur.top()
	r.cur.endTerm(i)
	if sc.function < 0 || sc.clause != "" {
		r.cur.endClause(i)
		r.cur.endSets(i, 0)
	} else if r.in.typeAt(sc.function) != vt.GROUP_CONCAT {
		r.out.insertBefore(sc.head, "`sql:order`(")
		r.out.insertBefore(i, "), GROUP_CONCAT(0")
		sc.tail, sc.hasMarker = ")"+sc.tail, true
	}
	sc.clause = "ORDER"
}

// rewriteNullOrder turns x DESC NULLS LAST into `sql:nulls last`(x) DESC.
func (r *rewriter) rewriteNullOrder(i int) {
	sc := r.cur.top()
	if sc.afterOperand {
		r.cur.endTerm(i)
	}

	last := i - 1
	if w := r.in.wordAt(last); w == "ASC" || w == "DESC" {
		last--
	}

	r.out.insertBefore(sc.item, "`sql:nulls "+strings.ToLower(r.in.words[i+1])+"`(")
	r.out.insertAfter(last, ")")
	r.out.drop(i, i+1)
	r.cur.next = i + 2
	sc.afterOperand = true
}

// visitBy handles the BY of ORDER BY and GROUP BY.
func (r *rewriter) visitBy(i int) error {
	sc := r.cur.top()
	r.cur.endTerm(i)
	sc.item = i + 1
	if sc.clause == "GROUP" {
		r.rewriteGroupByAll(i + 1)
	}

	// The remaining columns always break ties, so ORDER BY ALL is ORDER BY 1.
	if next := r.in.wordAt(i + 2); sc.clause == "ORDER" && r.in.wordAt(i+1) == "ALL" && next != "DESC" &&
		next != "NULLS" {
		r.out.replace(i+1, "1")
		r.cur.beginOperand(i + 1)
		r.cur.next = i + 2
	}
	return nil
}

// rewriteGroupByAll turns the ALL of GROUP BY ALL into a marker.
func (r *rewriter) rewriteGroupByAll(i int) {
	if r.in.wordAt(i) == "ALL" && r.in.typeAt(i+1) != '(' {
		r.out.replace(i, "`sql:all`")
		r.cur.beginOperand(i)
		r.cur.next = i + 1
	}
}

// rewriteGroupingSet turns ROLLUP (...), CUBE (...) and GROUPING SETS (...) into calls.
func (r *rewriter) rewriteGroupingSet(i int) bool {
	switch {
	case r.in.hasWords(i, "GROUPING", "SETS") && r.in.typeAt(i+2) == '(':
		r.out.replace(i, "`sql:grouping sets`")
		r.out.drop(i+1, i+1)
		r.cur.beginOperand(i)
		r.cur.top().nameEnd = i + 1
		r.cur.next = i + 2
	case (r.in.wordAt(i) == "ROLLUP" || r.in.wordAt(i) == "CUBE") && r.in.typeAt(i+1) == '(':
		r.out.replace(i, "`sql:"+strings.ToLower(r.in.words[i])+"`")
		r.cur.beginOperand(i)
		r.cur.top().nameEnd = i
	default:
		return false
	}
	return true
}

// rewriteQualify turns QUALIFY c into a window that is ordered by c: WINDOW `sql:qualify` AS (ORDER BY c).
func (r *rewriter) rewriteQualify(i int) bool {
	sc := r.cur.top()
	if !r.in.startsOperand(i + 1) {
		return false // a table alias
	}

	r.cur.endTerm(i)
	r.cur.endClause(i)
	text := "WINDOW `sql:qualify` AS (ORDER BY"
	if sc.hasWindow {
		text = ", " + text
	}

	r.out.replace(i, text)
	sc.clause = "QUALIFY"
	sc.hasWindow = true
	sc.compared = false
	sc.pipe = -1
	return true
}
