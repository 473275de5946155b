package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// windowBinder binds the function and arguments of a window call. overBinder binds its OVER clause later.
type windowBinder struct {
	*statement
	aggregates *aggregateBinder
}

// bindWindowCall binds a function with OVER.
func (b *windowBinder) bindWindowCall(c clause, e *sqlparse.Call) (expr.Expr, error) {
	name := strings.ToUpper(e.Name)
	if c.windows == nil || c.inAggregate {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "misplaced-window", 3593,
			"the window function %s cannot be used %s", name, describeClause(c)).
			WithHint(
				"window functions are allowed in SELECT and ORDER BY; to filter by one, select it in a query in FROM")
	}

	inner := c
	inner.windows, inner.name = nil, "the arguments of a window function"
	if d, ok := window.Lookup(e.Name); ok {
		return b.bindWindowFunction(inner, c.windows, e, d)
	}

	def, ok := aggregate.Lookup(e.Name)
	if !ok {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "unknown-function", 1305, "%s is not a window function", name)
	}
	return b.bindWindowAggregate(inner, c.windows, e, def)
}

func (b *windowBinder) bindWindowAggregate(
	c clause, list *windowList, e *sqlparse.Call, def aggregate.Definition,
) (expr.Expr, error) {
	spec, values, err := b.aggregates.aggregateSpec(c, e, def)
	if err != nil {
		return nil, err
	}
	call := &windowCall{call: e, args: values, agg: &spec, name: logical.FormatCall(spec, values)}
	return b.aggregates.result(e, spec, values, list.addWindow(call, spec.Result))
}

// bindWindowFunction binds a window function that is not an aggregate. Its arguments are values, then a constant
// integer, then the default of LAG and LEAD.
func (b *windowBinder) bindWindowFunction(
	c clause, list *windowList, e *sqlparse.Call, d window.Definition,
) (expr.Expr, error) {
	call := &windowCall{call: e, number: 1}
	bound, err := b.bindExprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	if d.Number && len(bound) > d.Values {
		if call.number, err = b.windowNumber(e, b.fold(bound[d.Values]), e.Args[d.Values]); err != nil {
			return nil, err
		}
	}

	call.args = append(call.args, bound[:min(d.Values, len(bound))]...)
	if len(bound) == 3 {
		call.args = append(call.args, bound[2])
	}

	t := schema.TypeInt64
	if len(call.args) > 0 {
		if call.args, t, err = expr.Unify(call.args); err != nil {
			return nil, b.report.Locate(err, e.Pos)
		}
	}
	if t.Kind == schema.Null {
		t = schema.TypeVarchar
	}

	for i := range call.args {
		call.args[i] = b.fold(withConcreteType(call.args[i]))
	}

	if call.spec, err = window.Resolve(d.Name, t, call.number, window.DefaultFrame()); err != nil {
		return nil, b.report.Locate(err, e.Pos)
	}

	call.name = strings.ToUpper(d.Name) + "(" + logical.FormatExprs(call.args) + ")"
	if call.spec.FromLast = e.FromLast; e.FromLast {
		call.name += " FROM LAST"
	}
	if call.spec.IgnoreNulls = e.IgnoreNulls; e.IgnoreNulls {
		call.name += " IGNORE NULLS"
	}
	return b.inherit(list.addWindow(call, call.spec.Result), b.totals.collations.of(call.args...)), nil
}

// windowNumber returns the constant integer argument of LAG, LEAD, NTILE and NTH_VALUE.
func (b *windowBinder) windowNumber(e *sqlparse.Call, x expr.Expr, at sqlparse.Expr) (int64, error) {
	l, ok := x.(*expr.Literal)
	if !ok || l.Value.Null || !l.Value.Type.IsInteger() || l.Value.I < 0 {
		return 0, b.report.Errorf(at.Position(), errs.Meaning, "bad-arguments", 1210,
			"%s needs a non-negative integer here", strings.ToUpper(e.Name))
	}
	return l.Value.I, nil
}
