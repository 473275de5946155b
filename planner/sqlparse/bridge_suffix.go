package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// visitSuffix handles a word that continues the preceding operand in a way MySQL lacks. It reports whether it consumed the word.
func (b *bridge) visitSuffix(i int, w string) (ok bool, err error) {
	l := b.top()
	switch w {
	case "FILTER":
		if l.call >= 0 && b.typeAt(i+1) == '(' && b.wordAt(i+2) == "WHERE" {
			b.rewriteFilter(i)
			return true, nil
		}
	case "OVER":
		if l.call >= 0 {
			b.rewriteOver(i)
			return true, nil
		}
	case "WITHIN":
		if l.call >= 0 && b.wordAt(i+1) == "GROUP" && b.typeAt(i+2) == '(' {
			b.rewriteWithinGroup(i)
			return true, nil
		}
	case "IGNORE", "RESPECT":
		if b.wordAt(i+1) == "NULLS" {
			return b.visitNullTreatment(i, w)
		}
	case "FROM": // NTH_VALUE(...) FROM FIRST OVER ...
		if after := b.wordAt(i + 2); l.call >= 0 && (b.wordAt(i+1) == "FIRST" || b.wordAt(i+1) == "LAST") && (after == "OVER" || after == "RESPECT" || after == "IGNORE") {
			b.next = i + 2
			return true, nil
		}
	case "AT":
		if l.operand >= 0 && b.hasWords(i+1, "TIME", "ZONE") {
			return true, b.rewriteTimeZone(i)
		}
	case "SOUNDS":
		if b.wordAt(i+1) == "LIKE" {
			return true, b.rewriteComparison(i, i+1, "sql:sounds like")
		}
	case "ILIKE":
		return true, b.rewriteComparison(i, i, "sql:ilike")
	case "NOT":
		if b.wordAt(i+1) == "ILIKE" {
			return true, b.rewriteComparison(i, i+1, "sql:not ilike")
		}
	case "IS":
		if b.hasWords(i+1, "DISTINCT", "FROM") {
			return true, b.rewriteComparison(i, i+2, "sql:is distinct")
		}
		if b.hasWords(i+1, "NOT", "DISTINCT", "FROM") {
			return true, b.rewriteComparison(i, i+3, "sql:is not distinct")
		}
	}
	if l.needsUnit && b.visitUnit(i, w) {
		return true, nil
	}
	return b.visitQueryWord(i, w)
}

// visitQueryWord handles a word after an operand that starts a non-MySQL clause or a set operation.
func (b *bridge) visitQueryWord(i int, w string) (ok bool, err error) {
	l := b.top()
	if l.isCase || l.clause == "" && l.body < 0 {
		return false, nil
	}
	switch w {
	case "QUALIFY":
		return b.rewriteQualify(i), nil
	case "FOR", "VERSION", "TIMESTAMP":
		return l.clause == "FROM" && b.rewriteAsOf(i), nil
	case "TABLESAMPLE":
		return true, b.rewriteSample(i)
	case "USING":
		if b.wordAt(i+1) == "SAMPLE" {
			b.drop(i, i)
			b.next = i + 2
			return true, b.rewriteSample(i + 1)
		}
	case "FULL":
		if b.wordAt(i+1) == "JOIN" || b.hasWords(i+1, "OUTER", "JOIN") {
			b.rewriteFullJoin(i)
			return true, nil
		}
	case "UNION", "INTERSECT", "EXCEPT", "MINUS":
		if b.wordAt(i+1) == "ALL" || b.wordAt(i+1) == "DISTINCT" || b.startsQuery(i+1) {
			b.visitSetOperation(i, w)
			return true, nil
		}
	case "OFFSET":
		if t := b.typeAt(i + 1); t == vt.INTEGRAL || t == vt.VALUE_ARG {
			b.visitOffset(i)
			return true, nil
		}
	case "FETCH":
		if b.wordAt(i+1) == "FIRST" || b.wordAt(i+1) == "NEXT" {
			return true, b.rewriteFetch(i)
		}
	case "ROW", "ROWS":
		if l.clause == "LIMIT" {
			b.drop(i, i)
			return true, nil
		}
	}
	return b.visitVendorWord(i, w)
}

// wrapOperand makes the last operand the first argument of a marker call. The caller closes the call.
func (b *bridge) wrapOperand(name string) { b.insertBefore(b.top().operand, "`"+name+"`(") }

// pushSuffix opens a scope at token i that belongs to the last operand.
func (b *bridge) pushSuffix(i int, tail string) *scope {
	l := b.top()
	next := newScope(l.operand, l.call)
	next.hasMarker, next.tail = true, tail
	b.scopes = append(b.scopes, next)
	b.next = i + 1
	return b.top()
}

// rewriteFilter turns f(x) FILTER (WHERE c) into `sql:filter`(f(x), c).
func (b *bridge) rewriteFilter(i int) {
	b.wrapOperand("sql:filter")
	b.replace(i, ",")
	b.drop(i+1, i+2)
	b.pushSuffix(i+2, "")
}

// rewriteWithinGroup turns f(x) WITHIN GROUP (ORDER BY y) into `sql:within`(f(x), GROUP_CONCAT(0 ORDER BY y)).
func (b *bridge) rewriteWithinGroup(i int) {
	b.wrapOperand("sql:within")
	b.replace(i, ",")
	b.replace(i+1, "GROUP_CONCAT")
	b.insertAfter(i+2, "0")
	b.pushSuffix(i+2, ")").clause = "WITHIN"
}

// rewriteOver leaves OVER in place if MySQL allows it after the function. Otherwise a dummy COUNT(*) carries the window.
func (b *bridge) rewriteOver(i int) {
	l, tail := b.top(), ""
	if l.callHasMarker || !acceptsOver(b.typeAt(l.call)) {
		b.wrapOperand("sql:over")
		b.insertBefore(i, ", COUNT(*)")
		tail = ")"
	}
	if l.callNulls != "" {
		b.insertBefore(i, l.callNulls)
	}
	if b.typeAt(i+1) == '(' {
		in := b.pushSuffix(i+1, tail)
		in.function, in.window = -1, true
		return
	}
	if tail != "" && i+1 < len(b.tokens) {
		b.insertAfter(i+1, tail)
	}
	b.next = i + 2
}

// visitNullTreatment handles IGNORE NULLS and RESPECT NULLS, either after the call, where the grammar expects them, or after an argument.
func (b *bridge) visitNullTreatment(i int, w string) (ok bool, err error) {
	l := b.top()
	inside := l.function >= 0 && (b.typeAt(i+2) == ')' || b.typeAt(i+2) == ',')
	fn := l.call
	if inside {
		fn = l.function
	}
	if fn < 0 {
		return false, nil
	}
	switch b.typeAt(fn) {
	case vt.LAG, vt.LEAD, vt.FIRST_VALUE, vt.LAST_VALUE, vt.NTH_VALUE:
	default:
		return true, b.unsupportedSyntax(i, i+1, w+" NULLS of "+b.raw(b.tokens[fn]), "LAG, LEAD, FIRST_VALUE, LAST_VALUE and NTH_VALUE take it; for an aggregate write FILTER (WHERE x IS NOT NULL)")
	}
	if inside {
		b.drop(i, i+1)
		l.nullsClause = w + " NULLS"
	}
	b.next = i + 2
	return true, nil
}

// acceptsOver reports whether the grammar accepts OVER after a function.
func acceptsOver(typ int) bool {
	switch typ {
	case vt.COUNT, vt.MAX, vt.MIN, vt.SUM, vt.AVG, vt.BIT_AND, vt.BIT_OR, vt.BIT_XOR, vt.STD, vt.STDDEV, vt.STDDEV_POP, vt.STDDEV_SAMP,
		vt.VAR_POP, vt.VAR_SAMP, vt.VARIANCE, vt.JSON_ARRAYAGG, vt.JSON_OBJECTAGG,
		vt.ROW_NUMBER, vt.RANK, vt.DENSE_RANK, vt.CUME_DIST, vt.PERCENT_RANK, vt.NTILE, vt.LAG, vt.LEAD, vt.FIRST_VALUE, vt.LAST_VALUE, vt.NTH_VALUE:
		return true
	}
	return false
}

// rewriteTimeZone turns x AT TIME ZONE z into `sql:at time zone`(x, z).
func (b *bridge) rewriteTimeZone(i int) error {
	at := i + 3
	if t := b.typeAt(at); t != vt.STRING && t != vt.VALUE_ARG && !b.isName(at) {
		return b.unsupportedSyntax(i, i+2, "AT TIME ZONE with a computed zone", "write AT TIME ZONE 'Europe/Vienna'")
	}
	b.wrapOperand("sql:at time zone")
	b.replace(i, ",")
	b.drop(i+1, i+2)
	for b.typeAt(at+1) == '.' && b.isName(at+2) {
		at += 2
	}
	b.insertAfter(at, ")")
	b.next = at + 1
	return nil
}

// rewriteComparison turns a comparison of two terms into a call with the terms as its arguments.
func (b *bridge) rewriteComparison(i, last int, name string) error {
	l := b.top()
	term := l.term
	if term < 0 {
		return b.syntaxError(b.tokens[i])
	}
	if err := b.beginComparison(i); err != nil {
		return err
	}
	b.insertBefore(term, "`"+name+"`(")
	b.replace(i, ",")
	b.drop(i+1, last)
	l.inComparison = true
	b.next = last + 1
	return nil
}

// beginComparison records a comparison operator.
func (b *bridge) beginComparison(i int) error {
	l := b.top()
	if l.pipe >= 0 {
		return b.invalidf(b.tokens[l.pipe].pos(), "ambiguous-operator", 1235, "|| between two comparisons means OR in MySQL and concatenation elsewhere, so it is refused").
			WithHint("write OR, or put the concatenation in parentheses")
	}
	b.endTerm(i)
	l.compared = true
	return nil
}

// rewriteConcat turns a || b || c into `sql:concat`(a, b, c). || binds looser than arithmetic and tighter than comparison.
func (b *bridge) rewriteConcat(i int) error {
	l := b.top()
	if !l.afterOperand || l.term < 0 {
		return b.syntaxError(b.tokens[i])
	}
	if !l.inConcat {
		b.insertBefore(l.term, "`sql:concat`(")
	}
	b.replace(i, ",")
	if l.compared && l.pipe < 0 {
		l.pipe = i
	}
	l.inConcat, l.afterOperand = true, false
	return nil
}
