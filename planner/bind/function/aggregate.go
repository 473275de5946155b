package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// shorthand is an aggregate defined in terms of other aggregates. It inherits their support for merging, spilling,
// DISTINCT, FILTER and OVER.
type shorthand struct {
	name, args, doc string
	aliases         []string
	arity           int
	expand          func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr
}

func shorthands() []shorthand {
	return []shorthand{
		{
			name: "bool_and", args: "condition", arity: 1, aliases: []string{"every", "logical_and"},
			doc: "whether the condition is true in every row where it is not NULL",
			expand: func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr {
				return w.newAggregate("min", w.asBoolean(x[0]))
			},
		},
		{
			name: "bool_or", args: "condition", arity: 1, aliases: []string{"logical_or"},
			doc: "whether the condition is true in any row",
			expand: func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr {
				return w.newAggregate("max", w.asBoolean(x[0]))
			},
		},
		{
			name: "count_if", args: "condition", arity: 1, aliases: []string{"countif"},
			doc: "number of rows for which the condition is true",
			expand: func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr {
				return w.newAggregate("count", &sqlparse.Case{
					Pos:   w.Pos,
					Whens: x,
					Thens: []sqlparse.Expr{w.newLiteral("1", sqlparse.IntegerLiteral)},
				})
			},
		},
		{
			name: "geometric_mean", args: "x", arity: 1, aliases: []string{"geomean"},
			doc: "geometric mean of positive numbers; others are left out, with a warning",
			expand: func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr {
				dropped := w.newCall("<=", x[0], w.newLiteral("0", sqlparse.IntegerLiteral))
				code := w.newLiteral(expr.CodeNotPositive, sqlparse.StringLiteral)
				logarithm := w.newCall(expr.WarnIf, w.newCall("ln", x[0]), dropped, code)
				return w.newCall("exp", w.newAggregate("avg", logarithm))
			},
		},
		{
			name: "json_arrayagg", args: "x", arity: 1, aliases: []string{"array_agg"},
			doc: "the values, NULLs too, as a JSON array, ascending unless ORDER BY or another list sets the order",
			expand: func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr {
				return w.jsonList("[", w.newCall("to_json", x[0]), sqlparse.OrderItem{Expr: x[0], Implied: true}, "]")
			},
		},
		{
			name: "json_objectagg", args: "key, value", arity: 2,
			doc: "the pairs as a JSON object in the order of the keys",
			expand: func(w callRewriter, x []sqlparse.Expr) sqlparse.Expr {
				return w.jsonList("{", w.newCall("json_member", x...), sqlparse.OrderItem{Expr: x[0]}, "}")
			},
		},
		{
			name: "percentile_sign", args: "column, fraction", arity: 2, expand: callRewriter.percentileSign,
			doc: "how the true percentile compares with PERCENTILE_CONT if results are limits: =, <=, >=, or ?",
		},
	}
}

// ExpandAggregate rewrites a shorthand or another dialect's aggregate. It returns nil for any other call.
func (b *Binder) ExpandAggregate(e *sqlparse.Call) (sqlparse.Expr, error) {
	if call := dialectAggregate(e); call != nil {
		return call, nil
	}

	if e.Operator {
		return nil, nil
	}
	if hint := argumentsHint(e.Name, len(e.Args)); hint != "" {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "bad-arguments", 1582, "wrong number of arguments for %s",
			strings.ToUpper(e.Name)).WithHint("%s", hint)
	}
	for _, s := range shorthands() {
		if e.Name != s.name && !slices.Contains(s.aliases, e.Name) {
			continue
		}
		if len(e.Args) != s.arity || e.Star {
			return nil, b.report.Errorf(e.Pos, errs.Meaning, "bad-arguments", 1582, "wrong number of arguments for %s",
				strings.ToUpper(e.Name)).
				WithHint("write %s(%s)", strings.ToUpper(e.Name), s.args)
		}
		return s.expand(callRewriter{e}, e.Args), nil
	}
	return nil, nil
}

// IsAggregate reports whether a call is an aggregate or expands to one.
func IsAggregate(e *sqlparse.Call) bool {
	if e.Operator {
		return false
	}
	if _, ok := aggregate.Lookup(e.Name); ok || dialectAggregate(e) != nil {
		return true
	}
	for _, s := range shorthands() {
		if e.Name == s.name || slices.Contains(s.aliases, e.Name) {
			return true
		}
	}
	return false
}

// AggregateType returns an aggregate's result type. AVG and aggregates of quotients are Unrounded: they have more
// digits than they display.
func (b *Binder) AggregateType(spec aggregate.Spec) schema.Type {
	t := spec.Result
	if t.Kind != schema.Decimal {
		return t
	}
	if arg := spec.Args[0]; spec.Name == "avg" && b.divIncrement != DefaultDivIncrement {
		return expr.QuotientType(int(t.Precision-arg.Scale), int(arg.Scale)+b.divIncrement)
	}
	if arg := spec.Args[0]; spec.Name == "avg" && arg.Kind == schema.Decimal {
		t.Scale = uint8(expr.MeanScale(int(arg.Precision-arg.Scale), int(arg.Scale)))
	}
	t.Unrounded = spec.Name == "avg" || spec.Args[0].Unrounded
	return t
}
