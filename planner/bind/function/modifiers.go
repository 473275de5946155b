package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// CheckModifiers ensures that a call's DISTINCT, ORDER BY and FILTER are never ignored where they could change the
// result. It returns an error, an expression to bind instead, or nil if the call can be bound unchanged.
func (b *Binder) CheckModifiers(e *sqlparse.Call) (sqlparse.Expr, error) {
	if out := splitListKey(e); out != nil {
		return out, nil
	}
	if out := expandPercentile(e); out != nil {
		return out, nil
	}
	if !e.Distinct && e.Filter == nil && len(e.OrderBy) == 0 {
		return nil, nil
	}
	refuse := func(what, hint string) (sqlparse.Expr, error) {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: %s in %s", what,
			strings.ToUpper(e.Name)).WithHint("%s", hint)
	}
	if !IsAggregate(e) {
		switch {
		case !slices.Contains(functionNames(), e.Name):
			return nil, nil // reported as an unknown function
		case e.Over != nil:
			return refuse("DISTINCT, ORDER BY or FILTER", "write ORDER BY within OVER (...), and filter with WHERE")
		}
		return refuse("DISTINCT, ORDER BY or FILTER",
			"they belong to an aggregate: ROUND(AVG(DISTINCT x) FILTER (WHERE ...), 1)")
	}
	lists := []string{"group_concat", "string_agg", "listagg", "array_agg", "json_arrayagg", "json_objectagg"}
	if e.Limit != nil && !slices.Contains(lists, e.Name) {
		return refuse("LIMIT", "aggregate over a query in FROM that has the LIMIT, or LIMIT n BY for each group")
	}
	if len(e.OrderBy) == 0 || len(e.Args) == 0 {
		return nil, nil
	}

	switch def, _ := aggregate.Lookup(e.Name); def.Name {
	case "any_value":
		if len(e.Args) == 1 {
			return firstByOrder(e), nil
		}
	case "mode":
		if !ascendsByArgument(e) {
			return refuse("this ORDER BY", "without it the smallest of the most frequent values is taken; "+
				"for another one write GROUP BY x ORDER BY COUNT(*) DESC, ... LIMIT 1")
		}
	}
	return nil, nil
}

// ascendsByArgument reports whether a call is ordered by its first argument, which is how ties are broken anyway.
func ascendsByArgument(e *sqlparse.Call) bool {
	x, ok := e.Args[0].(*sqlparse.Column)
	key, keyIsColumn := e.OrderBy[0].Expr.(*sqlparse.Column)
	return ok && keyIsColumn && !e.OrderBy[0].Desc && strings.EqualFold(x.Table, key.Table) &&
		strings.EqualFold(x.Name, key.Name)
}

// splitListKey rewrites ARG_MAX(x, (a, b)) to ARG_MAX(x, a ORDER BY b DESC). It returns nil for other calls.
func splitListKey(e *sqlparse.Call) sqlparse.Expr {
	if len(e.Args) != 2 || e.Operator {
		return nil
	}
	list, ok := e.Args[1].(*sqlparse.Tuple)
	if !ok || len(list.Items) == 0 {
		return nil
	}
	def, _ := aggregate.Lookup(e.Name)
	if def.Name != "arg_min" && def.Name != "arg_max" {
		return nil
	}

	out := *e
	out.Args, out.OrderBy = []sqlparse.Expr{e.Args[0], list.Items[0]}, nil
	for _, key := range list.Items[1:] {
		out.OrderBy = append(out.OrderBy, sqlparse.OrderItem{Expr: key, Desc: def.Name == "arg_max"})
	}
	out.OrderBy = append(out.OrderBy, e.OrderBy...)
	return &out
}

// firstByOrder rewrites ANY_VALUE(x ORDER BY key, ...) to ARG_MIN or ARG_MAX. Those skip rows whose first key is NULL,
// so a second aggregate covers them.
func firstByOrder(e *sqlparse.Call) sqlparse.Expr {
	o := e.OrderBy[0]
	keyed := &sqlparse.Call{Pos: e.Pos, Name: "arg_min", Filter: e.Filter, Over: e.Over, OrderBy: e.OrderBy[1:]}
	if keyed.Args = []sqlparse.Expr{e.Args[0], o.Expr}; o.Desc {
		keyed.Name = "arg_max"
	}
	unkeyed := &sqlparse.Call{Pos: e.Pos, Name: "any_value", Args: e.Args, Over: e.Over, OrderBy: e.OrderBy[1:]}
	unkeyed.Filter = Conjunction(e.Filter, OperatorCall("is null", o.Expr))

	args := []sqlparse.Expr{keyed, unkeyed}
	if o.Nulls == sqlparse.NullsFirst || o.Nulls == sqlparse.NullsDefault && !o.Desc {
		args = []sqlparse.Expr{unkeyed, keyed}
	}
	return &sqlparse.Call{Pos: e.Pos, Name: "coalesce", Args: args}
}
