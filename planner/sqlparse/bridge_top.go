package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// rewriteSelectPrefix turns TOP n or DISTINCT ON (a, b) after the SELECT at token i into a leading item, `sql:top`(n) or `sql:distinct on`(a, b).
func (b *bridge) rewriteSelectPrefix(i int) error {
	l := b.top()
	if b.hasWords(i+1, "DISTINCT", "ON") && b.typeAt(i+3) == '(' {
		b.replace(i+1, "`sql:distinct on`")
		b.drop(i+2, i+2)
		l.limited, b.next = true, i+4
		inner := newScope(i+1, -1)
		inner.tail, inner.distinctOn = ",", true
		b.scopes = append(b.scopes, inner)
		return nil
	}

	if i++; b.wordAt(i) == "DISTINCT" || b.wordAt(i) == "ALL" {
		i++
	}
	count, end := i+1, i+1
	if b.typeAt(i+1) == '(' && b.typeAt(i+3) == ')' {
		count, end = i+2, i+3
	}
	switch {
	case b.wordAt(i) != "TOP" || !b.isCount(count):
		return nil
	case b.wordAt(end+1) == "PERCENT" && b.typeAt(end+2) != ',' && b.typeAt(end+2) != vt.FROM:
		return b.unsupportedSyntax(i, end+1, "TOP ... PERCENT",
			"write QUALIFY ROW_NUMBER() OVER (ORDER BY ...) <= CEIL(COUNT(*) OVER () * n / 100)")
	case b.hasWords(end+1, "WITH", "TIES"):
		return b.unsupportedSyntax(i, end+2, "TOP ... WITH TIES", "write QUALIFY RANK() OVER (ORDER BY ...) <= n")
	}
	b.replace(i, "`sql:top`(")
	b.insertAfter(end, "),")
	l.limited, b.next = true, end+1
	return nil
}

func (b *bridge) isCount(i int) bool {
	return b.typeAt(i) == vt.INTEGRAL || b.typeAt(i) == vt.VALUE_ARG
}

// rewriteLimitBy turns LIMIT n [OFFSET m] BY a, b at token i into a last key of ORDER BY, `sql:limit by`(n, m, a, b), and
// LIMIT m, n BY a into `sql:offset by`(m, n, a). It reports whether this is such a clause.
func (b *bridge) rewriteLimitBy(i int) bool {
	l, by, call := b.top(), i+2, "`sql:limit by`("
	if (b.typeAt(by) == ',' || b.wordAt(by) == "OFFSET") && b.isCount(by+1) {
		by += 2
	}
	if !b.isCount(i+1) || b.wordAt(by) != "BY" {
		return false
	}
	if b.typeAt(i+2) == ',' {
		call = "`sql:offset by`("
	}
	b.endSets(i, 0)
	if l.clause == "ORDER" {
		b.replace(i, ", "+call)
	} else {
		b.replace(i, "ORDER BY "+call)
	}
	b.replace(i+2, ",")
	if by == i+2 {
		b.insertBefore(by, ", 0")
	}
	b.replace(by, ",")
	l.clause, l.limited, b.next = "LIMIT BY", true, by+1
	return true
}

// splitMarker returns the name and arguments of a marker call.
func splitMarker(e vt.Expr) (string, []vt.Expr) {
	if n, ok := e.(*vt.FuncExpr); ok {
		return markerName(n.Name.String()), n.Exprs
	}
	return "", nil
}

// rewriteSelectPrefix converts TOP or DISTINCT ON and reports whether the first item was one of them.
func (c *converter) selectPrefix(q *Select, n *vt.Select) bool {
	switch form, args := splitMarker(firstItem(n)); {
	case len(args) == 0 || len(n.SelectExprs.Exprs) < 2:
		return false
	case form == "top":
		q.Limit = &Limit{Count: c.expr(args[0])}
	case form == "distinct on":
		q.LimitBy = &LimitBy{Limit{Count: &Literal{Kind: IntegerLiteral, Text: "1"}}, c.exprs(args)}
	default:
		return false
	}
	return true
}

// orderAndLimits converts ORDER BY, LIMIT BY and LIMIT of a SELECT.
func (c *converter) orderAndLimits(q *Select, n *vt.Select) {
	order, form, args := n.OrderBy, "", []vt.Expr(nil)
	if len(order) > 0 {
		form, args = splitMarker(order[len(order)-1].Expr)
	}
	if form != "limit by" && form != "offset by" || len(args) < 3 || q.LimitBy != nil {
		q.OrderBy = c.orderBy(order)
	} else {
		q.OrderBy = c.orderBy(order[:len(order)-1])
		list := c.exprs(args)
		if form == "offset by" {
			list[0], list[1] = list[1], list[0]
		}
		q.LimitBy = &LimitBy{Limit{list[0], list[1]}, list[2:]}
	}

	if n.Limit == nil {
		return
	}
	if q.Limit != nil {
		c.unsupportedAt(q.Pos, "TOP together with LIMIT, OFFSET or FETCH", "write LIMIT n OFFSET m")
	}
	q.Limit = c.limitClause(n.Limit)
}
