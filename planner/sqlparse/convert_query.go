package sqlparse

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	vt "vitess.io/vitess/go/vt/sqlparser"
)

func (c *converter) query(n vt.TableStatement) Query {
	switch n := n.(type) {
	case *vt.Select:
		return c.selectQuery(n)
	case *vt.Union:
		return c.union(n)
	case *vt.ValuesStatement:
		q := &Rows{Pos: c.visit("values")}
		for _, row := range n.Rows {
			q.Items = append(q.Items, c.exprs(row))
		}
		q.OrderBy, q.Limit = c.orderBy(n.Order), c.limitClause(n.Limit)
		return q
	}
	c.unsupportedAt(Pos{}, nodeName(n), "")
	return &Rows{}
}

func (c *converter) union(n *vt.Union) Query {
	q := &SetOperation{With: c.withClause(n.With), Distinct: n.Distinct}
	q.Left = c.query(n.Left)
	q.Pos = c.visit("union")
	right := n.Right
	if wrapped, name := wrappedQuery(right); wrapped != nil {
		c.itemSpans(&Select{}) // skip the wrapper's SELECT
		q.Kind, right = Intersect, wrapped
		if name == "except" {
			q.Kind = Except
		}
	}
	q.Right = c.query(right)
	q.OrderBy, q.Limit = c.orderBy(n.OrderBy), c.limitClause(n.Limit)
	if n.Into != nil {
		c.unsupportedAt(q.Pos, "INTO after a set operation", "write SET @x = (SELECT ...)")
	}
	if isOuterBranch(n.Right) {
		return parenthesized(q)
	}
	return q
}

// wrappedQuery unwraps the right side of an INTERSECT or EXCEPT and returns the marker's name.
func wrappedQuery(n vt.TableStatement) (vt.TableStatement, string) {
	s, ok := n.(*vt.Select)
	if !ok || len(s.From) != 1 {
		return nil, ""
	}
	t, ok := s.From[0].(*vt.AliasedTableExpr)
	if !ok {
		return nil, ""
	}
	d, ok := t.Expr.(*vt.DerivedTable)
	name := markerName(t.As.String())
	if !ok || name != "intersect" && name != "except" {
		return nil, ""
	}
	return d.Select, name
}

func (c *converter) withClause(n *vt.With) []CTE {
	if n == nil {
		return nil
	}
	var out []CTE
	for _, e := range n.CTEs {
		cte := CTE{Pos: c.visit(e.ID.String()), Name: e.ID.String(), Recursive: n.Recursive}
		cte.Columns = c.visitAll(e.Columns)
		cte.Query = c.query(e.Subquery)
		out = append(out, cte)
	}
	return out
}

func (c *converter) visitAll(list vt.Columns) []string {
	var out []string
	for _, n := range list {
		c.visit(n.String())
		out = append(out, n.String())
	}
	return out
}

func (c *converter) selectQuery(n *vt.Select) *Select {
	q := &Select{With: c.withClause(n.With), Distinct: n.Distinct}
	spans := c.itemSpans(q)
	c.checkInto(q.Pos, n.Into)
	if n.Lock != vt.NoLock {
		c.unsupportedAt(q.Pos, strings.ToUpper(strings.TrimSpace(n.Lock.ToString())), "a query reads one snapshot and needs no locks")
	}
	if c.selectPrefix(q, n) {
		q.Items = c.selectItems(n.SelectExprs.Exprs[1:], spans[min(1, len(spans)):])
	} else if n.SelectExprs != nil {
		q.Items = c.selectItems(n.SelectExprs.Exprs, spans)
	}
	for _, t := range n.From {
		if t := c.tableRef(t); t != nil {
			q.From = append(q.From, t)
		}
	}
	if n.Where != nil {
		q.Where = c.expr(n.Where.Expr)
	}
	if n.GroupBy != nil {
		c.groupBy(q, n.GroupBy)
	}
	if n.Having != nil {
		q.Having = c.expr(n.Having.Expr)
	}
	for _, list := range n.Windows {
		for _, d := range list.Windows {
			p := c.visit(d.Name.String())
			w := c.windowSpec(d.WindowSpec)
			if markerName(d.Name.String()) == "qualify" && len(w.OrderBy) == 1 {
				q.Qualify = w.OrderBy[0].Expr
				continue
			}
			w.Pos = p
			q.Windows = append(q.Windows, NamedWindow{d.Name.String(), *w})
		}
	}
	c.orderAndLimits(q, n)
	if n.Into != nil {
		for _, v := range n.Into.VarList {
			q.Into = append(q.Into, c.variable(v))
		}
	}
	return q
}

// checkInto refuses INTO a file or a local variable.
func (c *converter) checkInto(p Pos, n *vt.SelectInto) {
	switch {
	case n == nil:
	case n.Type != vt.IntoVariables:
		c.unsupportedAt(p, "SELECT ... INTO a file", "use download=NAME or the -o flag of assay sql")
	case slices.ContainsFunc(n.VarList, func(v *vt.Variable) bool { return v.Scope != vt.VariableScope }):
		c.unsupportedAt(p, "SELECT ... INTO a local variable", "write @ before its name")
	}
}

// itemSpans returns the source range of each item in the next select list, because MySQL names a column after its expression as written. It also sets q.Pos.
func (c *converter) itemSpans(q *Select) []Pos {
	if len(c.selects) == 0 {
		return nil
	}
	at := c.selects[0]
	c.selects = c.selects[1:]
	q.Pos = c.tokens[at].pos()
	i := at + 1
	for i < len(c.tokens) && isSelectOption(c.tokens[i].Type) {
		i++
	}
	var spans []Pos
	depth, start := 0, i
	flush := func(end int) {
		if end > start {
			from := c.tokens[start].start
			spans = append(spans, Pos{from, c.tokens[end-1].end - from})
		}
		start = end + 1
	}
	for ; i < len(c.tokens); i++ {
		switch t := c.tokens[i]; {
		case t.Type == '(':
			depth++
		case t.Type == ')':
			if depth--; depth < 0 {
				flush(i)
				return spans
			}
		case depth == 0 && t.Type == ',':
			flush(i)
		case depth == 0 && endsSelectList(t.Type):
			flush(i)
			return spans
		}
	}
	flush(i)
	return spans
}

func isSelectOption(typ int) bool {
	switch typ {
	case vt.DISTINCT, vt.DISTINCTROW, vt.ALL, vt.SQL_NO_CACHE, vt.SQL_CACHE, vt.SQL_CALC_FOUND_ROWS, vt.STRAIGHT_JOIN:
		return true
	}
	return false
}

func endsSelectList(typ int) bool {
	switch typ {
	case vt.FROM, vt.WHERE, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT, vt.UNION, vt.INTO, vt.WINDOW, vt.FOR, vt.EXCEPT:
		return true
	}
	return false
}

func (c *converter) selectItems(list []vt.SelectExpr, spans []Pos) []SelectItem {
	out := make([]SelectItem, 0, len(list))
	for i, e := range list {
		item := SelectItem{}
		if i < len(spans) && len(spans) == len(list) {
			item.Pos = spans[i]
			item.Text = c.text[spans[i].Offset : spans[i].Offset+spans[i].Length]
		}
		switch e := e.(type) {
		case *vt.StarExpr:
			item.Star = true
			item.Database, item.Table = e.TableName.Qualifier.String(), e.TableName.Name.String()
			if item.Table != "" {
				item.Pos = c.qualified(item.Database, item.Table)
			}
		case *vt.AliasedExpr:
			if c.starMarker(e.Expr, &item) {
				break
			}
			item.Expr = c.expr(e.Expr)
			item.Alias = c.visitAlias(e.As.String())
		default:
			c.unsupportedAt(item.Pos, nodeName(e), "")
		}
		out = append(out, item)
	}
	return out
}

// starMarker converts the marker for * EXCEPT (...).
func (c *converter) starMarker(e vt.Expr, item *SelectItem) bool {
	n, ok := e.(*vt.FuncExpr)
	if !ok || markerName(n.Name.String()) != "star" {
		return false
	}
	item.Star, item.Table = true, n.Qualifier.String()
	if item.Table != "" {
		item.Pos = c.visit(item.Table)
	}
	c.visit(n.Name.String())
	for _, x := range n.Exprs {
		col, ok := c.expr(x).(*Column)
		if !ok || col.Table != "" {
			c.unsupportedAt(item.Pos, "* EXCEPT with anything but column names", "write * EXCEPT (a, b)")
			break
		}
		item.Except = append(item.Except, col.Name)
	}
	return true
}

// visitAlias visits an alias, which may have been written as a string.
func (c *converter) visitAlias(s string) string {
	if s == "" {
		return ""
	}
	if !c.visit(s).Known() {
		c.nextToken("'" + s)
	}
	return s
}

// qualified visits database.table and returns the position of the table.
func (c *converter) qualified(database, table string) Pos {
	if database != "" {
		c.visit(database)
	}
	return c.visit(table)
}

// target visits the table or view that a statement changes. DROP TABLE staging.labs must not drop assay.labs.
func (c *converter) target(database, table string) Pos {
	p := c.qualified(database, table)
	if database != "" && !strings.EqualFold(database, "assay") {
		c.fail(Errorf(c.text, p, errs.Meaning, "unknown-database", 1049, "there is no database %q to change", database).
			WithHint("tables and views are in the database assay"))
	}
	return p
}

func (c *converter) tableRef(n vt.TableExpr) TableExpr {
	switch n := n.(type) {
	case *vt.AliasedTableExpr:
		return c.aliasedTable(n)
	case *vt.JoinTableExpr:
		return c.join(n)
	case *vt.ParenTableExpr:
		var list []TableExpr
		for _, e := range n.Exprs {
			if t := c.tableRef(e); t != nil {
				list = append(list, t)
			}
		}
		return CrossJoin(list)
	}
	c.unsupportedAt(Pos{}, nodeName(n), "")
	return nil
}

// CrossJoin joins tables from the left without a condition; nil for none.
func CrossJoin(list []TableExpr) TableExpr {
	if len(list) == 0 {
		return nil
	}
	out := list[0]
	for _, t := range list[1:] {
		out = &Join{Pos: t.Position(), Left: out, Right: t}
	}
	return out
}

func (c *converter) aliasedTable(n *vt.AliasedTableExpr) TableExpr {
	switch e := n.Expr.(type) {
	case vt.TableName:
		t := &TableName{Database: e.Qualifier.String(), Name: e.Name.String()}
		if strings.EqualFold(t.Name, "dual") && t.Database == "" {
			c.visit("dual")
			return nil
		}
		t.Pos = c.qualified(t.Database, t.Name)
		if len(n.Partitions) > 0 {
			c.unsupportedAt(t.Pos, "PARTITION (...)", "filter on the partition's column instead: partitions are pruned by WHERE")
		}
		t.Alias = c.visitAlias(n.As.String())
		return t
	case *vt.DerivedTable:
		if t := c.tableMarker(n, e); t != nil {
			return t
		}
		d := &DerivedTable{Query: c.query(e.Select), Lateral: e.Lateral}
		d.Alias = n.As.String()
		d.Pos = c.visit(d.Alias)
		if markerName(d.Alias) == unnamed {
			d.Alias = ""
		}
		d.Columns = c.visitAll(n.Columns)
		return d
	}
	c.unsupportedAt(Pos{}, nodeName(n.Expr), "")
	return nil
}

func (c *converter) join(n *vt.JoinTableExpr) TableExpr {
	j := &Join{Left: c.tableRef(n.LeftExpr), Pos: c.visit("join")}
	if !j.Known() {
		j.Pos = c.visit("straight_join")
	}
	j.Right = c.tableRef(n.RightExpr)
	switch n.Join {
	case vt.LeftJoinType, vt.NaturalLeftJoinType:
		j.Kind = LeftJoin
	case vt.RightJoinType, vt.NaturalRightJoinType:
		j.Kind = RightJoin
	}
	j.Natural = n.Join >= vt.NaturalJoinType
	if n.Condition != nil {
		if n.Condition.On != nil {
			j.On = c.expr(n.Condition.On)
		}
		j.Using = c.visitAll(n.Condition.Using)
		stripFullJoinMarker(j)
	}
	return c.pivotMarker(j)
}

// stripFullJoinMarker turns j into a FULL JOIN if its condition has the marker.
func stripFullJoinMarker(j *Join) {
	if l, ok := j.On.(*Logic); ok && l.Or {
		if m, ok := l.Operands[0].(*Column); ok && markerName(m.Name) == "full" {
			j.Kind, l.Operands = FullJoin, l.Operands[1:]
			if len(l.Operands) == 1 {
				j.On = l.Operands[0]
			}
		}
	}
	if len(j.Using) > 1 && markerName(j.Using[0]) == "full" {
		j.Kind, j.Using = FullJoin, j.Using[1:]
	}
}

func (c *converter) orderBy(list vt.OrderBy) []OrderItem {
	var out []OrderItem
	for _, o := range list {
		item, x := OrderItem{Desc: o.Direction == vt.DescOrder}, o.Expr
		if n, ok := x.(*vt.FuncExpr); ok && len(n.Exprs) == 1 {
			switch markerName(n.Name.String()) {
			case "nulls first":
				item.Nulls = NullsFirst
			case "nulls last":
				item.Nulls = NullsLast
			}
			if item.Nulls != NullsDefault {
				c.visit(n.Name.String())
				x = n.Exprs[0]
			}
		}
		item.Expr = c.expr(x)
		out = append(out, item)
	}
	return out
}

func (c *converter) limitClause(n *vt.Limit) *Limit {
	if n == nil {
		return nil
	}
	l := &Limit{Count: c.expr(n.Rowcount)}
	if n.Offset != nil {
		l.Offset = c.expr(n.Offset)
	}
	return l
}
