package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// isAggregate reports whether a call names an aggregate, or a shorthand that stands for aggregates.
func isAggregate(e *sqlparse.Call) bool {
	if e.Operator {
		return false
	}
	if _, ok := aggregate.Lookup(e.Name); ok || foreignAggregate(e) != nil {
		return true
	}
	for _, s := range function.Shorthands() {
		if e.Name == s.Name || hasName(s.Aliases, e.Name) {
			return true
		}
	}
	return false
}

// modifiedCall makes sure that DISTINCT, ORDER BY and FILTER of a call are never dropped where they could change the
// result. It returns nil for a call that can be bound as it is.
func (b *Binder) modifiedCall(c clause, e *sqlparse.Call) (expr.Expr, error) {
	if !e.Distinct && e.Filter == nil && len(e.OrderBy) == 0 {
		return nil, nil
	}
	refuse := func(what, hint string) (expr.Expr, error) {
		return nil, b.errorf(e.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: %s in %s", what,
			strings.ToUpper(e.Name)).WithHint("%s", hint)
	}
	if !isAggregate(e) {
		switch {
		case !hasName(function.FunctionNames(), e.Name):
			return nil, nil // reported as an unknown function
		case e.Over != nil:
			return refuse("DISTINCT, ORDER BY or FILTER", "write ORDER BY within OVER (...), and filter with WHERE")
		}
		return refuse("DISTINCT, ORDER BY or FILTER",
			"they belong to an aggregate: ROUND(AVG(DISTINCT x) FILTER (WHERE ...), 1)")
	}
	lists := []string{"group_concat", "string_agg", "listagg", "array_agg", "json_arrayagg", "json_objectagg"}
	if e.Limit != nil && !hasName(lists, e.Name) {
		return refuse("LIMIT", "aggregate over a query in FROM that has the LIMIT, or LIMIT n BY for each group")
	}
	if len(e.OrderBy) == 0 || len(e.Args) == 0 {
		return nil, nil
	}

	const firstRow = "write QUALIFY ROW_NUMBER() OVER (PARTITION BY ... ORDER BY ...) = 1 for the first row of a group"
	switch def, _ := aggregate.Lookup(e.Name); def.Name {
	case "any_value":
		if len(e.OrderBy) > 1 || len(e.Args) > 1 {
			return refuse("ORDER BY with several keys", firstRow)
		}
		return b.expr(c, firstByOrder(e))
	case "mode":
		if !ascendsByArgument(e) {
			return refuse("this ORDER BY", "without it the smallest of the most frequent values is taken; "+
				"for another one write GROUP BY x ORDER BY COUNT(*) DESC, ... LIMIT 1")
		}
	case "arg_min", "arg_max":
		if !ascendsByArgument(e) {
			return refuse("this ORDER BY", firstRow)
		}
	case "percentile_cont", "percentile_disc":
		if e.OrderBy[0].Desc {
			return refuse("ORDER BY ... DESC", "leave it out and take 1 minus the fraction")
		}
	}
	return nil, nil
}

// ascendsByArgument reports whether a call is ordered by its first argument, which is how ties are broken anyway.
func ascendsByArgument(e *sqlparse.Call) bool {
	x, ok := e.Args[0].(*sqlparse.Column)
	key, too := e.OrderBy[0].Expr.(*sqlparse.Column)
	return ok && too && !e.OrderBy[0].Desc && equalFold(x.Table, key.Table) && equalFold(x.Name, key.Name)
}

// firstByOrder rewrites ANY_VALUE(x ORDER BY key) to ARG_MIN or ARG_MAX. Those skip rows whose key is NULL, so a second
// aggregate covers them.
func firstByOrder(e *sqlparse.Call) sqlparse.Expr {
	o := e.OrderBy[0]
	keyed := &sqlparse.Call{Pos: e.Pos, Name: "arg_min", Filter: e.Filter, Over: e.Over}
	if keyed.Args = []sqlparse.Expr{e.Args[0], o.Expr}; o.Desc {
		keyed.Name = "arg_max"
	}
	unkeyed := &sqlparse.Call{Pos: e.Pos, Name: "any_value", Args: e.Args, Over: e.Over}
	unkeyed.Filter = conjunction(e.Filter, operatorCall("is null", o.Expr))

	args := []sqlparse.Expr{keyed, unkeyed}
	if o.Nulls == sqlparse.NullsFirst || o.Nulls == sqlparse.NullsDefault && !o.Desc {
		args = []sqlparse.Expr{unkeyed, keyed}
	}
	return &sqlparse.Call{Pos: e.Pos, Name: "coalesce", Args: args}
}

// concatLimit returns LIMIT and OFFSET of GROUP_CONCAT as the parameters that precede its separator.
func (b *Binder) concatLimit(call *sqlparse.Call) ([]schema.Value, error) {
	count, offset, err := b.limit(call.Limit)
	return []schema.Value{schema.IntValue(schema.TypeInt64, count), schema.IntValue(schema.TypeInt64, offset)}, err
}

func operatorCall(name string, args ...sqlparse.Expr) sqlparse.Expr {
	return &sqlparse.Call{Pos: args[0].Position(), Name: name, Args: args, Operator: true}
}

// conjunction is a AND b; a may be nil.
func conjunction(a, b sqlparse.Expr) sqlparse.Expr {
	if a == nil {
		return b
	}
	return &sqlparse.Logic{Pos: a.Position(), Operands: []sqlparse.Expr{a, b}}
}
