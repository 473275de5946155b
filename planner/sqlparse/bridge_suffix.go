package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// suffix passes a word behind an operand when it means something there that MySQL does not have.
func (b *bridge) suffix(i int, w string) (ok bool, err error) {
	l := b.top()
	switch w {
	case "FILTER":
		if l.call >= 0 && b.typeAt(i+1) == '(' && b.wordAt(i+2) == "WHERE" {
			b.filter(i)
			return true, nil
		}
	case "OVER":
		if l.call >= 0 {
			b.over(i)
			return true, nil
		}
	case "WITHIN":
		if l.call >= 0 && b.wordAt(i+1) == "GROUP" && b.typeAt(i+2) == '(' {
			b.within(i)
			return true, nil
		}
	case "IGNORE", "RESPECT":
		if b.wordAt(i+1) == "NULLS" {
			return b.nullTreatment(i, w)
		}
	case "FROM": // NTH_VALUE(...) FROM FIRST OVER ...
		if after := b.wordAt(i + 2); l.call >= 0 && (b.wordAt(i+1) == "FIRST" || b.wordAt(i+1) == "LAST") && (after == "OVER" || after == "RESPECT" || after == "IGNORE") {
			b.next = i + 2
			return true, nil
		}
	case "AT":
		if l.operand >= 0 && b.are(i+1, "TIME", "ZONE") {
			return true, b.timeZone(i)
		}
	case "SOUNDS":
		if b.wordAt(i+1) == "LIKE" {
			return true, b.carriedTest(i, i+1, "sql:sounds like")
		}
	case "ILIKE":
		return true, b.carriedTest(i, i, "sql:ilike")
	case "NOT":
		if b.wordAt(i+1) == "ILIKE" {
			return true, b.carriedTest(i, i+1, "sql:not ilike")
		}
	case "IS":
		if b.are(i+1, "DISTINCT", "FROM") {
			return true, b.carriedTest(i, i+2, "sql:is distinct")
		}
		if b.are(i+1, "NOT", "DISTINCT", "FROM") {
			return true, b.carriedTest(i, i+3, "sql:is not distinct")
		}
	}
	if l.unit && b.unit(i, w) {
		return true, nil
	}
	return b.queryWord(i, w)
}

// queryWord passes the words between the clauses of a query and between queries.
func (b *bridge) queryWord(i int, w string) (ok bool, err error) {
	l := b.top()
	if l.isCase || l.clause == "" && l.body < 0 {
		return false, nil
	}
	switch w {
	case "QUALIFY":
		return b.qualify(i), nil
	case "FOR", "VERSION", "TIMESTAMP":
		return l.clause == "FROM" && b.past(i), nil
	case "TABLESAMPLE":
		return true, b.sample(i)
	case "USING":
		if b.wordAt(i+1) == "SAMPLE" {
			b.drop(i, i)
			b.next = i + 2
			return true, b.sample(i + 1)
		}
	case "FULL":
		if b.wordAt(i+1) == "JOIN" || b.are(i+1, "OUTER", "JOIN") {
			b.fullJoin(i)
			return true, nil
		}
	case "UNION", "INTERSECT", "EXCEPT", "MINUS":
		if b.wordAt(i+1) == "ALL" || b.wordAt(i+1) == "DISTINCT" || b.startsQuery(i+1) {
			b.setOperation(i, w)
			return true, nil
		}
	case "OFFSET":
		if t := b.typeAt(i + 1); t == vt.INTEGRAL || t == vt.VALUE_ARG {
			b.offsetWord(i)
			return true, nil
		}
	case "FETCH":
		if b.wordAt(i+1) == "FIRST" || b.wordAt(i+1) == "NEXT" {
			return true, b.fetch(i)
		}
	case "ROW", "ROWS":
		if l.clause == "LIMIT" {
			b.drop(i, i)
			return true, nil
		}
	}
	return b.vendorWord(i, w)
}

// wrapped puts the last operand into a form of the bridge; what follows up to the closing parenthesis are its further arguments.
func (b *bridge) wrapped(name string) { b.before(b.top().operand, "`"+name+"`(") }

// inner opens the parenthesis at token i as a part of the last operand.
func (b *bridge) inner(i int, tail string) *frame {
	l := b.top()
	next := newFrame(l.operand, l.call)
	next.clauses, next.tail = true, tail
	b.frames = append(b.frames, next)
	b.next = i + 1
	return b.top()
}

// filter turns f(x) FILTER (WHERE c) into `sql:filter`(f(x), c).
func (b *bridge) filter(i int) {
	b.wrapped("sql:filter")
	b.instead(i, ",")
	b.drop(i+1, i+2)
	b.inner(i+2, "")
}

// within turns f(x) WITHIN GROUP (ORDER BY y) into `sql:within`(f(x), GROUP_CONCAT(0 ORDER BY y)).
func (b *bridge) within(i int) {
	b.wrapped("sql:within")
	b.instead(i, ",")
	b.instead(i+1, "GROUP_CONCAT")
	b.after(i+2, "0")
	b.inner(i+2, ")").clause = "WITHIN"
}

// over leaves OVER behind the functions that MySQL has windows for; elsewhere COUNT(*) takes the window along.
func (b *bridge) over(i int) {
	l, tail := b.top(), ""
	if l.carried || !hasWindows(b.typeAt(l.call)) {
		b.wrapped("sql:over")
		b.before(i, ", COUNT(*)")
		tail = ")"
	}
	if l.treated != "" {
		b.before(i, l.treated)
	}
	if b.typeAt(i+1) == '(' {
		in := b.inner(i+1, tail)
		in.function, in.window = -1, true
		return
	}
	if tail != "" && i+1 < len(b.tokens) {
		b.after(i+1, tail)
	}
	b.next = i + 2
}

// nullTreatment passes IGNORE NULLS and RESPECT NULLS. They stand behind the call, as the grammar has them, or at the end of its arguments.
func (b *bridge) nullTreatment(i int, w string) (ok bool, err error) {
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
		return true, b.cannot(i, i+1, w+" NULLS of "+b.raw(b.tokens[fn]), "LAG, LEAD, FIRST_VALUE, LAST_VALUE and NTH_VALUE take it; for an aggregate write FILTER (WHERE x IS NOT NULL)")
	}
	if inside {
		b.drop(i, i+1)
		l.nulls = w + " NULLS"
	}
	b.next = i + 2
	return true, nil
}

// hasWindows reports whether the grammar takes OVER after a function.
func hasWindows(typ int) bool {
	switch typ {
	case vt.COUNT, vt.MAX, vt.MIN, vt.SUM, vt.AVG, vt.BIT_AND, vt.BIT_OR, vt.BIT_XOR, vt.STD, vt.STDDEV, vt.STDDEV_POP, vt.STDDEV_SAMP,
		vt.VAR_POP, vt.VAR_SAMP, vt.VARIANCE, vt.JSON_ARRAYAGG, vt.JSON_OBJECTAGG,
		vt.ROW_NUMBER, vt.RANK, vt.DENSE_RANK, vt.CUME_DIST, vt.PERCENT_RANK, vt.NTILE, vt.LAG, vt.LEAD, vt.FIRST_VALUE, vt.LAST_VALUE, vt.NTH_VALUE:
		return true
	}
	return false
}

// timeZone turns x AT TIME ZONE z into `sql:at time zone`(x, z).
func (b *bridge) timeZone(i int) error {
	at := i + 3
	if t := b.typeAt(at); t != vt.STRING && t != vt.VALUE_ARG && !b.isName(at) {
		return b.cannot(i, i+2, "AT TIME ZONE with a computed zone", "write AT TIME ZONE 'Europe/Vienna'")
	}
	b.wrapped("sql:at time zone")
	b.instead(i, ",")
	b.drop(i+1, i+2)
	for b.typeAt(at+1) == '.' && b.isName(at+2) {
		at += 2
	}
	b.after(at, ")")
	b.next = at + 1
	return nil
}

// carriedTest turns a comparison of two terms into a call with the terms as its arguments.
func (b *bridge) carriedTest(i, last int, name string) error {
	l := b.top()
	term := l.term
	if term < 0 {
		return b.syntaxError(b.tokens[i])
	}
	if err := b.compare(i); err != nil {
		return err
	}
	b.before(term, "`"+name+"`(")
	b.instead(i, ",")
	b.drop(i+1, last)
	l.test = true
	b.next = last + 1
	return nil
}

// compare passes a comparison.
func (b *bridge) compare(i int) error {
	l := b.top()
	if l.pipe >= 0 {
		return b.errorf(b.tokens[l.pipe].pos(), "ambiguous-operator", 1235, "|| between two comparisons means OR in MySQL and concatenation elsewhere, so it is refused").
			WithHint("write OR, or put what is to be joined into parentheses")
	}
	b.endTerm(i)
	l.compared = true
	return nil
}

// concat turns a || b || c into `sql:concat`(a, b, c). What is joined binds less than arithmetic and more than comparisons.
func (b *bridge) concat(i int) error {
	l := b.top()
	if !l.done || l.term < 0 {
		return b.syntaxError(b.tokens[i])
	}
	if !l.joined {
		b.before(l.term, "`sql:concat`(")
	}
	b.instead(i, ",")
	if l.compared && l.pipe < 0 {
		l.pipe = i
	}
	l.joined, l.done = true, false
	return nil
}
