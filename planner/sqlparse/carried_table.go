package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// tableMarker unwraps the subquery that the bridge wrote for TABLESAMPLE or AS OF. It returns nil for any other derived table.
func (c *converter) tableMarker(n *vt.AliasedTableExpr, d *vt.DerivedTable) *TableName {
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
	c.itemSpans(&Select{}) // skip the wrapper's SELECT
	t, ok := c.tableRef(q.From[0]).(*TableName)
	if !ok {
		return nil
	}
	p := c.visit(f.Name.String())
	args := c.exprs(f.Exprs)
	if form == "sample" && len(args) == 2 {
		t.Sample = &Sample{Pos: p, Percent: args[0], Seed: args[1]}
	} else {
		t.AsOf = &AsOf{Pos: p, Time: form == "timestamp", At: args[0]}
	}
	if alias := c.visitAlias(n.As.String()); alias != t.Name {
		t.Alias = alias
	}
	return t
}
