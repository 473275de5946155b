package sqlparse

import (
	"strconv"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// function converts Vitess's dedicated function nodes back into calls by name.
func (c *exprConverter) function(e vt.Expr) Expr {
	switch n := e.(type) {
	case *vt.FuncExpr:
		return c.funcExpr(n)
	case *vt.GroupConcatExpr:
		return c.groupConcat(n)
	case *vt.CountStar:
		return &Call{Pos: c.loc.visit("count"), Name: "count", Star: true, Over: c.over(n.OverClause)}
	case *vt.Count:
		out := &Call{Pos: c.loc.visit("count"), Name: "count", Distinct: n.Distinct}
		out.Args, out.Over = c.exprList(n.Args), c.over(n.OverClause)
		return out
	case *vt.AnyValue:
		return c.namedCall("any_value", n.Arg)
	case vt.AggrFunc:
		return c.aggregate(n)
	case vt.WindowFunc:
		return c.windowFunc(n)
	}
	return c.specialForm(e)
}

func (c *exprConverter) funcExpr(n *vt.FuncExpr) Expr {
	if form := markerName(n.Name.String()); form != "" {
		return c.markerCall(n, form)
	}

	out := &Call{Database: n.Qualifier.String(), Name: n.Name.Lowered()}
	out.Pos = c.loc.qualified(out.Database, n.Name.String())
	args := n.Exprs
	if len(args) > 1 && isMarker(args[0], "distinct") {
		c.loc.visit("sql:distinct")
		out.Distinct, args = true, args[1:]
	}

	out.Args = c.exprList(args)
	if x, ok := firstExpr(out.Args).(*Column); ok && out.Name == "get_format" && x.Table == "" {
		out.Args[0] = &Literal{Pos: x.Pos, Kind: StringLiteral, Text: x.Name} // GET_FORMAT(DATE, 'EUR')
	}
	return out
}

func firstExpr(list []Expr) Expr {
	if len(list) == 0 {
		return nil
	}
	return list[0]
}

func (c *exprConverter) aggregate(n vt.AggrFunc) Expr {
	name := strings.ToLower(n.AggrName())
	out := &Call{Pos: c.loc.visit(name), Name: name}
	if d, ok := n.(vt.DistinctableAggr); ok {
		out.Distinct = d.IsDistinct()
	}
	out.Args = c.exprList(n.GetArgs())
	if w, ok := n.(vt.WindowFunc); ok {
		out.Over = c.over(w.GetOverClause())
	}
	return out
}

func (c *exprConverter) groupConcat(n *vt.GroupConcatExpr) Expr {
	out := &Call{Pos: c.loc.visit("group_concat"), Name: "group_concat", Distinct: n.Distinct}
	out.Args = c.exprList(n.Exprs)
	out.OrderBy = c.orderBy(n.OrderBy)
	out.Limit = c.limitClause(n.Limit)
	sep := c.loc.separator(n.Separator)
	out.Separator = &sep
	return out
}

// specialForm converts the functions that have special syntax.
func (c *exprConverter) specialForm(e vt.Expr) Expr {
	switch n := e.(type) {
	case *vt.SubstrExpr:
		p := c.loc.visit("substring")
		if !p.Known() {
			p = c.loc.visit("substr")
		}
		return &Call{Pos: p, Name: "substring", Args: c.optional(n.Name, n.From, n.To)}
	case *vt.TrimFuncExpr:
		return c.trim(n)
	case *vt.LocateExpr:
		return c.namedCall("locate", n.SubStr, n.Str, n.Pos)
	case *vt.InsertExpr:
		return c.namedCall("insert", n.Str, n.Pos, n.Len, n.NewStr)
	case *vt.CharExpr:
		return &Call{Pos: c.loc.visit("char"), Name: "char", Args: c.exprList(n.Exprs)}
	case *vt.CurTimeFuncExpr:
		out := &Call{Pos: c.loc.visit(n.Name.String()), Name: n.Name.Lowered()}
		if n.Fsp > 0 {
			out.Args = c.optional(vt.NewIntLiteral(strconv.Itoa(n.Fsp)))
		}
		return out
	case *vt.TimestampDiffExpr:
		out := &Call{Pos: c.loc.visit("timestampdiff"), Name: "timestampdiff", Unit: strings.ToLower(n.Unit.ToString())}
		out.Args = c.optional(n.Expr1, n.Expr2)
		return out
	case *vt.ExtractFuncExpr:
		out := &Call{Pos: c.loc.visit("extract"), Name: "extract", Unit: strings.ToLower(n.IntervalType.ToString())}
		out.Args = c.optional(n.Expr)
		return out
	case *vt.IntervalFuncExpr:
		return &Call{
			Pos:  c.loc.visit("interval"),
			Name: "interval",
			Args: append(c.optional(n.Expr), c.exprList(n.Exprs)...),
		}
	case *vt.RegexpLikeExpr:
		return c.namedCall("regexp_like", n.Expr, n.Pattern, n.MatchType)
	case *vt.RegexpReplaceExpr:
		return c.namedCall("regexp_replace", n.Expr, n.Pattern, n.Repl, n.Position, n.Occurrence, n.MatchType)
	case *vt.RegexpSubstrExpr:
		return c.namedCall("regexp_substr", n.Expr, n.Pattern, n.Position, n.Occurrence, n.MatchType)
	case *vt.RegexpInstrExpr:
		return c.namedCall("regexp_instr", n.Expr, n.Pattern, n.Position, n.Occurrence, n.ReturnOption, n.MatchType)
	}
	return c.jsonFunc(e)
}

func (c *exprConverter) trim(n *vt.TrimFuncExpr) Expr {
	name := "trim"
	switch {
	case n.TrimFuncType == vt.LTrimType:
		name = "ltrim"
	case n.TrimFuncType == vt.RTrimType:
		name = "rtrim"
	}

	p := c.loc.visit(name)
	switch n.Type {
	case vt.LeadingTrimType:
		name = "ltrim"
	case vt.TrailingTrimType:
		name = "rtrim"
	}
	args := c.optional(n.TrimArg)
	return &Call{Pos: p, Name: name, Args: append(c.optional(n.StringArg), args...)}
}

// interval normalizes all date arithmetic to date_add or date_sub(date, amount) with a unit.
func (c *exprConverter) interval(n *vt.IntervalDateExpr) Expr {
	out := &Call{Name: "date_add", Unit: "day"}
	switch n.Syntax {
	case vt.IntervalDateExprDateAdd:
		out.Pos = c.loc.visit("date_add")
	case vt.IntervalDateExprDateSub:
		out.Pos, out.Name = c.loc.visit("date_sub"), "date_sub"
	case vt.IntervalDateExprAdddate:
		out.Pos = c.loc.visit("adddate")
	case vt.IntervalDateExprSubdate:
		out.Pos, out.Name = c.loc.visit("subdate"), "date_sub"
	case vt.IntervalDateExprBinarySub:
		out.Name = "date_sub"
	case vt.IntervalDateExprTimestampadd:
		out.Pos = c.loc.visit("timestampadd")
	}

	if n.Unit != vt.IntervalNone {
		out.Unit = strings.ToLower(n.Unit.ToString())
	}

	out.Args = c.optional(n.Date, n.Interval)
	if !out.Known() {
		out.Pos = spanOf(out.Args)
	}
	return out
}
