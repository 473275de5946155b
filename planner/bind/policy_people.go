package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// FilterWithoutPeople returns the RowFilter as if no opt-out or cohort hid anybody. Those choose among a hospital's
// patients, and are not meant to hide whether it has delivered.
func (a Access) FilterWithoutPeople(t *schema.Table) expr.Expr {
	if a.RowFilter == nil {
		return nil
	}
	return logical.ReplaceExpr(a.RowFilter, func(e expr.Expr) (expr.Expr, bool) {
		if logic, ok := e.(*expr.Logic); ok && logic.Op != expr.Not {
			return nil, false
		}
		if slices.ContainsFunc(expr.Columns(e), func(column int) bool { return a.choosesPeople(t, column) }) {
			return literal.Bool(true), true
		}
		return e, true
	})
}

// choosesPeople reports whether a column of the RowFilter is the subject, or the test of a list that may hold people.
func (a Access) choosesPeople(t *schema.Table, column int) bool {
	list := column - len(t.Columns) - len(schema.VirtualColumns())
	if list < 0 {
		return column < len(t.Columns) && t.Identifies(t.Columns[column].ID)
	}

	condition, _, _ := sqlparse.ParseCondition(a.Conditions.joined[list]) // it has been bound
	operands, readsList := sqlparse.References(condition)
	mayIdentify := func(c *sqlparse.Column) bool {
		at := t.Column(c.Name)
		return at >= 0 && (!t.ShowsSubject() || t.Identifies(t.Columns[at].ID))
	}
	return readsList && (len(operands) == 0 || slices.ContainsFunc(operands, mayIdentify))
}
