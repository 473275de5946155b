package sqlparse

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *queryConverter) query(n vt.TableStatement) Query {
	switch n := n.(type) {
	case *vt.Select:
		return c.selectQuery(n)
	case *vt.Union:
		return c.union(n)
	case *vt.ValuesStatement:
		q := &Rows{Pos: c.loc.visit("values")}
		for _, row := range n.Rows {
			q.Items = append(q.Items, c.exprs.exprList(row))
		}
		q.OrderBy, q.Limit = c.exprs.orderBy(n.Order), c.exprs.limitClause(n.Limit)
		return q
	}
	c.loc.unsupportedAt(Pos{}, nodeName(n), "")
	return &Rows{}
}

func (c *queryConverter) union(n *vt.Union) Query {
	q := &SetOperation{With: c.withClause(n.With), Distinct: n.Distinct}
	q.Left = c.query(n.Left)
	q.Pos = c.loc.visit("union")
	right := n.Right
	if wrapped, name := wrappedQuery(right); wrapped != nil {
		c.loc.itemSpans(&Select{}) // skip the wrapper's SELECT
		q.Kind, right = Intersect, wrapped
		if name == "except" {
			q.Kind = Except
		}
	}

	q.Right = c.query(right)
	q.OrderBy, q.Limit = c.exprs.orderBy(n.OrderBy), c.exprs.limitClause(n.Limit)
	if n.Into != nil {
		c.loc.unsupportedAt(q.Pos, "INTO after a set operation", "write SET @x = (SELECT ...)")
	}
	if isOuterBranch(n.Right) {
		return parenthesized(q)
	}
	return q
}

func (c *queryConverter) withClause(n *vt.With) []CTE {
	if n == nil {
		return nil
	}
	var out []CTE
	for _, e := range n.CTEs {
		cte := CTE{Pos: c.loc.visit(e.ID.String()), Name: e.ID.String(), Recursive: n.Recursive}
		cte.Columns = c.loc.visitAll(e.Columns)
		c.loc.addAliases(cte.Name)
		c.loc.addAliases(cte.Columns...)
		cte.Query = c.query(e.Subquery)
		out = append(out, cte)
	}
	return out
}

func (c *queryConverter) selectQuery(n *vt.Select) *Select {
	q := &Select{With: c.withClause(n.With), Distinct: n.Distinct}
	spans := c.loc.itemSpans(q)
	c.checkInto(q.Pos, n.Into)
	if n.Lock != vt.NoLock {
		c.loc.unsupportedAt(q.Pos, strings.ToUpper(strings.TrimSpace(n.Lock.ToString())),
			"a query reads one snapshot and needs no locks")
	}
	if c.selectPrefix(q, n) {
		q.Items = c.selectItems(n.SelectExprs.Exprs[1:], spans[min(1, len(spans)):])
	} else if n.SelectExprs != nil {
		c.exprs.assignments = onlyInformation(n.From...)
		q.Items = c.selectItems(n.SelectExprs.Exprs, spans)
		c.exprs.assignments = false
	}

	for _, t := range n.From {
		if t := c.tableRef(t); t != nil {
			q.From = append(q.From, t)
		}
	}

	if n.Where != nil {
		q.Where = c.exprs.expr(n.Where.Expr)
	}
	if n.GroupBy != nil {
		c.groupBy(q, n.GroupBy)
	}
	if n.Having != nil {
		q.Having = c.exprs.expr(n.Having.Expr)
	}

	for _, list := range n.Windows {
		for _, d := range list.Windows {
			p := c.loc.visit(d.Name.String())
			w := c.exprs.windowSpec(d.WindowSpec)
			if markerName(d.Name.String()) == "qualify" && len(w.OrderBy) == 1 {
				q.Qualify = w.OrderBy[0].Expr
				continue
			}
			w.Pos = p
			c.loc.addAliases(d.Name.String())
			q.Windows = append(q.Windows, NamedWindow{d.Name.String(), *w})
		}
	}

	c.orderAndLimits(q, n)
	if onlyInformation(n.From...) {
		c.adaptInformationQuery(q)
	}
	if n.Into != nil {
		for _, v := range n.Into.VarList {
			q.Into = append(q.Into, c.exprs.variable(v))
		}
	}
	return q
}

// checkInto refuses INTO a file or a local variable.
func (c *queryConverter) checkInto(p Pos, n *vt.SelectInto) {
	switch {
	case n == nil:
	case n.Type != vt.IntoVariables:
		c.loc.unsupportedAt(p, "SELECT ... INTO a file", "use download=NAME or the -o flag of assay sql")
	case slices.ContainsFunc(n.VarList, func(v *vt.Variable) bool { return v.Scope != vt.VariableScope }):
		c.loc.unsupportedAt(p, "SELECT ... INTO a local variable", "write @ before its name")
	}
}

func (c *queryConverter) selectItems(list []vt.SelectExpr, spans []Pos) []SelectItem {
	out := make([]SelectItem, 0, len(list))
	for i, e := range list {
		item := SelectItem{}
		if i < len(spans) && len(spans) == len(list) {
			item.Pos = spans[i]
			item.Text = c.loc.src.Text[spans[i].Offset : spans[i].Offset+spans[i].Length]
		}

		switch e := e.(type) {
		case *vt.StarExpr:
			item.Star = true
			item.Database, item.Table = e.TableName.Qualifier.String(), e.TableName.Name.String()
			if item.Table != "" {
				item.Pos = c.loc.qualified(item.Database, item.Table)
			}
		case *vt.AliasedExpr:
			if c.starMarker(e.Expr, &item) {
				break
			}
			item.Expr = c.exprs.expr(e.Expr)
			item.Alias = c.loc.visitAlias(e.As.String())
		default:
			c.loc.unsupportedAt(item.Pos, nodeName(e), "")
		}
		out = append(out, item)
	}
	return out
}

// starMarker converts the marker for * EXCEPT (...).
func (c *queryConverter) starMarker(e vt.Expr, item *SelectItem) bool {
	n, ok := e.(*vt.FuncExpr)
	if !ok || markerName(n.Name.String()) != "star" {
		return false
	}

	item.Star, item.Table = true, n.Qualifier.String()
	if item.Table != "" {
		item.Pos = c.loc.visit(item.Table)
	}

	c.loc.visit(n.Name.String())
	for _, x := range n.Exprs {
		col, ok := c.exprs.expr(x).(*Column)
		if !ok || col.Table != "" {
			c.loc.unsupportedAt(item.Pos, "* EXCEPT with anything but column names", "write * EXCEPT (a, b)")
			break
		}
		item.Except = append(item.Except, col.Name)
	}
	return true
}

// parenthesized applies the clauses of such a dummy union to its left side.
func parenthesized(q *SetOperation) Query {
	if len(q.With) == 0 && len(q.OrderBy) == 0 && q.Limit == nil {
		return q.Left
	}
	if s, ok := q.Left.(*Select); ok && len(q.With) == 0 && s.Limit == nil && s.LimitBy == nil {
		// There is no inner limit, so ORDER BY may still name columns that are not selected.
		if s.Limit = q.Limit; len(q.OrderBy) > 0 {
			s.OrderBy = q.OrderBy
		}
		return s
	}

	p := queryPos(q.Left)
	return &Select{
		Pos: p, With: q.With, Items: []SelectItem{{Pos: p, Star: true}},
		From: []TableExpr{&DerivedTable{Pos: p, Query: q.Left}}, OrderBy: q.OrderBy, Limit: q.Limit,
	}
}

// rewriteSelectPrefix converts TOP or DISTINCT ON and reports whether the first item was one of them.
func (c *queryConverter) selectPrefix(q *Select, n *vt.Select) bool {
	switch form, args := splitMarker(firstItem(n)); {
	case len(args) == 0 || len(n.SelectExprs.Exprs) < 2:
		return false
	case form == "top":
		q.Limit = &Limit{Count: c.exprs.expr(args[0])}
	case form == "distinct on":
		q.LimitBy = &LimitBy{Limit{Count: &Literal{Kind: IntegerLiteral, Text: "1"}}, c.exprs.exprList(args)}
	default:
		return false
	}
	return true
}

// orderAndLimits converts ORDER BY, LIMIT BY and LIMIT of a SELECT.
func (c *queryConverter) orderAndLimits(q *Select, n *vt.Select) {
	order, form, args := n.OrderBy, "", []vt.Expr(nil)
	if len(order) > 0 {
		form, args = splitMarker(order[len(order)-1].Expr)
	}
	if form != "limit by" && form != "offset by" || len(args) < 3 || q.LimitBy != nil {
		q.OrderBy = c.exprs.orderBy(order)
	} else {
		q.OrderBy = c.exprs.orderBy(order[:len(order)-1])
		list := c.exprs.exprList(args)
		if form == "offset by" {
			list[0], list[1] = list[1], list[0]
		}
		q.LimitBy = &LimitBy{Limit{list[0], list[1]}, list[2:]}
	}

	if n.Limit == nil {
		return
	}
	if q.Limit != nil {
		c.loc.unsupportedAt(q.Pos, "TOP together with LIMIT, OFFSET or FETCH", "write LIMIT n OFFSET m")
	}
	q.Limit = c.exprs.limitClause(n.Limit)
}
