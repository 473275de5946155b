package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// carried is what the bridge put a name before for; "" for every other name. Someone who writes such a name in backticks gets what it
// stands for, and an error when its arguments are others than the bridge gives.
func carried(name string) string {
	form, ok := strings.CutPrefix(name, "sql:")
	if !ok {
		return ""
	}
	return form
}

// marker reports whether an expression is the column that the bridge writes for a word.
func marker(e vt.Expr, form string) bool {
	n, ok := e.(*vt.ColName)
	return ok && n.Qualifier.IsEmpty() && carried(n.Name.String()) == form
}

// carriedCall converts a call that stands for a form of the bridge.
func (c *converter) carriedCall(n *vt.FuncExpr, form string) Expr {
	p := c.name(n.Name.String())
	if len(n.Exprs) < 2 {
		c.unsupportedAt(p, "the name "+n.Name.String(), "")
		return &Literal{Pos: p}
	}
	switch form {
	case "cast", "try_cast":
		x := c.expr(n.Exprs[0])
		t, _ := c.expr(n.Exprs[1]).(*Literal)
		if t == nil {
			break
		}
		return &Cast{Pos: spanOf([]Expr{x, t}), Operand: x, Type: strings.ToUpper(t.Text), Try: form == "try_cast"}
	case "extract":
		if l, ok := c.expr(n.Exprs[0]).(*Literal); ok {
			return &Call{Pos: p, Name: "extract", Unit: l.Text, Args: []Expr{c.expr(n.Exprs[1])}}
		}
	case "concat":
		args := c.exprs(n.Exprs)
		return &Call{Pos: spanOf(args), Name: "||", Args: args, Operator: true}
	case "at time zone":
		args := c.exprs(n.Exprs)
		return &Call{Pos: spanOf(args), Name: form, Args: args, Operator: true}
	case "sounds like":
		args := c.exprs(n.Exprs)
		for i, a := range args {
			args[i] = &Call{Pos: a.Position(), Name: "soundex", Args: []Expr{a}}
		}
		return &Call{Pos: spanOf(args), Name: "=", Args: args, Operator: true}
	case "limit by", "offset by":
		c.unsupportedAt(p, "LIMIT ... BY at this place", "write SELECT * FROM (...) ORDER BY ... LIMIT n BY ...")
	case "ilike", "not ilike":
		return negate(ilike(c.exprs(n.Exprs)), form == "not ilike")
	case "is distinct", "is not distinct":
		args := c.exprs(n.Exprs)
		return negate(&Call{Pos: spanOf(args), Name: "<=>", Args: args[:2], Operator: true}, form == "is distinct")
	default:
		if call, ok := c.expr(n.Exprs[0]).(*Call); ok && c.callClause(call, n.Exprs[1], form) {
			return call
		}
	}
	c.unsupportedAt(p, "the name "+n.Name.String(), "")
	return &Literal{Pos: p}
}

// ilike compares in lower case.
func ilike(args []Expr) Expr {
	out := &Call{Pos: spanOf(args), Name: "like", Operator: true}
	for _, a := range args {
		out.Args = append(out.Args, &Call{Pos: a.Position(), Name: "lower", Args: []Expr{a}})
	}
	return out
}

// callClause adds to a call the clause that the bridge carries for it.
func (c *converter) callClause(call *Call, e vt.Expr, form string) bool {
	switch form {
	case "filter":
		call.Filter = c.expr(e)
		return true
	case "over":
		if n, ok := e.(*vt.CountStar); ok {
			c.name("count")
			call.Over = c.over(n.OverClause)
			return call.Over != nil
		}
	case "order", "within":
		n, ok := e.(*vt.GroupConcatExpr)
		if !ok || len(n.OrderBy) == 0 {
			return false
		}
		c.name("group_concat")
		c.name("0")
		order := c.orderBy(n.OrderBy)
		if n.Limit != nil {
			call.Limit = c.limit(n.Limit)
		}
		if form == "order" {
			call.OrderBy = order
			return true
		}
		c.within(call, order)
		return true
	}
	return false
}

// within puts what WITHIN GROUP orders where the aggregate takes it: PERCENTILE_CONT(f) WITHIN GROUP (ORDER BY x) is
// PERCENTILE_CONT(x, f), LISTAGG(x, ',') WITHIN GROUP (ORDER BY y) is LISTAGG(x, ',' ORDER BY y).
func (c *converter) within(call *Call, order []OrderItem) {
	switch call.Name {
	case "percentile_cont", "percentile_disc", "mode":
	default:
		call.OrderBy = order
		return
	}
	if len(order) > 1 {
		c.unsupportedAt(order[1].Expr.Position(), "WITHIN GROUP with several values", "order by one value")
	}
	if order[0].Desc && call.Name == "mode" {
		call.OrderBy = order // it would decide ties
	} else if order[0].Desc {
		if call.Name == "percentile_disc" || len(call.Args) != 1 {
			c.unsupportedAt(call.Pos, "DESC in WITHIN GROUP of "+strings.ToUpper(call.Name), "order ascending and take 1 minus the fraction")
			return
		}
		one := &Literal{Pos: call.Args[0].Position(), Kind: IntegerLiteral, Text: "1"}
		call.Args[0] = &Call{Pos: one.Pos, Name: "-", Args: []Expr{one, call.Args[0]}, Operator: true}
	}
	call.Args = append([]Expr{order[0].Expr}, call.Args...)
}
