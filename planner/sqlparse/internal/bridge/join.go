package bridge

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
func (r *rewriter) visitJoinCondition(i int, w string) {
	sc := r.cur.top()
	sc.clause, sc.expectsTable = "ON", false
	n := len(sc.joins)
	if n == 0 {
		return
	}

	full := sc.joins[n-1]
	sc.joins = sc.joins[:n-1]
	switch {
	case !full:
	case w == "ON":
		r.out.insertAfter(i, "`sql:full` OR")
	case r.in.typeAt(i+1) == '(':
		r.out.insertAfter(i+1, "`sql:full`,")
	}
}
