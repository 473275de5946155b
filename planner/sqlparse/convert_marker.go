package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// markerCall converts a marker that is written as a call.
func (c *exprConverter) markerCall(n *vt.FuncExpr, form string) Expr {
	p := c.loc.visit(n.Name.String())
	if (form == anyOf || form == allOf) && len(n.Exprs) > 0 {
		return &Call{Pos: p, Name: form, Args: c.exprList(n.Exprs), Operator: true}
	}
	if len(n.Exprs) < 2 {
		c.loc.unsupportedAt(p, "the name "+n.Name.String(), "")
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
		args := c.exprList(n.Exprs)
		return &Call{Pos: spanOf(args), Name: "||", Args: args, Operator: true}
	case "at time zone":
		args := c.exprList(n.Exprs)
		return &Call{Pos: spanOf(args), Name: form, Args: args, Operator: true}
	case "sounds like":
		args := c.exprList(n.Exprs)
		for i, a := range args {
			args[i] = &Call{Pos: a.Position(), Name: "soundex", Args: []Expr{a}}
		}
		return &Call{Pos: spanOf(args), Name: "=", Args: args, Operator: true}
	case "limit by", "offset by":
		c.loc.unsupportedAt(p, "LIMIT ... BY in this position", "write SELECT * FROM (...) ORDER BY ... LIMIT n BY ...")
	case "ilike", "not ilike", "like", "not like", "match", "not match", "imatch", "not imatch":
		return patternOperator(form, c.exprList(n.Exprs))
	case "is distinct", "is not distinct":
		args := c.exprList(n.Exprs)
		return negate(&Call{Pos: spanOf(args), Name: "<=>", Args: args[:2], Operator: true}, form == "is distinct")
	default:
		if call, ok := c.expr(n.Exprs[0]).(*Call); ok && c.callClause(call, n.Exprs[1], form) {
			return call
		}
	}
	c.loc.unsupportedAt(p, "the name "+n.Name.String(), "")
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

// callClause attaches the clause in a marker to call. It returns false if the marker is malformed.
func (c *exprConverter) callClause(call *Call, e vt.Expr, form string) bool {
	switch form {
	case "filter":
		call.Filter = c.expr(e)
		return true
	case "over":
		if n, ok := e.(*vt.CountStar); ok {
			c.loc.visit("count")
			call.Over = c.over(n.OverClause)
			return call.Over != nil
		}
	case "order", "within":
		n, ok := e.(*vt.GroupConcatExpr)
		if !ok || len(n.OrderBy) == 0 {
			return false
		}
		c.loc.visit("group_concat")
		c.loc.visit("0")
		order := c.orderBy(n.OrderBy)
		if n.Limit != nil {
			call.Limit = c.limitClause(n.Limit)
		}
		if form == "order" {
			call.OrderBy = order
			return true
		}
		c.withinGroup(call, order)
		return true
	}
	return false
}

// withinGroup converts WITHIN GROUP to the aggregate's plain form: PERCENTILE_CONT(f) WITHIN GROUP (ORDER BY x) is
// PERCENTILE_CONT(x, f), and LISTAGG(x, ',') WITHIN GROUP (ORDER BY y) is LISTAGG(x, ',' ORDER BY y).
func (c *exprConverter) withinGroup(call *Call, order []OrderItem) {
	switch call.Name {
	case "percentile_cont", "percentile_disc", "mode":
	default:
		call.OrderBy = order
		return
	}

	if len(order) > 1 {
		c.loc.unsupportedAt(order[1].Expr.Position(), "WITHIN GROUP with several values", "order by one value")
	}
	if order[0].Desc {
		call.OrderBy = order
	}
	call.Args = append([]Expr{order[0].Expr}, call.Args...)
}
