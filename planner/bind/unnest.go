package bind

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// unnesting turns a subquery that reads the query around it into one that does not, and is joined to it. A value that is compared by =
// with something inside is that something: the subquery is answered for all its values at once. What else is read comes in by a join with
// the distinct values that the query around has (Neumann and Kemper, Unnesting Arbitrary Queries, BTW 2015).
type unnesting struct {
	*Binder
	outer logical.Node      // has all values that the query around has
	width int               // columns of the query around
	value map[int]expr.Expr // by parameter, over outer and the query around
	pos   sqlparse.Pos
}

// unnested is a tree that stands for one tree per combination of parameters: its rows with these values in the columns at are the rows
// of that tree. Its first columns are the tree's own.
type unnested struct {
	node   logical.Node
	width  int
	at     map[int]bound
	conds  []expr.Expr // what else must hold for a row, over columns and parameters
	none   []expr.Expr // the only row where no row has the values, over parameters; nil: no row
	single bool        // at most one row for each combination
}

// bound is where a parameter's value stands; with nulls, NULL is a value like others.
type bound struct {
	column int
	nulls  bool
}

func (s *settling) unnesting(q *subquery) *unnesting {
	u := &unnesting{Binder: s.Binder, outer: s.node, width: len(s.node.Fields()), value: map[int]expr.Expr{}, pos: q.pos}
	base := true
	for _, p := range q.reads {
		u.value[p.id] = p.value
		cols := expr.Columns(p.value)
		base = base && (len(cols) == 0 || cols[len(cols)-1] < len(s.base.Fields()) || cols[len(cols)-1] >= parameterBase)
	}
	if base {
		u.outer = s.base
	}
	return u
}

// reads reports whether an expression holds a parameter.
func (u *unnesting) reads(e expr.Expr) bool {
	return e != nil && slices.ContainsFunc(expr.Columns(e), u.isParameter)
}

func (u *unnesting) isParameter(c int) bool { return u.value[c] != nil }

func (u *unnesting) readsAny(list []expr.Expr) bool { return slices.ContainsFunc(list, u.reads) }

// free reports that a tree reads nothing of the query around.
func (u *unnesting) free(n logical.Node) bool {
	if u.readsAny(expressions(n)) {
		return false
	}
	return !slices.ContainsFunc(n.Inputs(), func(in logical.Node) bool { return !u.free(in) })
}

func expressions(n logical.Node) []expr.Expr {
	switch n := n.(type) {
	case *logical.Filter:
		return []expr.Expr{n.Cond}
	case *logical.Project:
		return n.Exprs
	case *logical.Join:
		if n.On != nil {
			return []expr.Expr{n.On}
		}
	case *logical.Aggregate:
		out := slices.Clone(n.Keys)
		for _, c := range n.Calls {
			out = append(out, c.Args...)
		}
		return out
	}
	return nil
}

// outside puts the values of the query around in the place of parameters.
func (u *unnesting) outside(e expr.Expr) expr.Expr {
	return u.fold(expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok && u.value[c.Index] != nil {
			return u.value[c.Index]
		}
		return x
	}))
}

// on is the condition of a join between the query around and the tree.
func (u *unnesting) on(in *unnested) ([]expr.Expr, error) {
	width, fields := u.width, in.node.Fields()
	var out []expr.Expr
	for _, id := range in.ids() {
		b := in.at[id]
		same, err := sameValue(u.value[id], &expr.Column{Index: b.column + width, Name: fields[b.column].Name, Typ: fields[b.column].Type}, b.nulls)
		if err != nil {
			return nil, err
		}
		out = append(out, same)
	}
	for _, c := range in.conds {
		out = append(out, u.outside(expr.Remap(c, func(i int) int {
			if i >= parameterBase {
				return i
			}
			return i + width
		})))
	}
	return out, nil
}

func sameValue(a, b expr.Expr, nulls bool) (expr.Expr, error) {
	if nulls {
		return expr.NewCall("<=>", a, b)
	}
	return expr.NewCall("=", a, b)
}

// settled is a tree whose only row, where it has one, is there for every value of the query around.
func (u *unnesting) settled(n logical.Node) (*unnested, error) {
	in, err := u.tree(n)
	if err != nil || in.none == nil {
		return in, err
	}
	return u.whole(in, nil)
}

// domain joins a tree with the distinct values of the query around, so that all its parameters are columns; needs are parameters that
// must be among them.
func (u *unnesting) domain(in *unnested, needs ...expr.Expr) (*unnested, error) {
	if in.none != nil {
		return u.whole(in, needs)
	}
	ids, d := u.distinct(in, needs)
	width := len(in.node.Fields())
	out := &unnested{width: in.width, at: map[int]bound{}, single: in.single}
	right := columns(d)
	var on []expr.Expr
	for i, id := range ids {
		out.at[id] = bound{width + i, true}
		if b, ok := in.at[id]; ok {
			same, err := sameValue(columns(in.node)[b.column], logical.Shift(right[i], width), b.nulls)
			if err != nil {
				return nil, err
			}
			on, out.at[id] = append(on, same), bound{width + i, b.nulls}
		}
	}
	out.node = &logical.Join{Left: in.node, Right: d}
	for _, c := range in.conds {
		on = append(on, out.inner(c))
	}
	out.node = &logical.Join{Left: in.node, Right: d, On: logical.And(on...)}
	return out, nil
}

// distinct gives the distinct values of the parameters that a tree, or an expression, reads.
func (u *unnesting) distinct(in *unnested, needs []expr.Expr) ([]int, logical.Node) {
	wanted := map[int]bool{}
	for id := range in.at {
		wanted[id] = true
	}
	for _, e := range slices.Concat(in.conds, in.none, needs) {
		for _, c := range expr.Columns(e) {
			if u.isParameter(c) {
				wanted[c] = true
			}
		}
	}
	ids := slices.Sorted(maps.Keys(wanted))
	a := &logical.Aggregate{Input: u.outer}
	for _, id := range ids {
		a.Keys, a.Names = append(a.Keys, u.value[id]), append(a.Names, expr.Format(u.value[id]))
	}
	return ids, a
}

// whole gives a tree its only row for every value of the query around, also where no row of it has them.
func (u *unnesting) whole(in *unnested, needs []expr.Expr) (*unnested, error) {
	flag := in.column(truth(true))
	ids, d := u.distinct(in, needs)
	width := len(ids)
	out := &unnested{at: map[int]bound{}, single: true, width: in.width}
	right := columns(in.node)
	p := &logical.Project{}
	var on []expr.Expr
	for i, id := range ids {
		out.at[id] = bound{in.width + i, true}
		if b, ok := in.at[id]; ok {
			same, err := sameValue(columns(d)[i], logical.Shift(right[b.column], width), b.nulls)
			if err != nil {
				return nil, err
			}
			on = append(on, same)
		}
	}
	found, err := expr.NewCall("is not null", logical.Shift(right[flag], width))
	if err != nil {
		return nil, err
	}
	fields := in.node.Fields()
	left := &unnested{node: d, at: map[int]bound{}}
	for i, id := range ids {
		left.at[id] = bound{i, true}
	}
	for i := range in.width {
		e, err := expr.NewCase([]expr.Expr{found}, []expr.Expr{logical.Shift(right[i], width)}, left.inner(in.none[i]))
		if err != nil {
			return nil, err
		}
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, fields[i].Name)
	}
	for i, f := range d.Fields() {
		p.Exprs, p.Names = append(p.Exprs, columns(d)[i]), append(p.Names, f.Name)
	}
	p.Input = &logical.Join{logical.LeftJoin, d, in.node, logical.And(on...)}
	out.node = p
	return out, nil
}

// ids lists the parameters that are columns.
func (n *unnested) ids() []int { return slices.Sorted(maps.Keys(n.at)) }

// inner puts columns in the place of the parameters that are known.
func (n *unnested) inner(e expr.Expr) expr.Expr {
	fields := n.node.Fields()
	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok {
			if b, ok := n.at[c.Index]; ok {
				return &expr.Column{Index: b.column, Name: fields[b.column].Name, Typ: fields[b.column].Type}
			}
		}
		return x
	})
}

func (n *unnested) inners(list []expr.Expr) []expr.Expr {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		out[i] = n.inner(e)
	}
	return out
}

// column is where an expression over the tree stands; what is computed gets a column of its own.
func (n *unnested) column(e expr.Expr) int {
	if c, ok := e.(*expr.Column); ok {
		return c.Index
	}
	p := logical.Identity(n.node)
	p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, expr.Format(e))
	n.node = p
	return len(p.Exprs) - 1
}

// rearranged puts the listed columns first, as the tree's own, and behind them those that parameters and conditions are in.
func (n *unnested) rearranged(own []int) *unnested {
	all, fields := columns(n.node), n.node.Fields()
	p := &logical.Project{Input: n.node}
	put := func(i int) int {
		p.Exprs, p.Names = append(p.Exprs, all[i]), append(p.Names, fields[i].Name)
		return len(p.Exprs) - 1
	}
	for _, i := range own {
		put(i)
	}
	placed := map[int]int{}
	later := func(i int) int {
		if _, ok := placed[i]; !ok {
			placed[i] = put(i)
		}
		return placed[i]
	}
	out := &unnested{width: len(own), at: map[int]bound{}, none: n.none, single: n.single}
	for _, id := range n.ids() {
		out.at[id] = bound{later(n.at[id].column), n.at[id].nulls}
	}
	for _, c := range n.conds {
		out.conds = append(out.conds, expr.Remap(c, func(i int) int {
			if i >= parameterBase {
				return i
			}
			return later(i)
		}))
	}
	out.node = p
	return out
}

// bind makes a column of what an equality says a value of the query around is; false when the condition is no such equality.
func (u *unnesting) bind(in *unnested, e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	if !ok || c.Name != "=" && c.Name != "<=>" || len(c.Operands) != 2 {
		return false
	}
	for i, outer := range c.Operands {
		inner := c.Operands[1-i]
		if u.reads(inner) || len(expr.Columns(inner)) == 0 || !u.onlyParameters(outer) {
			continue
		}
		id := -1
		if p, ok := outer.(*expr.Column); ok && sameType(outer, inner) {
			id = p.Index
		}
		if _, taken := in.at[id]; taken || id < 0 {
			id = u.newParameter()
			u.value[id] = u.outside(outer)
		}
		in.at[id] = bound{in.column(inner), c.Name == "<=>"}
		return true
	}
	return false
}

// sameType reports that what is equal is the same: a DOUBLE has two zeros, and JSON may be written in several ways.
func sameType(a, b expr.Expr) bool {
	return a.Type() == b.Type() && a.Type().Kind != schema.Double && a.Type().Kind != schema.JSON
}

func (u *unnesting) onlyParameters(e expr.Expr) bool {
	cols := expr.Columns(e)
	return len(cols) > 0 && !slices.ContainsFunc(cols, func(c int) bool { return !u.isParameter(c) })
}

func (u *unnesting) refuse(what string) error {
	return u.errorf(u.pos, errs.Meaning, "unsupported-subquery", 1235, "not supported: a subquery that reads the query around it and has %s", what).
		WithHint("write it as a query in FROM that gives the column to join by, and join it")
}
