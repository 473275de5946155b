package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// chooser is an aggregate whose result depends on how it breaks ties. Left alone, each would do so by its own value,
// and GROUP_CONCAT(test), GROUP_CONCAT(value) would pair one row's test with another's value.
type chooser struct {
	at    int         // among the calls
	picks bool        // it returns the value of one row, not a list
	value expr.Expr   // what it compares last
	guard expr.Expr   // the condition of FILTER or CASE that limits its rows, or nil
	order []expr.Expr // the keys that the statement gives, without the guard
}

func asChooser(c Call, at int) (_ chooser, ok bool) {
	name := c.Spec.Name
	if c.Spec.Distinct || name != "any_value" && !aggregate.TakesOrder(name) {
		return chooser{}, false
	}

	out := chooser{at: at, picks: name != "group_concat", value: c.Args[0]}
	out.guard, _ = SplitGuard(out.value)
	if c.Spec.OrderImplied {
		out.value = c.Args[1]
		return out, true
	}
	for _, key := range c.Args[1:] {
		if guard, plain := SplitGuard(key); guard != nil && expr.Equal(guard, out.guard) {
			key = plain
		}
		out.order = append(out.order, key)
	}
	return out, true
}

// SplitGuard splits CASE WHEN guard THEN plain END, which may be below a cast. It returns nil and e for other forms.
func SplitGuard(e expr.Expr) (guard, plain expr.Expr) {
	switch x := e.(type) {
	case *expr.Cast:
		if guard, plain = SplitGuard(x.Operand); guard != nil {
			return guard, plain
		}
	case *expr.Case:
		if l, ok := x.Else.(*expr.Literal); len(x.Whens) == 1 && (x.Else == nil || ok && l.Value.Null) {
			return x.Whens[0], x.Thens[0]
		}
	}
	return nil, e
}

// ordersLike reports whether two calls see the same rows in the same order or its reverse. Without an order, nobody
// expects ANY_VALUE to be the head of a list.
func (c chooser) ordersLike(o chooser) bool {
	return expr.Equal(c.guard, o.guard) && slices.EqualFunc(c.order, o.order, expr.Equal) &&
		(c.picks == o.picks || len(c.order) > 0)
}

// hashOrder is the same for calls that order alike.
func (c chooser) hashOrder() uint64 {
	hash := expr.Hash(c.guard)
	for _, key := range c.order {
		hash = 31*hash + expr.Hash(key)
	}
	return hash
}

// tieSteps is what it costs to give a call one more tie-breaker.
const tieSteps = 4

// AlignCalls makes the calls that have the same order break ties alike: by the value of the first, then of the second
// and so on. A call needs only the values before its own, since rows that tie on that give it the same result.
func AlignCalls(calls []Call, budget *steps.Budget) []Call {
	var classes [][]chooser
	byHash := map[uint64][]int{} // a pivot has a class for each column
	for i, call := range calls {
		c, ok := asChooser(call, i)
		if !ok {
			continue
		}
		expr.Charge(budget, call.Args...)
		hash := c.hashOrder()
		budget.Charge(len(byHash[hash]))
		at := slices.IndexFunc(byHash[hash], func(k int) bool { return classes[k][0].ordersLike(c) })
		if at < 0 {
			at, byHash[hash] = len(byHash[hash]), append(byHash[hash], len(classes))
			classes = append(classes, nil)
		}
		k := byHash[hash][at]
		classes[k] = append(classes[k], c)
	}

	out := slices.Clone(calls)
	for _, class := range classes {
		budget.Charge(len(class) * len(class) * tieSteps)
		var values []expr.Expr
		for _, c := range class {
			if !ContainsExpr(values, c.value) {
				values = append(values, c.value)
			}
		}
		if len(values) < 2 {
			continue
		}

		// A call that picks a row skips NULLs. All of them find their value in the same row if it is complete.
		var first []expr.Expr
		if slices.ContainsFunc(class, func(c chooser) bool { return c.picks }) {
			first = []expr.Expr{countNulls(values)}
		}
		for _, c := range class {
			own := slices.IndexFunc(values, func(v expr.Expr) bool { return expr.Equal(v, c.value) })
			out[c.at] = withTies(calls[c.at], slices.Concat(first, values[:own]))
		}
	}
	return out
}

// countNulls sums a balanced tree, so that many values do not nest deeply.
func countNulls(values []expr.Expr) expr.Expr {
	if len(values) == 1 {
		return &expr.Cast{Operand: predicate("is null", values[0]), To: schema.TypeInt64}
	}
	half := len(values) / 2
	sum := []expr.Expr{countNulls(values[:half]), countNulls(values[half:])}
	return &expr.Call{Name: "+", Operands: sum, Typ: schema.TypeInt64}
}

// withTies adds ascending sort keys after those that the statement gives.
func withTies(c Call, ties []expr.Expr) Call {
	s, at := c.Spec, len(c.Args)
	if s.OrderImplied {
		at--
	}
	c.Args = slices.Insert(slices.Clone(c.Args), at, ties...)

	added := len(ties)
	if s.Name == "any_value" { // the first tie-breaker serves as y
		s.Name, added = "arg_min", added-1
	}
	s.Args, s.Order, s.OrderImplied = ExprTypes(c.Args), slices.Concat(s.Order, make([]bool, added)), false
	c.Spec = s
	return c
}

// alignWindowCalls is AlignCalls for the aggregates of a window. Their arguments must be columns, so computed
// tie-breakers go into a projection below.
func alignWindowCalls(n *Window, budget *steps.Budget) Node {
	var calls []Call
	var at []int
	for i, c := range n.Calls {
		if s := c.Spec.Aggregate; s != nil && (s.Name == "any_value" || aggregate.TakesOrder(s.Name)) {
			calls = append(calls, Call{Spec: *s, Args: SelectColumns(n.Input, c.Args[:len(s.Args)]).Exprs})
			at = append(at, i)
		}
	}
	if len(calls) < 2 {
		return n
	}

	below, out := Identity(n.Input), n.WithInput(n.Input)
	width := len(below.Exprs)
	out.Calls = slices.Clone(n.Calls)
	for k, aligned := range AlignCalls(calls, budget) {
		budget.Charge(len(aligned.Args) * len(below.Exprs))
		c := &out.Calls[at[k]]
		var args []int
		for _, e := range aligned.Args {
			if !ContainsExpr(below.Exprs, e) {
				below.AddColumn(e, expr.Format(e))
			}
			args = append(args, slices.IndexFunc(below.Exprs, func(x expr.Expr) bool { return expr.Equal(x, e) }))
		}
		c.Args = append(args, c.Args[len(calls[k].Args):]...) // the bounds of the frame
		c.Spec.Name, c.Spec.Aggregate = aligned.Spec.Name, &aligned.Spec
	}

	if len(below.Exprs) == width {
		return out
	}
	out.Input = below
	return SelectColumns(out, append(Ordinals(0, width), Ordinals(len(below.Exprs), len(n.Calls))...))
}
