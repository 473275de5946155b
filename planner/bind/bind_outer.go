package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// outerAggregate binds an aggregate that reads only columns of enclosing queries; it returns nil for any other.
// Such an aggregate belongs to the innermost query whose column it reads, and is a parameter of the subquery.
// Where that query allows no aggregate, as in its WHERE, it stays in the subquery, as in MySQL.
func (b *Binder) outerAggregate(c clause, call *sqlparse.Call) (expr.Expr, error) {
	if b.around == nil {
		return nil, nil
	}
	columns, subqueries := sqlparse.References(call)
	if slices.ContainsFunc(columns, c.resolves) {
		return nil, nil
	}
	owner := b.around
	for owner != nil && !slices.ContainsFunc(columns, owner.clause.resolves) {
		owner = owner.around
	}
	if owner == nil || owner.clause.aggs == nil || owner.clause.inside {
		return nil, nil
	}
	if subqueries {
		return nil, b.errorf(call.Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: %s over a subquery and columns of the outer query only", strings.ToUpper(call.Name)).
			WithHint("compute the argument in a query in FROM of the query that is to aggregate it")
	}

	e := b.around
	b.around = e.around
	v, err := b.expr(e.clause, call)
	b.around = e
	if err != nil {
		return nil, err
	}
	return b.parameter(e, v, expr.Format(v)), nil
}

// resolves reports whether a name means a column or an alias of the clause's own query.
func (c clause) resolves(name *sqlparse.Column) bool {
	if c.scope != nil && len(c.scope.find(name.Table, name.Name)) > 0 {
		return true
	}
	if c.aliases == nil || name.Table != "" {
		return false
	}
	_, ok := c.aliases(name.Name)
	return ok
}
