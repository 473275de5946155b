package sqlparse

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// Drivers query information_schema in ways that rely on MySQL's leniency, and their users cannot change those queries.
// This file adapts them. It never applies to a SELECT whose FROM has any other table.

// onlyInformation reports whether all the tables of a FROM clause are in information_schema.
func onlyInformation(from ...vt.TableExpr) bool {
	for _, t := range from {
		ok := false
		switch t := t.(type) {
		case *vt.AliasedTableExpr:
			name, _ := t.Expr.(vt.TableName)
			ok = strings.EqualFold(name.Qualifier.String(), "information_schema")
		case *vt.JoinTableExpr:
			ok = onlyInformation(t.LeftExpr, t.RightExpr)
		case *vt.ParenTableExpr:
			ok = onlyInformation(t.Exprs...)
		}
		if !ok {
			return false
		}
	}
	return len(from) > 0
}

// dropBinaryCasts removes the BINARY with which drivers compare and sort names. Text is compared by bytes anyway.
func dropBinaryCasts(n *vt.Select) {
	vt.Rewrite(n, func(c *vt.Cursor) bool {
		_, nested := c.Node().(*vt.Subquery)
		_, with := c.Node().(*vt.With)
		return !nested && !with
	}, func(c *vt.Cursor) bool {
		cast, ok := c.Node().(*vt.ConvertExpr)
		if ok && strings.EqualFold(cast.Type.Type, "binary") && cast.Type.Length == nil {
			c.Replace(cast.Expr)
		}
		return true
	})
}

func (c *queryConverter) adaptInformationQuery(q *Select) {
	if c.loc.err != nil {
		return
	}

	q.Where = Rewrite(q.Where, matchKeywordCase)
	for i := range q.Items {
		q.Items[i].Expr = Rewrite(q.Items[i].Expr, matchKeywordCase)
	}
	if !inlineAssignments(q) {
		c.loc.refuseAssignment(q.Pos)
	}

	// Dump tools select a column of FILES that they do not group by. The table is empty, so any grouping will do.
	if t, ok := q.From[0].(*TableName); ok && strings.EqualFold(t.Name, "files") && len(q.GroupBy) > 0 {
		for _, item := range q.Items {
			if column, ok := item.Expr.(*Column); ok {
				q.GroupBy = append(q.GroupBy, column)
			}
		}
	}
}

// matchKeywordCase turns IS_NULLABLE = 'yes' into IS_NULLABLE = 'YES'. MySQL ignores case in such columns.
func matchKeywordCase(e Expr) Expr {
	switch x := e.(type) {
	case *Call:
		if len(x.Args) >= 2 && slices.Contains([]string{"=", "<>", "<=>", "like"}, x.Name) {
			matchCase(x.Args[0], x.Args[1:2])
			matchCase(x.Args[1], x.Args[:1])
		}
	case *In:
		matchCase(x.Operand, x.List)
	case *Case:
		matchCase(x.Operand, x.Whens)
	}
	return e
}

func matchCase(operand Expr, values []Expr) {
	column, ok := operand.(*Column)
	if !ok {
		return
	}

	var convert func(string) string
	switch strings.ToLower(column.Name) {
	case "is_nullable", "table_type", "extra", "privilege_type", "is_updatable", "is_grantable", "word":
		convert = strings.ToUpper
	case "data_type", "column_type", "table_schema", "schema_name", "character_set_name", "collation_name":
		convert = strings.ToLower
	default:
		return
	}

	for i, v := range values {
		if l, ok := v.(*Literal); ok && l.Kind == StringLiteral && !l.Quoted {
			values[i] = &Literal{Pos: l.Pos, Kind: StringLiteral, Text: convert(l.Text)}
		}
	}
}
