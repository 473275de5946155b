package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// Delete is DELETE FROM table WHERE condition.
type Delete struct {
	Pos   // of the table
	Table string
	Alias string
	Where Expr // nil: every row
}

// Update is UPDATE table SET column = value, ... WHERE condition.
type Update struct {
	Pos   // of the table
	Table string
	Alias string
	Set   []Assignment
	Where Expr // nil: every row
}

// Assignment is one element of SET; a nil Value is DEFAULT.
type Assignment struct {
	Name
	Value Expr
}

func (*Delete) statement() {}
func (*Update) statement() {}

// singleTable returns the single table that a statement changes.
func (c *converter) singleTable(list []vt.TableExpr, what string) (name, alias string, p Pos) {
	if len(list) == 1 {
		if t, ok := list[0].(*vt.AliasedTableExpr); ok {
			if n, ok := t.Expr.(vt.TableName); ok {
				p = c.target(n.Qualifier.String(), n.Name.String())
				return n.Name.String(), c.visitAlias(t.As.String()), p
			}
		}
	}
	c.unsupportedAt(c.tokens[0].pos(), what+" of several tables at once", "name one table, and use a subquery in WHERE to refer to the others")
	return "", "", p
}

// checkModifiers refuses MySQL's extensions to DELETE and UPDATE.
func (c *converter) checkModifiers(p Pos, with *vt.With, ignore bool, order vt.OrderBy, limit *vt.Limit) {
	switch {
	case with != nil:
		c.unsupportedAt(c.tokens[0].pos(), "WITH before a statement that changes rows", "put the query into WHERE")
	case ignore:
		c.unsupportedAt(p, "IGNORE", "a value that does not fit fails the statement")
	case len(order) > 0 || limit != nil:
		c.unsupportedAt(p, "ORDER BY and LIMIT in a statement that changes rows", "select the rows with WHERE")
	}
}

func (c *converter) deleteRows(n *vt.Delete) Statement {
	out := &Delete{}
	if len(n.Targets) > 0 {
		c.unsupportedAt(c.tokens[0].pos(), "DELETE of several tables at once", "name one table, and use a subquery in WHERE to refer to the others")
		return out
	}
	out.Table, out.Alias, out.Pos = c.singleTable(n.TableExprs, "DELETE")
	c.checkModifiers(out.Pos, n.With, bool(n.Ignore), n.OrderBy, n.Limit)
	if len(n.Partitions) > 0 {
		c.unsupportedAt(out.Pos, "PARTITION (...)", "filter on the partition's column instead")
	}
	if n.Where != nil {
		out.Where = c.expr(n.Where.Expr)
	}
	return out
}

func (c *converter) update(n *vt.Update) Statement {
	out := &Update{}
	out.Table, out.Alias, out.Pos = c.singleTable(n.TableExprs, "UPDATE")
	c.checkModifiers(out.Pos, n.With, bool(n.Ignore), n.OrderBy, n.Limit)
	for _, u := range n.Exprs {
		name := u.Name.Name.String()
		if q := u.Name.Qualifier.Name.String(); q != "" {
			c.visit(q)
		}
		a := Assignment{Name: Name{c.visit(name), name}}
		if _, ok := u.Expr.(*vt.Default); ok {
			c.visit("default")
		} else {
			a.Value = c.expr(u.Expr)
		}
		out.Set = append(out.Set, a)
	}
	if n.Where != nil {
		out.Where = c.expr(n.Where.Expr)
	}
	return out
}
