package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// boundFunction is a table function whose arguments are bound over the tables to its left.
type boundFunction struct {
	*sqlparse.TableFunction
	calls   []*rowsCall
	subs    decorrelate.Subqueries
	columns *scope
	sources []int // for each of the columns, which of the calls' values it is; the row number follows those
}

func oneRow() logical.Node { return &logical.Values{Rows: [][]schema.Value{{}}} }

func (b *joinBinder) bindFunction(t *sqlparse.TableFunction, left *scope) (f *boundFunction, err error) {
	f = &boundFunction{TableFunction: t}
	c := clause{name: "the arguments of a table function", scope: left, subs: &f.subs}
	call := *t.Call
	if call.Name == "string_split" && len(call.Args) == 3 { // SQL Server's enable_ordinal
		if l, ok := call.Args[2].(*sqlparse.Literal); ok && (l.Text == "0" || l.Text == "1") {
			numbered := *t
			numbered.Ordinality = t.Ordinality || l.Text == "1"
			f.TableFunction, call.Args = &numbered, call.Args[:2]
		}
	}

	if t.JSON != nil {
		f.calls, err = b.bindJSONTable(c, t)
	} else {
		f.calls, err = b.bindRows(c, &call)
	}
	if err != nil {
		return nil, err
	}
	return f, b.nameColumns(f)
}

// nameColumns builds the scope of a table function. The engines name its one column differently, so it answers to
// several names unless the statement lists one.
func (b *joinBinder) nameColumns(f *boundFunction) error {
	var names []string
	var types []schema.Type
	for _, c := range f.calls {
		types = append(types, logical.ExprTypes(c.values)...)
		names = append(names, c.names...)
	}

	name, number := f.Call.Name, "ordinality"
	var synonyms []string
	switch {
	case f.JSON != nil:
	case len(f.calls) > 1:
		names = slices.Repeat([]string{name}, len(f.calls))
	case name == "string_split":
		names, synonyms, number = []string{"value"}, []string{cmp.Or(f.Alias, name)}, "ordinal"
	case f.Alias != "": // Postgres uses the alias, DuckDB the function's name
		names, synonyms = []string{f.Alias}, []string{name}
	default:
		names = []string{name}
	}
	if f.Ordinality {
		names, types = append(names, number), append(types, schema.TypeInt64)
	}
	if len(f.Columns) > len(names) {
		return b.report.Errorf(f.Pos, errs.Meaning, "column-count", 1353, "%q names %s but %s returns %d", f.Alias,
			plural.Count(len(f.Columns), "column"), strings.ToUpper(name), len(names))
	}
	copy(names, f.Columns)

	table := cmp.Or(f.Alias, name)
	f.columns, f.sources = &scope{}, logical.Ordinals(0, len(names))
	for i := range names {
		f.columns.addColumn(table, names[i], types[i], false)
	}
	if len(f.Columns) > 0 {
		return nil
	}

	if name == "generate_series" {
		synonyms = append(synonyms, "value") // SQL Server's
	}
	for _, synonym := range synonyms {
		f.columns.addColumn(table, synonym, types[0], true)
		added := &f.columns.cols[len(f.sources)]
		added.synonym = true
		// So common a name must not capture an alias or a column of an outer query.
		added.qualified = synonym == "value" && (f.Alias != "" || b.names.outer != nil)
		f.sources = append(f.sources, 0)
	}
	return nil
}

// isLateral reports whether the arguments may read the tables to the left.
func (f *boundFunction) isLateral() bool {
	readsLeft := func(e expr.Expr) bool {
		return slices.ContainsFunc(expr.Columns(e), func(c int) bool { return c < decorrelate.SubqueryBase })
	}
	return slices.ContainsFunc(f.calls, func(c *rowsCall) bool {
		return slices.ContainsFunc(c.args, readsLeft) || slices.ContainsFunc(c.extra, readsLeft)
	}) || slices.ContainsFunc(f.subs.List, func(q *decorrelate.Subquery) bool {
		return slices.ContainsFunc(q.Operands, readsLeft) ||
			slices.ContainsFunc(q.Params, func(p decorrelate.Param) bool { return readsLeft(p.Value) })
	})
}

// joinArguments joins the subqueries in the arguments of f to its input.
func (b *joinBinder) joinArguments(input logical.Node, f *boundFunction) (logical.Node, error) {
	j := b.decorrelator.NewJoiner(input, &f.subs, map[int]expr.Expr{})
	err := rewriteInputs(f.calls, j.Rewrite)
	return j.Plan, err
}

// planFunction returns the columns of input followed by those of f, which runs for each row.
func (b *joinBinder) planFunction(input logical.Node, f *boundFunction, outer bool) (logical.Node, error) {
	width := len(input.Fields())
	input, err := b.joinArguments(input, f)
	if err != nil {
		return nil, err
	}

	all := b.planRows(logical.SelectColumns(input, logical.Ordinals(0, width)), f.calls, outer)
	out := &logical.Project{Input: all.Input}
	out.Exprs, out.Names = slices.Clone(all.Exprs[:width]), slices.Clone(all.Names[:width])
	for i, source := range f.sources {
		out.AddColumn(all.Exprs[width+source], f.columns.cols[i].name)
	}
	return out, nil
}

// bindFirstFunction binds a table function that has no table to its left.
func (b *joinBinder) bindFirstFunction(t *sqlparse.TableFunction) (logical.Node, *scope, error) {
	f, err := b.bindFunction(t, &scope{})
	if err != nil {
		return nil, nil, err
	}
	n, err := b.planFunction(oneRow(), f, false)
	return n, f.columns, err
}

// joinFunction joins a table function to the tables to its left. One that reads them runs directly on their rows, with
// no join at all; any other is a table like the rest.
func (b *joinBinder) joinFunction(
	left logical.Node, ls *scope, j *sqlparse.Join, t *sqlparse.TableFunction,
) (logical.Node, *scope, error) {
	f, err := b.bindFunction(t, ls)
	if err != nil {
		return nil, nil, err
	}
	if !f.isLateral() {
		right, err := b.planFunction(oneRow(), f, false)
		if err != nil {
			return nil, nil, err
		}
		return b.joinInputs(j, left, ls, right, f.columns)
	}

	if err := cmp.Or(b.checkLateralJoin(j, t.Pos), b.checkUniqueTables(ls, f.columns, t.Pos)); err != nil {
		return nil, nil, err
	}
	both := &scope{cols: slices.Concat(ls.cols, f.columns.cols)}
	on, err := b.lateralCondition(j, ls, f.columns, both)
	if err != nil {
		return nil, nil, err
	}
	if l, ok := on.(*expr.Literal); ok && !l.Value.Null && l.Value.I != 0 {
		on = nil
	}

	var n logical.Node
	if j.Kind == sqlparse.LeftJoin && on != nil {
		n, err = b.leftJoinFunction(left, f, on)
	} else if n, err = b.planFunction(left, f, j.Kind == sqlparse.LeftJoin); on != nil {
		n = &logical.Filter{Input: n, Cond: on}
	}
	return n, both, err
}

// leftJoinFunction plans a LEFT JOIN whose condition may reject all results of a row. Like a LATERAL query, the
// function then runs once for each distinct set of arguments, and its rows are joined back.
func (b *joinBinder) leftJoinFunction(left logical.Node, f *boundFunction, on expr.Expr) (logical.Node, error) {
	width := len(left.Fields())
	left, err := b.joinArguments(left, f)
	if err != nil {
		return nil, err
	}

	arguments := &outerQuery{}
	err = rewriteInputs(f.calls, func(e expr.Expr) (expr.Expr, error) {
		return b.names.correlate(arguments, b.fold(e), "argument"), nil
	})
	if err != nil {
		return nil, err
	}
	rows, err := b.planFunction(oneRow(), f, false)
	if err != nil {
		return nil, err
	}
	right, same, err := b.decorrelator.UnnestLateral(left,
		&decorrelate.Subquery{Plan: rows, Params: arguments.params, Pos: f.Pos})
	if err != nil {
		return nil, err
	}

	own := logical.Ordinals(len(left.Fields()), len(f.sources))
	on = expr.Remap(on, func(c int) int {
		if c < width || c >= decorrelate.ParamBase {
			return c
		}
		return own[c-width]
	})
	join := &logical.Join{Kind: logical.LeftJoin, Left: left, Right: right, On: logical.And(append(same, on)...)}
	return logical.SelectColumns(join, append(logical.Ordinals(0, width), own...)), nil
}
