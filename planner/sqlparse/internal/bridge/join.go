package bridge

import (
	"maps"
	"slices"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// isFullJoin reports whether the JOIN at token i is a FULL JOIN.
func (r *rewriter) isFullJoin(i int) bool {
	if r.in.wordAt(i-1) == "OUTER" {
		i--
	}
	return r.in.wordAt(i-1) == "FULL" && r.out.isEdited(i-1)
}

// rewriteFullJoin turns FULL JOIN into LEFT JOIN. visitJoinCondition adds the marker that distinguishes the two.
func (r *rewriter) rewriteFullJoin(i int) {
	r.cur.endTerm(i)
	r.out.replace(i, "LEFT")
	r.cur.next = i + 1
	if r.in.wordAt(i+1) == "OUTER" {
		r.cur.next++
	}
}

// visitJoinCondition handles ON and USING. For a FULL JOIN they become ON `sql:full` OR c and USING (`sql:full`, a).
// An ASOF JOIN has a marker of its own.
func (r *rewriter) visitJoinCondition(i int, w string) {
	sc := r.cur.top()
	sc.clause, sc.expectsTable = "ON", false
	n := len(sc.joins)
	if n == 0 {
		return
	}

	join, marker := sc.joins[n-1], "`sql:full`"
	sc.joins = sc.joins[:n-1]
	if r.openAsof[join] {
		delete(r.openAsof, join)
		marker = "`sql:asof`"
	} else if !r.isFullJoin(join) {
		return
	}

	if w == "ON" {
		r.out.insertAfter(i, marker+" OR")
	} else if r.in.typeAt(i+1) == '(' {
		r.out.insertAfter(i+1, marker+",")
	}
}

// visitAsof drops the word from ASOF [LEFT] JOIN and from ClickHouse's LEFT ASOF JOIN. It remains a name where MySQL
// could read it as a table or a column, and an alias if the statement uses it as one.
func (r *rewriter) visitAsof(i int) error {
	isKind := func(k int) bool {
		return slices.Contains([]string{"LEFT", "RIGHT", "FULL", "INNER", "OUTER"}, r.in.wordAt(k))
	}
	sc, first, join := r.cur.top(), i, i+1
	for join < i+3 && isKind(join) {
		join++
	}
	for first > i-2 && !sc.afterOperand && isKind(first-1) {
		first--
	}
	if r.in.typeAt(join) != vt.JOIN || sc.clause != "FROM" && sc.clause != "ON" ||
		first == i && (!sc.afterOperand || r.src.IsQualifier("ASOF")) {
		return r.visitName(i)
	}

	for k := first; k < join; k++ {
		if w := r.in.wordAt(k); w == "RIGHT" || w == "FULL" {
			return r.in.unsupportedSyntax(first, join, "ASOF "+w+" JOIN", "write ASOF JOIN or ASOF LEFT JOIN")
		}
	}
	if r.openAsof == nil {
		r.openAsof = map[int]bool{}
	}
	r.openAsof[join] = true
	r.cur.endTerm(i)
	r.out.drop(i, i)
	return nil
}

// checkAsofConditions refuses an ASOF JOIN that got no marker, which would be read as a cross join.
func (r *rewriter) checkAsofConditions() error {
	if len(r.openAsof) == 0 {
		return nil
	}
	join := slices.Min(slices.Collect(maps.Keys(r.openAsof)))
	return r.src.Invalidf(r.src.Tokens[join].Pos(), "syntax-error", 1064, "an ASOF JOIN needs ON or USING").
		WithHint("write a ASOF JOIN b ON a.patient = b.patient AND a.taken >= b.taken")
}
