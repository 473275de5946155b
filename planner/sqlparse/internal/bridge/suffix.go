package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// visitSuffix handles a word that continues the preceding operand in a way MySQL lacks. It reports whether it consumed
// the word.
func (r *exprRewriter) visitSuffix(i int, w string) (ok bool, err error) {
	sc := r.cur.top()
	switch w {
	case "FILTER":
		if sc.call >= 0 && r.in.typeAt(i+1) == '(' && r.in.wordAt(i+2) == "WHERE" {
			r.rewriteFilter(i)
			return true, nil
		}
	case "OVER":
		if sc.call >= 0 {
			r.rewriteOver(i)
			return true, nil
		}
	case "WITHIN":
		if sc.call >= 0 && r.in.wordAt(i+1) == "GROUP" && r.in.typeAt(i+2) == '(' {
			r.rewriteWithinGroup(i)
			return true, nil
		}
	case "IGNORE", "RESPECT":
		if r.in.wordAt(i+1) == "NULLS" {
			return r.visitNullTreatment(i, w)
		}
	case "FROM": // NTH_VALUE(...) FROM FIRST OVER ...
		if after := r.in.wordAt(i + 2); sc.call >= 0 && (r.in.wordAt(i+1) == "FIRST" || r.in.wordAt(i+1) == "LAST") &&
			(after == "OVER" || after == "RESPECT" || after == "IGNORE") {
			r.cur.next = i + 2
			return true, nil
		}
	case "AT":
		if sc.operand >= 0 && r.in.hasWords(i+1, "TIME", "ZONE") {
			return true, r.rewriteTimeZone(i)
		}
	case "SOUNDS":
		if r.in.wordAt(i+1) == "LIKE" {
			return true, r.rewriteComparison(i, i+1, "sql:sounds like")
		}
	case "ILIKE":
		return true, r.rewriteComparison(i, i, "sql:ilike")
	case "NOT":
		if r.in.wordAt(i+1) == "ILIKE" {
			return true, r.rewriteComparison(i, i+1, "sql:not ilike")
		}
	case "IS":
		if r.in.hasWords(i+1, "DISTINCT", "FROM") {
			return true, r.rewriteDistinctFrom(i, i+2, "sql:is distinct")
		}
		if r.in.hasWords(i+1, "NOT", "DISTINCT", "FROM") {
			return true, r.rewriteDistinctFrom(i, i+3, "sql:is not distinct")
		}
	}
	return sc.needsUnit && r.visitUnit(i, w), nil
}

// rewriteFilter turns f(x) FILTER (WHERE c) into `sql:filter`(f(x), c).
func (r *exprRewriter) rewriteFilter(i int) {
	r.cur.wrapOperand("sql:filter")
	r.out.replace(i, ",")
	r.out.drop(i+1, i+2)
	r.cur.pushSuffix(i+2, "")
}

// rewriteWithinGroup turns f(x) WITHIN GROUP (ORDER BY y) into `sql:within`(f(x), GROUP_CONCAT(0 ORDER BY y)).
func (r *exprRewriter) rewriteWithinGroup(i int) {
	r.cur.wrapOperand("sql:within")
	r.out.replace(i, ",")
	r.out.replace(i+1, "GROUP_CONCAT")
	r.out.insertAfter(i+2, "0")
	r.cur.pushSuffix(i+2, ")").clause = "WITHIN"
}

// rewriteOver leaves OVER in place if MySQL allows it after the function. Otherwise a dummy COUNT(*) carries the
// window.
func (r *exprRewriter) rewriteOver(i int) {
	sc := r.cur.top()
	tail := ""
	if sc.callHasMarker || !acceptsOver(r.in.typeAt(sc.call)) {
		r.cur.wrapOperand("sql:over")
		r.out.insertBefore(i, ", COUNT(*)")
		tail = ")"
	}
	if sc.callNulls != "" {
		r.out.insertBefore(i, sc.callNulls)
	}

	if r.in.typeAt(i+1) == '(' {
		in := r.cur.pushSuffix(i+1, tail)
		in.function, in.window = -1, true
		return
	}
	if tail != "" && i+1 < len(r.src.Tokens) {
		r.out.insertAfter(i+1, tail)
	}
	r.cur.next = i + 2
}

// visitNullTreatment handles IGNORE NULLS and RESPECT NULLS, either after the call, where the grammar expects them, or
// after an argument.
func (r *exprRewriter) visitNullTreatment(i int, w string) (ok bool, err error) {
	sc := r.cur.top()
	inside := sc.function >= 0 && (r.in.typeAt(i+2) == ')' || r.in.typeAt(i+2) == ',')
	fn := sc.call
	if inside {
		fn = sc.function
	}
	if fn < 0 {
		return false, nil
	}

	switch r.in.typeAt(fn) {
	case vt.LAG, vt.LEAD, vt.FIRST_VALUE, vt.LAST_VALUE, vt.NTH_VALUE:
	default:
		return true, r.in.unsupportedSyntax(i, i+1, w+" NULLS of "+r.src.Raw(r.src.Tokens[fn]), "LAG, LEAD, "+
			"FIRST_VALUE, LAST_VALUE and NTH_VALUE take it; for an aggregate write FILTER (WHERE x IS NOT NULL)")
	}

	if inside {
		r.out.drop(i, i+1)
		sc.nullsClause = w + " NULLS"
	}
	r.cur.next = i + 2
	return true, nil
}

// acceptsOver reports whether the grammar accepts OVER after a function.
func acceptsOver(typ int) bool {
	switch typ {
	case vt.COUNT, vt.MAX, vt.MIN, vt.SUM, vt.AVG, vt.BIT_AND, vt.BIT_OR, vt.BIT_XOR, vt.STD, vt.STDDEV, vt.STDDEV_POP,
		vt.STDDEV_SAMP,
		vt.VAR_POP, vt.VAR_SAMP, vt.VARIANCE, vt.JSON_ARRAYAGG, vt.JSON_OBJECTAGG,
		vt.ROW_NUMBER, vt.RANK, vt.DENSE_RANK, vt.CUME_DIST, vt.PERCENT_RANK, vt.NTILE, vt.LAG, vt.LEAD, vt.FIRST_VALUE,
		vt.LAST_VALUE, vt.NTH_VALUE:
		return true
	}
	return false
}

// rewriteTimeZone turns x AT TIME ZONE z into `sql:at time zone`(x, z).
func (r *exprRewriter) rewriteTimeZone(i int) error {
	at := i + 3
	if t := r.in.typeAt(at); t != vt.STRING && t != vt.VALUE_ARG && !r.cur.isName(at) {
		return r.in.unsupportedSyntax(i, i+2, "AT TIME ZONE with a computed zone", "write AT TIME ZONE 'Europe/Vienna'")
	}

	r.cur.wrapOperand("sql:at time zone")
	r.out.replace(i, ",")
	r.out.drop(i+1, i+2)
	for r.in.typeAt(at+1) == '.' && r.cur.isName(at+2) {
		at += 2
	}

	r.out.insertAfter(at, ")")
	r.cur.next = at + 1
	return nil
}

// rewriteComparison turns a comparison of two terms into a call with the terms as its arguments.
func (r *exprRewriter) rewriteComparison(i, last int, name string) error {
	sc := r.cur.top()
	term := sc.term
	if term < 0 {
		return r.src.SyntaxError(r.src.Tokens[i])
	}
	if err := r.cur.beginComparison(i); err != nil {
		return err
	}

	r.out.insertBefore(term, "`"+name+"`(")
	r.out.replace(i, ",")
	r.out.drop(i+1, last)
	sc.inComparison = true
	r.cur.next = last + 1
	return nil
}

// rewriteConcat turns a || b || c into `sql:concat`(a, b, c). || binds looser than arithmetic and tighter than
// comparison.
func (r *exprRewriter) rewriteConcat(i int) error {
	sc := r.cur.top()
	if !sc.afterOperand || sc.term < 0 {
		return r.src.SyntaxError(r.src.Tokens[i])
	}
	if !sc.inConcat {
		r.out.insertBefore(sc.term, "`sql:concat`(")
	}

	r.out.replace(i, ",")
	if sc.compared && sc.pipe < 0 {
		sc.pipe = i
	}
	sc.inConcat, sc.afterOperand = true, false
	return nil
}
