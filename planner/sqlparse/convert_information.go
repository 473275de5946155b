package sqlparse

import (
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

func (c *queryConverter) adaptInformationQuery(q *Select) {
	if c.loc.err != nil {
		return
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
