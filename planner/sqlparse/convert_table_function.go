package sqlparse

import (
	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/bridge"
)

// functionMarker unwraps the derived table that the bridge wrote for a table function. Others are returned unchanged.
func functionMarker(d *DerivedTable) TableExpr {
	q, ok := d.Query.(*Select)
	if !ok || len(q.Items) != 1 || q.From != nil {
		return d
	}

	call, ok := q.Items[0].Expr.(*Call)
	form := markerName(q.Items[0].Alias)
	if !ok || form != bridge.Rows && form != bridge.NumberedRows {
		return d
	}
	return &TableFunction{
		Pos: call.Pos, Call: call, Ordinality: form == bridge.NumberedRows, Alias: d.Alias, Columns: d.Columns,
	}
}

func (c *queryConverter) jsonTable(n *vt.JSONTableExpr) TableExpr {
	t := &TableFunction{Pos: c.loc.visit("json_table")}
	t.Call = &Call{Pos: t.Pos, Name: "json_table", Args: c.exprs.optional(n.Expr, n.Filter)}
	t.JSON = c.jsonColumns(n.Columns)
	t.Alias = c.loc.visitAlias(n.Alias.String())
	return t
}

func (c *queryConverter) jsonColumns(list []*vt.JtColumnDefinition) (out []JSONColumn) {
	for _, d := range list {
		var column JSONColumn
		switch {
		case d.JtOrdinal != nil:
			column.Name = d.JtOrdinal.Name.String()
			column.Pos = c.loc.visit(column.Name)
		case d.JtPath != nil:
			p := d.JtPath
			column = JSONColumn{Name: p.Name.String(), Type: columnType(p.Type), Exists: p.JtColExists}
			column.Pos = c.loc.visit(column.Name)
			column.Path = c.exprs.expr(p.Path)
			column.OnEmpty = c.jsonFallback(p.EmptyOnResponse)
			column.OnError = c.jsonFallback(p.ErrorOnResponse)
		default:
			column.Pos = c.loc.visit("nested")
			column.Path = c.exprs.expr(d.JtNestedPath.Path)
			column.Nested = c.jsonColumns(d.JtNestedPath.Columns)
		}
		c.loc.addAliases(column.Name)
		out = append(out, column)
	}
	return out
}

func (c *queryConverter) jsonFallback(r *vt.JtOnResponse) JSONFallback {
	switch {
	case r == nil:
		return JSONFallback{}
	case r.ResponseType == vt.DefaultJSONType:
		return JSONFallback{Default: c.exprs.expr(r.Expr)}
	}
	return JSONFallback{Error: r.ResponseType == vt.ErrorJSONType}
}
