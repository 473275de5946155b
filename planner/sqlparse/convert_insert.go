package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Name is an identifier with its position.
type Name struct {
	Pos
	Name string
}

// Insert is INSERT INTO table (columns) with either Rows or Query.
type Insert struct {
	Pos     // of the table
	Table   string
	Columns []Name   // nil for all columns
	Rows    [][]Expr // VALUES; a nil expression is DEFAULT
	Query   Query
}

func (*Insert) statement() {}

func (c *converter) insert(n *vt.Insert) Statement {
	out := &Insert{}
	if name, ok := n.Table.Expr.(vt.TableName); ok {
		out.Table = name.Name.String()
		out.Pos = c.target(name.Qualifier.String(), out.Table)
	}
	switch {
	case n.Action == vt.ReplaceAct:
		c.unsupportedAt(c.tokens[0].pos(), "REPLACE", "tables have no keys by which a row could be replaced; use UPDATE, or INSERT")
	case bool(n.Ignore):
		c.unsupportedAt(out.Pos, "INSERT IGNORE", "a row that does not fit fails the statement; TRY_CAST returns NULL for values that cannot be converted")
	case len(n.Partitions) > 0:
		c.unsupportedAt(out.Pos, "PARTITION (...)", "rows are assigned to partitions automatically")
	case len(n.OnDup) > 0:
		c.unsupportedAt(out.Pos, "ON DUPLICATE KEY UPDATE", "tables have no keys")
	}
	for _, col := range n.Columns {
		out.Columns = append(out.Columns, Name{c.visit(col.String()), col.String()})
	}
	switch rows := n.Rows.(type) {
	case vt.Values:
		for _, row := range rows {
			out.Rows = append(out.Rows, c.valuesRow(row))
		}
	case vt.TableStatement:
		out.Query = c.query(rows)
	default:
		c.unsupportedAt(out.Pos, "INSERT of "+strings.ToLower(nodeName(rows)), "VALUES and SELECT are supported")
	}
	return out
}

func (c *converter) valuesRow(row vt.ValTuple) []Expr {
	out := make([]Expr, len(row))
	for i, e := range row {
		if _, ok := e.(*vt.Default); ok {
			c.visit("default")
			continue
		}
		out[i] = c.expr(e)
	}
	return out
}
