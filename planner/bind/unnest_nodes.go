package bind

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// tree unnests a node.
func (u *unnesting) tree(n logical.Node) (*unnested, error) {
	if u.free(n) {
		return &unnested{node: n, width: len(n.Fields()), at: map[int]bound{}}, nil
	}
	switch n := n.(type) {
	case *logical.Filter:
		in, err := u.tree(n.Input)
		if err != nil {
			return nil, err
		}
		return u.filter(in, expr.Conjuncts(n.Cond))
	case *logical.Project:
		return u.project(n)
	case *logical.Aggregate:
		return u.aggregate(n)
	case *logical.Join:
		return u.join(n)
	case *logical.Distinct:
		in, err := u.closed(n.Input)
		if err != nil || in.none != nil {
			return in, err
		}
		in.node = &logical.Distinct{in.node}
		return in, nil
	case *logical.Sort:
		if n.Count < 0 && n.Offset == 0 {
			return u.tree(n.Input) // an order that nobody sees
		}
		return u.first(n.Input, n.Keys, n.Count, n.Offset)
	case *logical.Limit:
		return u.first(n.Input, nil, n.Count, n.Offset)
	case *logical.Union:
		return u.union(n)
	case *logical.Window:
		return u.window(n)
	}
	return nil, u.refuse("a recursive query")
}

// closed is a tree without open conditions and with no column but its own and its parameters'.
func (u *unnesting) closed(n logical.Node) (*unnested, error) {
	in, err := u.tree(n)
	if err != nil {
		return nil, err
	}
	if len(in.conds) > 0 {
		if in, err = u.domain(in); err != nil {
			return nil, err
		}
	}
	return in.rearranged(span(0, in.width)), nil
}

func (u *unnesting) filter(in *unnested, conds []expr.Expr) (*unnested, error) {
	if in.none != nil {
		var err error
		if in, err = u.whole(in, nil); err != nil {
			return nil, err
		}
	}
	var open, here []expr.Expr
	for _, c := range conds {
		if !u.reads(c) {
			here = append(here, c)
		} else if !u.bind(in, in.inner(c)) {
			open = append(open, c)
		}
	}
	for _, c := range open {
		if c = in.inner(c); u.reads(c) {
			in.conds = append(in.conds, c)
		} else {
			here = append(here, c)
		}
	}
	if len(here) > 0 {
		in.node = &logical.Filter{in.node, logical.And(here...)}
	}
	return in, nil
}

func (u *unnesting) project(n *logical.Project) (*unnested, error) {
	in, err := u.tree(n.Input)
	if err != nil {
		return nil, err
	}
	if u.readsAny(in.inners(n.Exprs)) {
		if in, err = u.domain(in, n.Exprs...); err != nil {
			return nil, err
		}
	}
	var none []expr.Expr
	if in.none != nil {
		none = make([]expr.Expr, len(n.Exprs))
		for i, e := range n.Exprs {
			none[i] = u.fold(expr.Rewrite(e, func(x expr.Expr) expr.Expr {
				if c, ok := x.(*expr.Column); ok && c.Index < len(in.none) {
					return in.none[c.Index]
				}
				return x
			}))
		}
	}
	p := logical.Identity(in.node)
	own := span(len(p.Exprs), len(n.Exprs))
	p.Exprs, p.Names = append(p.Exprs, in.inners(n.Exprs)...), append(p.Names, n.Names...)
	out := *in
	out.node, out.none = p, none
	return out.rearranged(own), nil
}

// aggregate groups by the parameters, too. Without keys a group is there also for values that no row has.
func (u *unnesting) aggregate(n *logical.Aggregate) (*unnested, error) {
	in, err := u.tree(n.Input)
	if err != nil {
		return nil, err
	}
	if in.none != nil || len(in.conds) > 0 || u.readsAny(in.inners(expressions(n))) {
		if in, err = u.domain(in, expressions(n)...); err != nil {
			return nil, err
		}
	}
	if n.Sets != nil {
		return nil, u.refuse("grouping sets")
	}
	all, fields := columns(in.node), in.node.Fields()
	out := &unnested{at: map[int]bound{}, single: len(n.Keys) == 0}
	a := &logical.Aggregate{Input: in.node, Keys: in.inners(n.Keys), Names: slices.Clone(n.Names)}
	for _, id := range in.ids() {
		b := in.at[id]
		out.at[id] = bound{len(a.Keys), b.nulls}
		a.Keys, a.Names = append(a.Keys, all[b.column]), append(a.Names, fields[b.column].Name)
	}
	for _, c := range n.Calls {
		a.Calls = append(a.Calls, logical.Call{c.Spec, in.inners(c.Args), c.Name})
		if len(n.Keys) > 0 {
			continue
		}
		e, err := overNothing(c)
		if err != nil {
			return nil, err
		}
		out.none = append(out.none, e)
	}
	if len(n.Keys) == 0 && out.none == nil {
		out.none = []expr.Expr{}
	}
	out.node = a
	return out.rearranged(append(span(0, len(n.Keys)), span(len(a.Keys), len(n.Calls))...)), nil
}

func (u *unnesting) join(n *logical.Join) (*unnested, error) {
	l, err := u.settled(n.Left)
	if err != nil {
		return nil, err
	}
	r, err := u.settled(n.Right)
	if err != nil {
		return nil, err
	}
	var on []expr.Expr
	if n.On != nil {
		on = slices.Clone(expr.Conjuncts(n.On))
	}
	if n.Kind == logical.InnerJoin {
		return u.innerJoin(l, r, on)
	}
	return u.otherJoin(n.Kind, l, r, on)
}

// behind moves an expression over the right side, whose columns begin at from, to where they stand behind so many of the left side.
func behind(e expr.Expr, from, width int) expr.Expr {
	return expr.Remap(e, func(i int) int {
		if i >= parameterBase || i < from {
			return i
		}
		return i - from + width
	})
}

// meet is what two sides agree on: both are about the same values of the query around. What only the right side knows is known in out.
func meet(l, r, out *unnested) ([]expr.Expr, error) {
	width := len(l.node.Fields())
	left, right := columns(l.node), columns(r.node)
	out.at = maps.Clone(l.at)
	var on []expr.Expr
	for _, id := range r.ids() {
		b := r.at[id]
		have, both := l.at[id]
		if !both {
			out.at[id] = bound{b.column + width, b.nulls}
			continue
		}
		same, err := sameValue(left[have.column], logical.Shift(right[b.column], width), have.nulls && b.nulls)
		if err != nil {
			return nil, err
		}
		on = append(on, same)
	}
	return on, nil
}

func (u *unnesting) innerJoin(l, r *unnested, on []expr.Expr) (*unnested, error) {
	width := len(l.node.Fields())
	out := &unnested{conds: slices.Clone(l.conds)}
	same, err := meet(l, r, out)
	if err != nil {
		return nil, err
	}
	for _, c := range r.conds {
		out.conds = append(out.conds, behind(c, 0, width))
	}
	out.node = &logical.Join{logical.InnerJoin, l.node, r.node, logical.And(same...)}
	return u.filter(out.rearranged(append(span(0, l.width), span(width, r.width)...)), on)
}

// otherJoin unnests a join in which a row of the left side has a partner or none for one value of the query around at a time: what the
// right side and the condition read must be known on the left.
func (u *unnesting) otherJoin(kind logical.JoinKind, l, r *unnested, on []expr.Expr) (*unnested, error) {
	needs := slices.Concat(r.conds, on)
	for _, id := range r.ids() {
		needs = append(needs, &expr.Column{Index: id, Typ: u.value[id].Type()})
	}
	if u.readsAny(l.inners(needs)) {
		var err error
		if l, err = u.domain(l, needs...); err != nil {
			return nil, err
		}
	}
	width := len(l.node.Fields())
	for i, c := range on {
		on[i] = l.inner(behind(c, l.width, width))
	}
	out := &unnested{conds: l.conds, width: l.width}
	also, err := meet(l, r, out)
	if err != nil {
		return nil, err
	}
	for _, c := range r.conds {
		also = append(also, l.inner(behind(c, 0, width)))
	}
	if kind == logical.NotInJoin && len(also) > 0 {
		open, err := expr.NewCall("is not false", logical.And(on...))
		if err != nil {
			return nil, err
		}
		kind, on = logical.AntiJoin, []expr.Expr{open}
	}
	out.node = &logical.Join{kind, l.node, r.node, logical.And(append(on, also...)...)}
	if !kind.Pairs() {
		return out, nil
	}
	return out.rearranged(append(span(0, l.width), span(width, r.width)...)), nil
}

// first numbers the rows for each value of the parameters, and keeps those that a LIMIT passes.
func (u *unnesting) first(n logical.Node, keys []logical.SortKey, count, offset int64) (*unnested, error) {
	in, err := u.closed(n)
	if err != nil {
		return nil, err
	}
	if in.none != nil {
		if count != 0 && offset == 0 {
			return in, nil
		}
		if in, err = u.whole(in, nil); err != nil {
			return nil, err
		}
	}
	spec, err := window.Resolve("row_number", schema.TypeInt64, 1, window.DefaultFrame())
	if err != nil {
		return nil, err
	}
	w := &logical.Window{Input: in.node, Order: keys, Calls: []logical.WindowCall{{Spec: spec, Name: "ROW_NUMBER()"}}}
	for _, id := range in.ids() {
		if c := in.at[id].column; !slices.Contains(w.Partition, c) {
			w.Partition = append(w.Partition, c)
		}
	}
	w.Order = slices.DeleteFunc(slices.Clone(keys), func(k logical.SortKey) bool { return slices.Contains(w.Partition, k.Column) })
	width := len(in.node.Fields())
	w.Ties = w.UnorderedColumns(width)
	row := &expr.Column{Index: width, Name: "ROW_NUMBER()", Typ: schema.TypeInt64}
	var conds []expr.Expr
	if count >= 0 {
		c, err := expr.NewCall("<=", row, integer(offset+count))
		if err != nil {
			return nil, err
		}
		conds = append(conds, c)
	}
	if offset > 0 {
		c, err := expr.NewCall(">", row, integer(offset))
		if err != nil {
			return nil, err
		}
		conds = append(conds, c)
	}
	in.node = w
	if len(conds) > 0 {
		in.node = &logical.Filter{w, logical.And(conds...)}
	}
	out := in.rearranged(span(0, in.width))
	out.single = out.single || count == 1
	return out, nil
}

// union gives every branch the same parameters, in the same columns.
func (u *unnesting) union(n *logical.Union) (*unnested, error) {
	var branches []*unnested
	seen, needs := map[int]bool{}, []expr.Expr{}
	for _, b := range n.Branches {
		in, err := u.closed(b)
		if err == nil && in.none != nil {
			in, err = u.whole(in, nil)
		}
		if err != nil {
			return nil, err
		}
		branches = append(branches, in)
		for _, id := range in.ids() {
			if !seen[id] {
				seen[id] = true
				needs = append(needs, &expr.Column{Index: id, Typ: u.value[id].Type()})
			}
		}
	}
	out := &unnested{width: branches[0].width, at: map[int]bound{}}
	all := &logical.Union{}
	for _, in := range branches {
		if len(in.at) < len(needs) {
			var err error
			if in, err = u.domain(in, needs...); err != nil {
				return nil, err
			}
		}
		cols, fields := columns(in.node), in.node.Fields()
		p := &logical.Project{Input: in.node, Exprs: cols[:in.width:in.width]}
		for _, id := range in.ids() {
			b := in.at[id]
			out.at[id] = bound{len(p.Exprs), out.at[id].nulls || b.nulls}
			p.Exprs = append(p.Exprs, cols[b.column])
		}
		for _, e := range p.Exprs {
			p.Names = append(p.Names, fields[e.(*expr.Column).Index].Name)
		}
		all.Branches = append(all.Branches, p)
	}
	out.node = all
	return out, nil
}

// window divides by the parameters, too.
func (u *unnesting) window(n *logical.Window) (*unnested, error) {
	in, err := u.closed(n.Input)
	if err == nil && in.none != nil {
		in, err = u.whole(in, nil)
	}
	if err != nil {
		return nil, err
	}
	w := n.Over(in.node)
	w.Partition = slices.Clone(n.Partition)
	for _, id := range in.ids() {
		if c := in.at[id].column; !slices.Contains(w.Partition, c) {
			w.Partition = append(w.Partition, c)
		}
	}
	in.node = w
	return in.rearranged(append(span(0, in.width), span(len(w.Input.Fields()), len(n.Calls))...)), nil
}
