package decorrelate

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// unnester rewrites one correlated subquery into an uncorrelated plan that computes it for all parameter values at
// once. A parameter that is equated with an inner expression is replaced by that expression. Any other parameter comes
// from a join with its domain, the distinct values it has in the outer query.
type unnester struct {
	d      *Decorrelator
	width  int               // number of columns in the outer plan
	values map[int]expr.Expr // parameter -> its value over the outer plan
	pos    sqlparse.Pos
	join   dependentJoin
}

// usesParam reports whether e references a parameter of this subquery.
func (u *unnester) usesParam(e expr.Expr) bool {
	return e != nil && slices.ContainsFunc(expr.Columns(e), u.isParameter)
}

func (u *unnester) isParameter(c int) bool { return u.values[c] != nil }

func (u *unnester) anyUsesParam(list []expr.Expr) bool { return slices.ContainsFunc(list, u.usesParam) }

// isUncorrelated reports whether a plan references no parameter of this subquery.
func (u *unnester) isUncorrelated(n logical.Node) bool {
	if u.anyUsesParam(logical.Expressions(n)) {
		return false
	}
	return !slices.ContainsFunc(n.Inputs(), func(in logical.Node) bool { return !u.isUncorrelated(in) })
}

// toOuter replaces parameters with their values over the outer plan.
func (u *unnester) toOuter(e expr.Expr) expr.Expr {
	return u.d.fold(expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok && u.values[c.Index] != nil {
			return u.values[c.Index]
		}
		return x
	}))
}

// outerCondition returns the conjuncts that join the outer plan to in.
func (u *unnester) outerCondition(in *unnested) ([]expr.Expr, error) {
	if len(u.join.domains) > 0 {
		u.d.dependents[in.node] = u.join
	}

	width := u.width
	fields := in.node.Fields()
	var out []expr.Expr
	for _, id := range in.paramIDs() {
		b := in.params[id]
		same, err := equality(u.values[id], &expr.Column{
			Index: b.column + width,
			Name:  fields[b.column].Name,
			Typ:   fields[b.column].Type,
		}, b.nullSafe)
		if err != nil {
			return nil, err
		}
		out = append(out, same)
	}

	for _, c := range in.residual {
		out = append(out, u.toOuter(expr.Remap(c, func(i int) int {
			if i >= ParamBase {
				return i
			}
			return i + width
		})))
	}
	return out, nil
}

// joinDomain joins a plan with the domain so that all its parameters, and those in needs, become columns.
func (u *unnester) joinDomain(in *unnested, needs ...expr.Expr) (*unnested, error) {
	if in.defaultRow != nil {
		return u.fillDefaults(in, needs)
	}

	ids, d := u.domainOf(in, needs)
	width := len(in.node.Fields())
	out := &unnested{width: in.width, params: map[int]paramColumn{}, maxOneRow: in.maxOneRow}
	right := logical.ColumnRefs(d)
	var on []expr.Expr
	for i, id := range ids {
		out.params[id] = paramColumn{width + i, !comparesParam(in.residual, id)}
		if b, ok := in.params[id]; ok {
			same, err := equality(logical.ColumnRefs(in.node)[b.column], logical.ShiftColumns(right[i], width),
				b.nullSafe)
			if err != nil {
				return nil, err
			}
			on = append(on, same)
			out.params[id] = paramColumn{width + i, b.nullSafe}
		}
	}

	out.node = &logical.Join{Left: in.node, Right: d}
	for _, c := range in.residual {
		on = append(on, out.resolveParams(c))
	}
	out.node = &logical.Join{Left: in.node, Right: d, On: logical.And(on...)}
	return out, nil
}

// comparesParam reports whether a condition is an inequality with the parameter itself. No row passes that for NULL,
// so the outer query can match the parameter by a plain equality, which makes a shorter key.
func comparesParam(conds []expr.Expr, id int) bool {
	isParam := func(e expr.Expr) bool {
		c, ok := e.(*expr.Column)
		return ok && c.Index == id
	}
	return slices.ContainsFunc(conds, func(e expr.Expr) bool {
		c, ok := e.(*expr.Call)
		return ok && slices.Contains([]string{"<", "<=", ">", ">="}, c.Name) && slices.ContainsFunc(c.Operands, isParam)
	})
}

// domainOf returns the parameters referenced by in and needs, and a plan for their distinct values.
func (u *unnester) domainOf(in *unnested, needs []expr.Expr) ([]int, logical.Node) {
	wanted := map[int]bool{}
	for id := range in.params {
		wanted[id] = true
	}

	for _, e := range slices.Concat(in.residual, in.defaultRow, needs) {
		for _, c := range expr.Columns(e) {
			if u.isParameter(c) {
				wanted[c] = true
			}
		}
	}

	ids := slices.Sorted(maps.Keys(wanted))
	var keys []expr.Expr
	for _, id := range ids {
		keys = append(keys, u.values[id])
	}
	return ids, u.join.addDomain(keys)
}

// fillDefaults left-joins the domain with a plan, so that parameter values without a row get the default row.
func (u *unnester) fillDefaults(in *unnested, needs []expr.Expr) (*unnested, error) {
	flag := in.columnFor(literal.Bool(true))
	ids, d := u.domainOf(in, needs)
	width := len(ids)
	out := &unnested{params: map[int]paramColumn{}, maxOneRow: true, width: in.width}
	right := logical.ColumnRefs(in.node)
	p := &logical.Project{}
	var on []expr.Expr
	for i, id := range ids {
		out.params[id] = paramColumn{in.width + i, true}
		if b, ok := in.params[id]; ok {
			same, err := equality(logical.ColumnRefs(d)[i], logical.ShiftColumns(right[b.column], width), b.nullSafe)
			if err != nil {
				return nil, err
			}
			on = append(on, same)
		}
	}

	found, err := expr.NewCall("is not null", logical.ShiftColumns(right[flag], width))
	if err != nil {
		return nil, err
	}

	fields := in.node.Fields()
	left := &unnested{node: d, params: map[int]paramColumn{}}
	for i, id := range ids {
		left.params[id] = paramColumn{i, true}
	}

	for i := range in.width {
		e, err := expr.NewCase([]expr.Expr{found}, []expr.Expr{logical.ShiftColumns(right[i], width)},
			left.resolveParams(in.defaultRow[i]))
		if err != nil {
			return nil, err
		}
		p.AddColumn(e, fields[i].Name)
	}

	for i, f := range d.Fields() {
		p.AddColumn(logical.ColumnRefs(d)[i], f.Name)
	}

	p.Input = &logical.Join{Kind: logical.LeftJoin, Left: d, Right: in.node, On: logical.And(on...)}
	out.node = p
	return out, nil
}

// bindEquality handles a predicate of the form outer = inner by making inner the parameter's column. It returns false
// for any other predicate.
func (u *unnester) bindEquality(in *unnested, e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	if !ok || c.Name != "=" && c.Name != "<=>" || len(c.Operands) != 2 {
		return false
	}

	for i, outer := range c.Operands {
		inner := c.Operands[1-i]
		if u.usesParam(inner) || len(expr.Columns(inner)) == 0 || !u.onlyParameters(outer) {
			continue
		}

		id := -1
		if p, ok := outer.(*expr.Column); ok && logical.Interchangeable(outer, inner) {
			id = p.Index
		}
		if _, taken := in.params[id]; taken || id < 0 {
			id = u.d.ids.Next()
			u.values[id] = u.toOuter(outer)
		}
		in.params[id] = paramColumn{in.columnFor(inner), c.Name == "<=>"}
		return true
	}
	return false
}

func (u *unnester) onlyParameters(e expr.Expr) bool {
	cols := expr.Columns(e)
	return len(cols) > 0 && !slices.ContainsFunc(cols, func(c int) bool { return !u.isParameter(c) })
}

func (u *unnester) unsupportedError(what string) error {
	return u.d.report.Errorf(u.pos, errs.Meaning, "unsupported-subquery", 1235,
		"not supported: a correlated subquery with %s", what).
		WithHint("rewrite it as a join with a subquery in FROM that returns the join column")
}
