package logical

import (
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// shorthand is an aggregate that others make up: the binder puts what it stands for in its place, so that it merges, spills and
// takes DISTINCT, FILTER and OVER as those do.
type shorthand struct {
	name, args, doc string
	aliases         []string
	values          int // arguments it takes
	write           func(w writer, x []sqlparse.Expr) sqlparse.Expr
}

func shorthands() []shorthand {
	return []shorthand{
		{"bool_and", "condition", "whether the condition is true in every row where it is not NULL", []string{"every", "logical_and"}, 1, func(w writer, x []sqlparse.Expr) sqlparse.Expr { return w.aggregate("min", w.truth(x[0])) }},
		{"bool_or", "condition", "whether the condition is true in any row", []string{"logical_or"}, 1, func(w writer, x []sqlparse.Expr) sqlparse.Expr { return w.aggregate("max", w.truth(x[0])) }},
		{"count_if", "condition", "number of rows for which the condition is true", []string{"countif"}, 1, func(w writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.aggregate("count", &sqlparse.Case{Pos: w.Pos, Whens: x, Thens: []sqlparse.Expr{w.literal("1", sqlparse.IntegerLiteral)}})
		}},
		{"geometric_mean", "x", "geometric mean of positive numbers", []string{"geomean"}, 1, func(w writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.call("exp", w.aggregate("avg", w.call("ln", x[0])))
		}},
		{"json_arrayagg", "x", "the values, NULLs too, as a JSON array, ascending unless ORDER BY says otherwise", []string{"array_agg"}, 1, func(w writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.json("[", w.call("to_json", x[0]), x[0], "]")
		}},
		{"json_objectagg", "key, value", "the pairs as a JSON object in the order of the keys", nil, 2, func(w writer, x []sqlparse.Expr) sqlparse.Expr {
			return w.json("{", w.call("json_member", x...), x[0], "}")
		}},
	}
}

// written gives what a call of a shorthand stands for, and the call itself when it is none.
func (b *Binder) written(e *sqlparse.Call) (sqlparse.Expr, error) {
	if call := foreignAggregate(e); call != nil {
		return call, nil
	}
	for _, s := range shorthands() {
		if e.Operator || e.Name != s.name && !hasName(s.aliases, e.Name) {
			continue
		}
		if len(e.Args) != s.values || e.Star {
			return nil, b.errorf(e.Pos, errs.Meaning, "bad-arguments", 1582, "%s takes another number of arguments", strings.ToUpper(e.Name)).
				WithHint("write %s(%s)", strings.ToUpper(e.Name), s.args)
		}
		return s.write(writer{e}, e.Args), nil
	}
	return e, nil
}

func hasName(names []string, name string) bool {
	for _, n := range names {
		if n == name {
			return true
		}
	}
	return false
}

// writer writes expressions that stand where a call stood.
type writer struct{ *sqlparse.Call }

func (w writer) literal(text string, kind sqlparse.LiteralKind) sqlparse.Expr {
	return &sqlparse.Literal{Pos: w.Pos, Kind: kind, Text: text}
}

func (w writer) call(name string, args ...sqlparse.Expr) sqlparse.Expr {
	return &sqlparse.Call{Pos: w.Pos, Name: name, Args: args}
}

// aggregate writes an aggregate with all the clauses of the call.
func (w writer) aggregate(name string, args ...sqlparse.Expr) *sqlparse.Call {
	out := *w.Call
	out.Name, out.Args = name, args
	return &out
}

// truth makes a condition of any value, NULL of NULL.
func (w writer) truth(x sqlparse.Expr) sqlparse.Expr {
	p := x.Position()
	return &sqlparse.Not{Pos: p, Operand: &sqlparse.Not{Pos: p, Operand: x}}
}

// json joins texts between two brackets.
func (w writer) json(open string, text, by sqlparse.Expr, end string) sqlparse.Expr {
	list, comma := w.aggregate("group_concat", text), ", "
	if list.Separator = &comma; len(list.OrderBy) == 0 {
		list.OrderBy = []sqlparse.OrderItem{{Expr: by}}
	}
	joined := w.call("concat", w.literal(open, sqlparse.StringLiteral), list, w.literal(end, sqlparse.StringLiteral))
	return &sqlparse.Cast{Pos: w.Pos, Operand: joined, Type: "JSON"}
}

// separated takes the separator of STRING_AGG(x, ', ') and LISTAGG(x, ', ') out of the arguments.
func (b *Binder) separated(c clause, call *sqlparse.Call) (*sqlparse.Call, error) {
	if len(call.Args) != 2 || call.Separator != nil || call.Name != "string_agg" && call.Name != "listagg" {
		return call, nil
	}
	e, err := b.expr(c, call.Args[1])
	if err != nil {
		return nil, err
	}
	l, ok := b.fold(e).(*expr.Literal)
	if !ok || l.Value.Null || l.Value.Type.Kind != schema.Varchar {
		return nil, b.errorf(call.Args[1].Position(), errs.Meaning, "bad-aggregate", 1210, "%s needs a constant text as its separator", strings.ToUpper(call.Name))
	}
	out := *call
	out.Args, out.Separator = call.Args[:1], &l.Value.S
	return &out, nil
}
