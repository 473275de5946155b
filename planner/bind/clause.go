package bind

import (
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

// clause is the context of an expression: the names in scope and the constructs that are allowed.
type clause struct {
	name         string // for messages
	scope        *scope
	aliases      func(name string) (expr.Expr, bool) // select-list aliases; may be nil
	aliasFirst   bool                                // aliases take precedence over columns
	preferColumn func(column expr.Expr) bool         // columns exempt from aliasFirst
	aggs         *aggregateList                      // nil forbids aggregates
	windows      *windowList                         // nil forbids window functions
	rows         *rowsList                           // nil forbids functions that return rows
	aliasLast    bool                                // aliases give way even to the columns of outer queries
	arguments    map[string]expr.Expr                // in a stored function: the only names, in lower case
	inAggregate  bool
	subs         *decorrelate.Subqueries // nil forbids subqueries
}

// resolves reports whether a name refers to a column or alias of the clause's own query.
func (c clause) resolves(name *sqlparse.Column) bool {
	if c.scope != nil && len(c.scope.lookup(name.Table, name.Name)) > 0 {
		return true
	}
	if c.aliases == nil || c.aliasLast || name.Table != "" {
		return false
	}
	_, ok := c.aliases(name.Name)
	return ok
}

func describeClause(c clause) string {
	if c.inAggregate {
		return "inside another aggregate"
	}
	return "in " + c.name
}
