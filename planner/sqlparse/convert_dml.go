package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// singleTable returns the single table that a statement changes.
func (c *statementConverter) singleTable(list []vt.TableExpr, what string) (out TableName) {
	if len(list) == 1 {
		if t, ok := list[0].(*vt.AliasedTableExpr); ok {
			if n, ok := t.Expr.(vt.TableName); ok {
				out.Database, out.Name = n.Qualifier.String(), n.Name.String()
				out.Pos = c.loc.qualified(out.Database, out.Name)
				out.Alias = c.loc.visitAlias(t.As.String())
				return out
			}
		}
	}
	c.loc.unsupportedAt(c.loc.verbPos(), what+" of several tables at once",
		"name one table, and use a subquery in WHERE to refer to the others")
	return out
}

// checkModifiers refuses MySQL's extensions to DELETE and UPDATE.
func (c *statementConverter) checkModifiers(p Pos, with *vt.With, ignore bool, order vt.OrderBy, limit *vt.Limit) {
	switch {
	case with != nil:
		c.loc.unsupportedAt(c.loc.verbPos(), "WITH before a statement that changes rows", "put the query into WHERE")
	case ignore:
		c.loc.unsupportedAt(p, "IGNORE", "a value that does not fit fails the statement")
	case len(order) > 0 || limit != nil:
		c.loc.unsupportedAt(p, "ORDER BY and LIMIT in a statement that changes rows", "select the rows with WHERE")
	}
}

func (c *statementConverter) deleteRows(n *vt.Delete) Statement {
	if len(n.Targets) > 0 {
		c.loc.unsupportedAt(c.loc.verbPos(), "DELETE of several tables at once",
			"name one table, and use a subquery in WHERE to refer to the others")
		return nil
	}

	t := c.singleTable(n.TableExprs, "DELETE")
	out := &Delete{Pos: t.Pos, Database: t.Database, Table: t.Name, Alias: t.Alias}
	c.checkModifiers(out.Pos, n.With, bool(n.Ignore), n.OrderBy, n.Limit)
	if len(n.Partitions) > 0 {
		c.loc.unsupportedAt(out.Pos, "PARTITION (...)", "filter on the partition's column instead")
	}
	if n.Where != nil {
		out.Where = c.exprs.expr(n.Where.Expr)
	}
	return out
}

func (c *statementConverter) update(n *vt.Update) Statement {
	t := c.singleTable(n.TableExprs, "UPDATE")
	out := &Update{Pos: t.Pos, Database: t.Database, Table: t.Name, Alias: t.Alias}
	c.checkModifiers(out.Pos, n.With, bool(n.Ignore), n.OrderBy, n.Limit)
	for _, u := range n.Exprs {
		name := u.Name.Name.String()
		if q := u.Name.Qualifier.Name.String(); q != "" {
			c.loc.visit(q)
		}
		a := Assignment{Name: Name{c.loc.visit(name), name}}
		if _, ok := u.Expr.(*vt.Default); ok {
			c.loc.visit("default")
		} else {
			a.Value = c.exprs.expr(u.Expr)
		}
		out.Set = append(out.Set, a)
	}

	if n.Where != nil {
		out.Where = c.exprs.expr(n.Where.Expr)
	}
	return out
}

func (c *statementConverter) insert(n *vt.Insert) Statement {
	out := &Insert{}
	if name, ok := n.Table.Expr.(vt.TableName); ok {
		out.Database, out.Table = name.Qualifier.String(), name.Name.String()
		out.Pos = c.loc.qualified(out.Database, out.Table)
	}

	switch {
	case n.Action == vt.ReplaceAct:
		c.loc.unsupportedAt(c.loc.verbPos(),
			"REPLACE", "use UPDATE or INSERT; the rows of a loaded file supersede those with their keys")
	case bool(n.Ignore):
		c.loc.unsupportedAt(out.Pos, "INSERT IGNORE",
			"a row that does not fit fails the statement; TRY_CAST returns NULL for values that cannot be converted")
	case len(n.Partitions) > 0:
		c.loc.unsupportedAt(out.Pos, "PARTITION (...)", "rows are assigned to partitions automatically")
	case len(n.OnDup) > 0:
		c.loc.unsupportedAt(out.Pos, "ON DUPLICATE KEY UPDATE", "use UPDATE, or load the rows as a file")
	}

	for _, col := range n.Columns {
		out.Columns = append(out.Columns, Name{c.loc.visit(col.String()), col.String()})
	}

	switch rows := n.Rows.(type) {
	case vt.Values:
		for _, row := range rows {
			out.Rows = append(out.Rows, c.valuesRow(row))
		}
	case vt.TableStatement:
		out.Query = c.queries.query(rows)
	default:
		c.loc.unsupportedAt(out.Pos, "INSERT of "+strings.ToLower(nodeName(rows)), "VALUES and SELECT are supported")
	}
	return out
}

func (c *statementConverter) valuesRow(row vt.ValTuple) []Expr {
	out := make([]Expr, len(row))
	for i, e := range row {
		if _, ok := e.(*vt.Default); ok {
			c.loc.visit("default")
			continue
		}
		out[i] = c.exprs.expr(e)
	}
	return out
}
