package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// rowsCall is a bound call of a function that returns rows.
type rowsCall struct {
	call tablefunc.Call
	args []expr.Expr

	// The columns that SQL sees. They are computed from the call's own columns, followed by its arguments from extra.
	values []expr.Expr
	names  []string
	extra  []expr.Expr // over the input, like args
}

// returnsRows reports whether a call in a select list returns rows.
func returnsRows(name string) bool {
	return name == "unnest" || name == "generate_series" || name == "string_to_table"
}

// bindRows binds a function that returns rows. UNNEST of several lists yields a call for each.
func (st *statement) bindRows(c clause, e *sqlparse.Call) ([]*rowsCall, error) {
	lists := []sqlparse.Expr{e}
	if e.Name == "unnest" && len(e.Args) > 0 {
		lists = e.Args
	}

	var out []*rowsCall
	for _, list := range lists {
		call, err := st.bindList(c, list)
		if err != nil {
			return nil, st.report.Locate(err, cmp.Or(list.Position(), e.Pos))
		}
		out = append(out, call)
	}
	return out, nil
}

// bindList binds a function whose result other engines have as an array or as rows.
func (st *statement) bindList(c clause, list sqlparse.Expr) (*rowsCall, error) {
	if e, ok := list.(*sqlparse.Call); ok && e.Over == nil && e.Filter == nil && e.OrderBy == nil && !e.Distinct {
		switch e.Name {
		case "generate_series", "range", "sequence", "generate_array", "generate_date_array",
			"generate_timestamp_array":
			return st.bindSeries(c, e)
		case "split", "string_split", "str_split", "string_to_array", "string_to_table":
			return st.bindSplit(c, e)
		}
	}
	return nil, st.report.Errorf(list.Position(), errs.Meaning, "unsupported-function", 1235,
		"not supported: UNNEST of anything but a series or a split text").
		WithHint("there are no arrays; write UNNEST(SPLIT(x, ';')), UNNEST(SEQUENCE(1, n)), or JSON_TABLE for JSON")
}

func (st *statement) checkArity(e *sqlparse.Call, least, most int, usage string) error {
	if len(e.Args) >= least && len(e.Args) <= most {
		return nil
	}
	name := strings.ToUpper(e.Name)
	return st.report.Errorf(e.Pos, errs.Meaning, "bad-arguments", 1582, "%s has the wrong number of arguments",
		name).WithHint("write %s(%s)", name, usage)
}

// bindSplit binds the functions that split a text.
func (st *statement) bindSplit(c clause, e *sqlparse.Call) (*rowsCall, error) {
	least, most := 2, 2
	postgres := strings.HasPrefix(e.Name, "string_to_")
	switch {
	case postgres:
		most = 3
	case e.Name == "split": // BigQuery's default is a comma
		least = 1
	}
	if err := st.checkArity(e, least, most, "text, delimiter"); err != nil {
		return nil, err
	}
	args, err := st.bindExprs(c, e.Args)
	if err != nil {
		return nil, err
	}

	var b exprBuilder
	if len(args) == 1 {
		args = append(args, literal.Text(","))
	}
	for i := range args {
		args[i] = b.cast(args[i], schema.TypeVarchar)
	}

	out := newRowsCall(tablefunc.Call{Kind: tablefunc.Split}, args[0], args[1])
	if postgres { // an empty text has no parts, and the meanings of an empty and a NULL delimiter are swapped
		empty := literal.Text("")
		out.args[0] = b.call("nullif", args[0], empty)
		out.args[1] = b.choose(b.call("is null", args[1]), empty, b.call("nullif", args[1], empty))
	}
	if len(args) == 3 { // the part that stands for NULL
		out.extra = args[2:]
		out.values[0] = b.call("nullif", out.values[0], &expr.Column{Index: 1, Name: "null", Typ: schema.TypeVarchar})
	}
	return out, b.err
}

// newRowsCall returns a call that shows its one column as it is.
func newRowsCall(call tablefunc.Call, args ...expr.Expr) *rowsCall {
	f := call.Fields()[0]
	return &rowsCall{call: call, args: args, values: []expr.Expr{&expr.Column{Name: f.Name, Typ: f.Type}}}
}

// rewriteInputs applies f to everything that the calls read from their input.
func rewriteInputs(calls []*rowsCall, f func(expr.Expr) (expr.Expr, error)) (err error) {
	for _, c := range calls {
		for _, list := range [][]expr.Expr{c.args, c.extra} {
			for i := range list {
				if list[i], err = f(list[i]); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// planRows runs calls side by side for each row of kept's input. The result has the columns of kept, the values of
// each call, and the row number.
func (st *statement) planRows(kept *logical.Project, calls []*rowsCall, outer bool) *logical.Project {
	in := &logical.Project{Input: kept.Input}
	g := &logical.Generate{Input: in, Outer: outer}
	for _, c := range calls {
		g.Calls = append(g.Calls, c.call)
		for _, e := range c.args {
			in.AddColumn(st.fold(e), "argument")
		}
	}
	in.Exprs, in.Names = append(in.Exprs, kept.Exprs...), append(in.Names, kept.Names...)
	for _, c := range calls {
		for _, e := range c.extra {
			in.AddColumn(e, "argument")
		}
	}

	all := logical.ColumnRefs(g)
	results, passed := all[1:g.Generated()], all[g.Generated():]
	out := &logical.Project{Input: g, Exprs: slices.Clone(passed[:len(kept.Exprs)]), Names: slices.Clone(kept.Names)}
	passed = passed[len(kept.Exprs):]
	for _, c := range calls {
		width := len(c.call.Fields())
		own := slices.Concat(results[:width], passed[:len(c.extra)])
		results, passed = results[width:], passed[len(c.extra):]
		for _, v := range c.values {
			out.AddColumn(replaceColumns(v, 0, own), c.call.String())
		}
	}
	out.AddColumn(all[0], "ordinality")
	return out
}

// replaceColumns replaces the columns of e that are numbered from first with the expressions of a list, where it
// has one.
func replaceColumns(e expr.Expr, first int, list []expr.Expr) expr.Expr {
	return logical.ReplaceExpr(e, func(x expr.Expr) (expr.Expr, bool) {
		if c, ok := x.(*expr.Column); ok && c.Index >= first && c.Index < first+len(list) {
			return list[c.Index-first], list[c.Index-first] != nil
		}
		return nil, false
	})
}

// exprBuilder builds expressions and keeps the first error.
type exprBuilder struct{ err error }

func (b *exprBuilder) check(e expr.Expr, err error) expr.Expr {
	if err != nil {
		b.err = cmp.Or(b.err, err)
		return &expr.Literal{Value: schema.NullValue(schema.Type{})}
	}
	return e
}

func (b *exprBuilder) call(name string, args ...expr.Expr) expr.Expr {
	return b.check(expr.NewCall(name, args...))
}

func (b *exprBuilder) cast(e expr.Expr, to schema.Type) expr.Expr {
	return b.check(expr.NewCast(e, to, false))
}

func (b *exprBuilder) choose(cond, then, otherwise expr.Expr) expr.Expr {
	return b.check(expr.NewCase([]expr.Expr{cond}, []expr.Expr{then}, otherwise))
}
