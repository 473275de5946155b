package sqlparse

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/bridge"
	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

func (c *queryConverter) tableRef(n vt.TableExpr) TableExpr {
	switch n := n.(type) {
	case *vt.AliasedTableExpr:
		return c.aliasedTable(n)
	case *vt.JoinTableExpr:
		return c.join(n)
	case *vt.JSONTableExpr:
		return c.jsonTable(n)
	case *vt.ParenTableExpr:
		var list []TableExpr
		for _, e := range n.Exprs {
			if t := c.tableRef(e); t != nil {
				list = append(list, t)
			}
		}
		return CrossJoin(list)
	}
	c.loc.unsupportedAt(Pos{}, nodeName(n), "")
	return nil
}

func (c *queryConverter) aliasedTable(n *vt.AliasedTableExpr) TableExpr {
	switch e := n.Expr.(type) {
	case vt.TableName:
		t := &TableName{Database: e.Qualifier.String(), Name: e.Name.String()}
		if strings.EqualFold(t.Name, "dual") && t.Database == "" {
			c.loc.visit("dual")
			return nil
		}
		t.Pos = c.loc.qualified(t.Database, t.Name)
		if len(n.Partitions) > 0 {
			c.loc.unsupportedAt(t.Pos, "PARTITION (...)",
				"filter on the partition's column instead: partitions are pruned by WHERE")
		}
		t.Alias = c.loc.visitAlias(n.As.String())
		return t
	case *vt.DerivedTable:
		if t := c.tableMarker(n, e); t != nil {
			return t
		}
		d := &DerivedTable{Query: c.query(e.Select), Lateral: e.Lateral}
		d.Alias = n.As.String()
		d.Pos = c.loc.visit(d.Alias)
		if markerName(d.Alias) == bridge.Unnamed {
			d.Alias = ""
		}
		d.Columns = c.loc.visitAll(n.Columns)
		c.loc.addAliases(d.Alias)
		c.loc.addAliases(d.Columns...)
		return functionMarker(d)
	}
	c.loc.unsupportedAt(Pos{}, nodeName(n.Expr), "")
	return nil
}

func (c *queryConverter) join(n *vt.JoinTableExpr) TableExpr {
	j := &Join{Left: c.tableRef(n.LeftExpr), Pos: c.loc.visit("join")}
	if !j.Known() {
		j.Pos = c.loc.visit("straight_join")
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
			j.On = c.exprs.expr(n.Condition.On)
		}
		j.Using = c.loc.visitAll(n.Condition.Using)
		stripJoinMarker(j)
	}
	return c.pivotMarker(j)
}

// tableMarker unwraps the subquery that the bridge wrote for TABLESAMPLE or AS OF. It returns nil for any other derived
// table.
func (c *queryConverter) tableMarker(n *vt.AliasedTableExpr, d *vt.DerivedTable) *TableName {
	q, ok := d.Select.(*vt.Select)
	if !ok || q.Where == nil || len(q.From) != 1 || d.Lateral {
		return nil
	}

	f, ok := q.Where.Expr.(*vt.FuncExpr)
	if !ok {
		return nil
	}

	form := markerName(f.Name.String())
	if form != "version" && form != "timestamp" && form != "sample" || len(f.Exprs) == 0 {
		return nil
	}

	c.loc.itemSpans(&Select{}) // skip the wrapper's SELECT
	t, ok := c.tableRef(q.From[0]).(*TableName)
	if !ok {
		return nil
	}

	p := c.loc.visit(f.Name.String())
	args := c.exprs.exprList(f.Exprs)
	if form == "sample" && len(args) == 2 {
		t.Sample = &Sample{Pos: p, Percent: args[0], Seed: args[1]}
	} else {
		t.AsOf = &AsOf{Pos: p, Time: form == "timestamp", At: args[0]}
	}
	if alias := c.loc.visitAlias(n.As.String()); alias != t.Name {
		t.Alias = alias
	}
	return t
}

// pivotMarker converts the join that the bridge wrote for PIVOT or UNPIVOT. Other joins are returned unchanged.
func (c *queryConverter) pivotMarker(j *Join) TableExpr {
	d, ok := j.Right.(*DerivedTable)
	if !ok || j.Left == nil || j.On != nil || len(j.Using) > 0 {
		return j
	}

	q, ok := d.Query.(*Select)
	if !ok {
		return j
	}

	form := func(it SelectItem) string {
		if name, ok := it.Expr.(*Column); ok {
			return markerName(name.Name)
		}
		return ""
	}
	at := slices.IndexFunc(q.Items, func(it SelectItem) bool { return form(it) == "for" })
	if at < 2 {
		return j
	}

	if at+2 >= len(q.Items) || slices.ContainsFunc(q.Items, func(it SelectItem) bool { return it.Star }) ||
		q.From != nil || q.Where != nil || q.Rollup || q.Sets != nil || q.Having != nil || q.Qualify != nil ||
		q.OrderBy != nil || q.Limit != nil || q.LimitBy != nil {
		c.loc.unsupportedAt(j.Pos, "this form of PIVOT or UNPIVOT", lex.PivotHint)
		return j
	}

	return &Pivot{
		Pos: j.Pos, Unpivot: form(q.Items[0]) != "pivot", IncludeNulls: form(q.Items[0]) == "unpivot nulls",
		Source: j.Left, Measures: q.Items[1:at], For: q.Items[at+1].Expr, In: q.Items[at+2:], GroupBy: q.GroupBy,
		Alias: d.Alias, Columns: d.Columns,
	}
}
