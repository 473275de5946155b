package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// callOf is an aggregate over columns.
func callOf(name string, args ...expr.Expr) (logical.Call, error) {
	spec, err := aggregate.Resolve(name, types(args), false, nil, nil)
	if err != nil {
		return logical.Call{}, err
	}
	list := slices.Clone(args)
	for i := range list {
		if list[i], err = expr.NewCast(list[i], spec.Args[i], false); err != nil {
			return logical.Call{}, err
		}
	}
	return logical.Call{Spec: spec, Args: list, Name: logical.FormatCall(spec, list)}, nil
}

func countOf(args ...expr.Expr) (logical.Call, error) {
	if len(args) > 1 {
		args = args[:1]
	}
	return callOf("count", args...)
}

// rowsOf is a query with fewer steps that has rows when the query has.
func rowsOf(n logical.Node) logical.Node {
	for {
		switch x := n.(type) {
		case *logical.Project:
			n = x.Input
		case *logical.Distinct:
			n = x.Input
		case *logical.Sort:
			if x.Count == 0 || x.Offset > 0 {
				return n
			}
			n = x.Input
		case *logical.Limit:
			if x.Count == 0 || x.Offset > 0 {
				return n
			}
			n = x.Input
		case *logical.Aggregate:
			if len(x.Keys) == 0 || x.Sets != nil {
				return n
			}
			n = x.Input
		default:
			return n
		}
	}
}

// lone reports that a query has one row, whatever the tables hold.
func lone(n logical.Node) bool {
	switch n := n.(type) {
	case *logical.Project:
		return lone(n.Input)
	case *logical.Distinct:
		return lone(n.Input)
	case *logical.Sort:
		return n.Count != 0 && n.Offset == 0 && lone(n.Input)
	case *logical.Limit:
		return n.Count != 0 && n.Offset == 0 && lone(n.Input)
	case *logical.Aggregate:
		return len(n.Keys) == 0
	case *logical.Values:
		return len(n.Rows) == 1 && n.Source == "" && n.Feed == nil
	}
	return false
}

// semi keeps the rows for which the subquery has rows, or has none.
func (s *settling) semi(q *subquery, negate bool) error {
	rows := rowsOf(q.node)
	if lone(rows) {
		if negate {
			s.node = &logical.Filter{s.node, truth(false)}
		}
		return nil
	}
	u := s.unnesting(q)
	in, err := u.settled(rows)
	if err != nil {
		return err
	}
	kind := logical.SemiJoin
	if negate {
		kind = logical.AntiJoin
	}
	on, err := u.on(in)
	s.node = &logical.Join{kind, s.node, in.node, logical.And(on...)}
	return err
}

// in keeps the rows whose operands are a row of the subquery, or surely none.
func (s *settling) in(q *subquery, negate bool) error {
	u := s.unnesting(q)
	in, err := u.settled(q.node)
	if err != nil {
		return err
	}
	width := len(s.node.Fields())
	right := make([]expr.Expr, in.width)
	for i := range right {
		right[i] = logical.Shift(columns(in.node)[i], width)
	}
	same, err := s.compareRows("=", q.operand, right, q.pos)
	if err != nil {
		return err
	}
	on, err := u.on(in)
	if err != nil {
		return err
	}
	switch {
	case !negate:
		s.node = &logical.Join{logical.SemiJoin, s.node, in.node, logical.And(append(on, same)...)}
	case len(on) == 0:
		s.node = &logical.Join{logical.NotInJoin, s.node, in.node, same}
	default:
		if same, err = expr.NewCall("is not false", same); err != nil {
			return err
		}
		s.node = &logical.Join{logical.AntiJoin, s.node, in.node, logical.And(append(on, same)...)}
	}
	return nil
}

// row puts the only row of the subquery beside each row of the node: NULLs where it has none, an error where it has several.
func (s *settling) row(q *subquery) ([]expr.Expr, error) {
	u := s.unnesting(q)
	in, err := u.tree(q.node)
	if err != nil {
		return nil, err
	}
	if len(in.conds) > 0 {
		if in, err = u.domain(in); err != nil {
			return nil, err
		}
	}
	if in.none == nil && !in.single && !lone(q.node) {
		return s.only(u, in)
	}
	if len(in.at) == 0 {
		return s.beside(in, logical.InnerJoin, nil), nil
	}
	if !slices.ContainsFunc(in.none, func(e expr.Expr) bool { l, ok := e.(*expr.Literal); return !ok || !l.Value.Null }) {
		on, err := u.on(in)
		return s.beside(in, logical.LeftJoin, on), err
	}
	flag := in.column(truth(true))
	on, err := u.on(in)
	if err != nil {
		return nil, err
	}
	width := len(s.node.Fields())
	out := s.beside(in, logical.LeftJoin, on)
	found, err := expr.NewCall("is not null", &expr.Column{Index: width + flag, Name: "found", Typ: schema.TypeBoolean})
	for i := range out {
		if err == nil {
			out[i], err = expr.NewCase([]expr.Expr{found}, []expr.Expr{out[i]}, u.outside(in.none[i]))
		}
	}
	return out, err
}

// beside joins an unnested query to the node and returns its columns there.
func (s *settling) beside(in *unnested, kind logical.JoinKind, on []expr.Expr) []expr.Expr {
	width := len(s.node.Fields())
	s.node = &logical.Join{kind, s.node, in.node, logical.And(on...)}
	out := make([]expr.Expr, in.width)
	for i, e := range columns(in.node)[:in.width] {
		out[i] = logical.Shift(e, width)
	}
	return out
}

// only groups rows by what they read of the query around and counts them: the rows of the node that meet several get an error.
func (s *settling) only(u *unnesting, in *unnested) ([]expr.Expr, error) {
	count, err := countOf()
	if err != nil {
		return nil, err
	}
	all := columns(in.node)
	calls := []logical.Call{count}
	for _, e := range all[:in.width] {
		c, err := callOf("any_value", e)
		if err != nil {
			return nil, err
		}
		calls = append(calls, c)
	}
	ids := in.ids()
	a := &logical.Aggregate{Input: in.node, Calls: calls}
	one := &unnested{at: map[int]bound{}, width: len(calls), single: true}
	for i, id := range ids {
		a.Keys, a.Names = append(a.Keys, all[in.at[id].column]), append(a.Names, in.node.Fields()[in.at[id].column].Name)
		one.at[id] = bound{i, in.at[id].nulls}
	}
	one.node = a
	one = one.rearranged(span(len(ids), len(calls)))
	kind := logical.LeftJoin
	if len(ids) == 0 {
		kind = logical.InnerJoin
	}
	on, err := u.on(one)
	if err != nil {
		return nil, err
	}
	out := s.beside(one, kind, on)
	single, err := expr.NewCall("one row", out[0])
	for i := 1; i < len(out) && err == nil; i++ {
		out[i], err = expr.NewCase([]expr.Expr{single}, out[i:i+1], nil)
	}
	return out[1:], err
}

// overNothing is what an aggregate gives without rows.
func overNothing(c logical.Call) (expr.Expr, error) {
	if c.Spec.Result.Unrounded {
		return &expr.Literal{Value: schema.NullValue(c.Spec.Result)}, nil
	}
	st, err := aggregate.New(resolved(c.Spec, c.Spec.Args))
	if err != nil {
		return nil, err
	}
	st.Grow(1)
	b := batch.NewBuilder(c.Spec.Result, 1)
	if err := st.Result(b, []int32{0}); err != nil {
		return nil, errs.New(errs.Internal, "bug", "BUG: %s over no rows: %w", c.Name, err)
	}
	return &expr.Literal{Value: b.Finish().Value(0)}, nil
}

func span(from, n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = from + i
	}
	return out
}
