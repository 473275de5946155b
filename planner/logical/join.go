package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// JoinKind says which rows a join gives.
type JoinKind uint8

// The joins. RIGHT JOIN is bound as LEFT JOIN of the other order, FULL JOIN as a union.
const (
	InnerJoin JoinKind = iota
	LeftJoin
	SemiJoin
	AntiJoin
	NotInJoin
)

// Pairs reports whether the rows of the right side are part of the output.
func (k JoinKind) Pairs() bool { return k == InnerJoin || k == LeftJoin }

// Join pairs the rows of Left and Right for which On is true; nil pairs all. LeftJoin also gives the rows of Left without a
// partner, beside NULLs. SemiJoin gives the rows of Left that have a partner, AntiJoin those that have none; NotInJoin those for which On,
// one comparison of a value of each side, is false for all rows of Right.
type Join struct {
	Kind        JoinKind
	Left, Right Node
	On          expr.Expr
}

// Inputs returns left and right.
func (n *Join) Inputs() []Node { return []Node{n.Left, n.Right} }

// Fields returns the columns of the left, then, where the join gives pairs, of the right side.
func (n *Join) Fields() []batch.Field {
	if !n.Kind.Pairs() {
		return n.Left.Fields()
	}
	return n.Both()
}

// Both are the columns that On may read.
func (n *Join) Both() []batch.Field {
	return appendFields(appendFields(nil, n.Left), n.Right)
}

// appendFields copies each column of a chain of joins once, not once per join.
func appendFields(out []batch.Field, n Node) []batch.Field {
	if j, ok := n.(*Join); ok && j.Kind.Pairs() {
		return appendFields(appendFields(out, j.Left), j.Right)
	}
	return append(out, n.Fields()...)
}

// columnCount is len(n.Fields()) without making the list, which rules ask for at every join of a chain.
func columnCount(n Node) int {
	switch n := n.(type) {
	case *Join:
		if !n.Kind.Pairs() {
			return columnCount(n.Left)
		}
		return columnCount(n.Left) + columnCount(n.Right)
	case *Scan:
		return n.Output
	case *Project:
		return len(n.Exprs)
	case *Filter:
		return columnCount(n.Input)
	}
	return len(n.Fields())
}

// Shift moves the columns of an expression by a distance.
func Shift(e expr.Expr, by int) expr.Expr {
	return expr.Remap(e, func(i int) int { return i + by })
}

// Side says which inputs an expression over a join reads: one, both, or none.
type Side uint8

// The inputs of a join.
const (
	LeftSide Side = 1 << iota
	RightSide
)

// Sides returns the inputs that an expression reads when the left one has so many columns.
func Sides(e expr.Expr, left int) Side {
	var out Side
	for _, c := range expr.Columns(e) {
		if c < left {
			out |= LeftSide
		} else {
			out |= RightSide
		}
	}
	return out
}

// Swapped is a condition over left and right columns as one over right and left.
func Swapped(on expr.Expr, left, right int) expr.Expr {
	if on == nil {
		return nil
	}
	return expr.Remap(on, func(i int) int {
		if i < left {
			return i + right
		}
		return i - left
	})
}

// pushJoin gives the rows of a join for which cond is true, with everything that one side alone can decide moved into that side.
func pushJoin(n *Join, cond expr.Expr, env *expr.Env) Node {
	left := columnCount(n.Left)
	kind := n.Kind
	if kind == LeftJoin && cond != nil && slices.ContainsFunc(expr.Conjuncts(cond), func(c expr.Expr) bool { return refusesNulls(c, left, n, env) }) {
		kind = InnerJoin
	}
	var toLeft, toRight, on, above []expr.Expr
	inner := kind == InnerJoin || kind == SemiJoin
	says := func(c expr.Expr, ofLeft, ofRight bool) {
		if ofLeft {
			toLeft = append(toLeft, implied(c, func(k int) bool { return k < left }))
		}
		if e := implied(c, func(k int) bool { return k >= left }); e != nil && ofRight {
			toRight = append(toRight, Shift(e, -left))
		}
	}
	if n.On != nil {
		for _, c := range expr.Conjuncts(n.On) {
			switch s := Sides(c, left); {
			case s == RightSide && kind != NotInJoin:
				toRight = append(toRight, Shift(c, -left))
			case s != LeftSide|RightSide && (kind == InnerJoin || kind == SemiJoin):
				toLeft = append(toLeft, c)
			default:
				on = append(on, c)
				says(c, inner, kind != NotInJoin)
			}
		}
	}
	if cond != nil {
		for _, c := range expr.Conjuncts(cond) {
			switch s := Sides(c, left); {
			case s&RightSide == 0:
				toLeft = append(toLeft, c)
			case kind != InnerJoin:
				above = append(above, c)
				says(c, true, false)
			case s == RightSide:
				toRight = append(toRight, Shift(c, -left))
			default:
				on = append(on, c)
				says(c, true, true)
			}
		}
	}
	var out Node = &Join{kind, pushAll(n.Left, toLeft, env), pushAll(n.Right, toRight, env), And(on...)}
	if len(above) > 0 {
		out = &Filter{out, And(above...)}
	}
	return out
}

func pushAll(n Node, conds []expr.Expr, env *expr.Env) Node {
	if cond := And(conds...); cond != nil {
		return push(n, cond, env)
	}
	return n
}

// refusesNulls reports whether a condition is never true for a row whose right side is all NULL: a LEFT JOIN below it is then an
// inner one.
func refusesNulls(c expr.Expr, left int, n *Join, env *expr.Env) bool {
	if Sides(c, left)&RightSide == 0 {
		return false
	}
	fields := n.Both()
	padded := expr.Rewrite(c, func(x expr.Expr) expr.Expr {
		if col, ok := x.(*expr.Column); ok && col.Index >= left {
			return &expr.Literal{Value: schema.NullValue(fields[col.Index].Type)}
		}
		return x
	})
	l, ok := expr.Fold(padded, env).(*expr.Literal)
	return ok && (l.Value.Null || l.Value.I == 0)
}

// pruneJoin drops the columns that neither the output nor the condition reads.
func pruneJoin(n *Join, w need) (Node, moved) {
	left := columnCount(n.Left)
	in := slices.Clone(w)
	if !n.Kind.Pairs() {
		in = append(in, make(need, columnCount(n.Right))...)
	}
	if n.On != nil {
		in.add(n.On)
	}
	l, ml := prune(n.Left, in[:left:left])
	r, mr := prune(n.Right, in[left:])
	width := len(l.Fields())
	m := slices.Clone(ml)
	for _, k := range mr {
		if k >= 0 {
			k += width
		}
		m = append(m, k)
	}
	out := &Join{n.Kind, l, r, m.expr(n.On)}
	if !n.Kind.Pairs() {
		m = m[:left]
	}
	return out, m
}
