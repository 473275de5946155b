package bridge

import vt "vitess.io/vitess/go/vt/sqlparser"

// rewriteSelectPrefix turns TOP n or DISTINCT ON (a, b) after the SELECT at token i into a leading item, `sql:top`(n)
// or `sql:distinct on`(a, b).
func (r *rewriter) rewriteSelectPrefix(i int) error {
	sc := r.cur.top()
	if r.in.hasWords(i+1, "DISTINCT", "ON") && r.in.typeAt(i+3) == '(' {
		r.out.replace(i+1, "`sql:distinct on`")
		r.out.drop(i+2, i+2)
		sc.limited = true
		r.cur.next = i + 4
		inner := newScope(i+1, -1)
		inner.tail, inner.distinctOn = ",", true
		r.cur.push(inner)
		return nil
	}

	if i++; r.in.wordAt(i) == "DISTINCT" || r.in.wordAt(i) == "ALL" {
		i++
	}
	count, end := i+1, i+1
	if r.in.typeAt(i+1) == '(' && r.in.typeAt(i+3) == ')' {
		count, end = i+2, i+3
	}
	switch {
	case r.in.wordAt(i) != "TOP" || !r.in.isCount(count):
		return nil
	case r.in.wordAt(end+1) == "PERCENT" && r.in.typeAt(end+2) != ',' && r.in.typeAt(end+2) != vt.FROM:
		return r.in.unsupportedSyntax(i, end+1, "TOP ... PERCENT",
			"write QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= CEIL(COUNT(*) OVER () * n / 100)")
	case r.in.hasWords(end+1, "WITH", "TIES"):
		return r.in.unsupportedSyntax(i, end+2, "TOP ... WITH TIES", "write QUALIFY RANK() OVER (ORDER BY ...) <= n")
	}
	r.out.replace(i, "`sql:top`(")
	r.out.insertAfter(end, "),")
	sc.limited = true
	r.cur.next = end + 1
	return nil
}

// rewriteLimitBy turns LIMIT n [OFFSET m] BY a, b at token i into a last key of ORDER BY, `sql:limit by`(n, m, a, b),
// and LIMIT m, n BY a into `sql:offset by`(m, n, a). It reports whether this is such a clause.
func (r *rewriter) rewriteLimitBy(i int) bool {
	sc := r.cur.top()
	by, call := i+2, "`sql:limit by`("
	if (r.in.typeAt(by) == ',' || r.in.wordAt(by) == "OFFSET") && r.in.isCount(by+1) {
		by += 2
	}
	if !r.in.isCount(i+1) || r.in.wordAt(by) != "BY" {
		return false
	}
	if r.in.typeAt(i+2) == ',' {
		call = "`sql:offset by`("
	}

	r.cur.endSets(i, 0)
	if sc.clause == "ORDER" {
		r.out.replace(i, ", "+call)
	} else {
		r.out.replace(i, "ORDER BY "+call)
	}

	r.out.replace(i+2, ",")
	if by == i+2 {
		r.out.insertBefore(by, ", 0")
	}

	r.out.replace(by, ",")
	sc.clause, sc.limited = "LIMIT BY", true
	r.cur.next = by + 1
	return true
}
