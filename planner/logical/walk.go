package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/steps"
)

// MapInputs returns a copy of n with f applied to each input. Leaves are returned unchanged.
func MapInputs(n Node, f func(Node) Node) Node {
	switch n := n.(type) {
	case *Filter:
		return &Filter{f(n.Input), n.Cond}
	case *Project:
		return &Project{f(n.Input), n.Exprs, n.Names}
	case *Aggregate:
		return &Aggregate{f(n.Input), n.Keys, n.Names, n.Calls, n.Sets}
	case *Sort:
		return &Sort{f(n.Input), n.Keys, n.Count, n.Offset, n.Ties}
	case *Window:
		return n.WithInput(f(n.Input))
	case *Generate:
		return n.WithInput(f(n.Input))
	case *Limit:
		return &Limit{f(n.Input), n.Count, n.Offset, n.Carried}
	case *Barrier:
		return &Barrier{f(n.Input), n.View}
	case *Distinct:
		return &Distinct{f(n.Input)}
	case *Union:
		return n.mapBranches(f)
	case *Join:
		return n.With(f(n.Left), f(n.Right), n.On)
	case *usageProbe:
		return &usageProbe{f(n.Input), n.used}
	case *Shared:
		return &Shared{f(n.Input), n.Group, n.used}
	}
	return n
}

// BottomUp rewrites a plan by applying f to every node, inputs first.
func BottomUp(n Node, f func(Node) Node) Node {
	return f(MapInputs(n, func(in Node) Node { return BottomUp(in, f) }))
}

// rewrite is BottomUp for a rule, which charges each node to the statement's budget.
func rewrite(n Node, env *expr.Env, f func(Node) Node) Node {
	return BottomUp(n, func(n Node) Node {
		ChargeNode(env.Budget(), n)
		return f(n)
	})
}

// nodeSteps is what a visit to a plan node costs beside its columns and expressions.
const nodeSteps = 10

// ChargeNode charges a budget for one visit to n, without its inputs.
func ChargeNode(budget *steps.Budget, n Node) {
	if budget == nil {
		return
	}
	budget.Charge(nodeSteps + Width(n))
	switch n := n.(type) {
	case *Scan:
		expr.Charge(budget, n.Filter, n.RowFilter)
	case *Filter:
		expr.Charge(budget, n.Cond)
	case *Project:
		expr.Charge(budget, n.Exprs...)
	case *Join:
		expr.Charge(budget, n.On)
	case *Aggregate:
		expr.Charge(budget, n.Keys...)
		for _, c := range n.Calls {
			expr.Charge(budget, c.Args...)
		}
	}
}

// ChargePlan charges a budget for one walk of a plan. It precedes a pass that visits each node once.
func ChargePlan(budget *steps.Budget, n Node) {
	if budget == nil {
		return
	}
	ChargeNode(budget, n)
	for _, in := range n.Inputs() {
		ChargePlan(budget, in)
	}
}

// Expressions returns the expressions that n evaluates over its inputs.
func Expressions(n Node) []expr.Expr {
	switch n := n.(type) {
	case *Filter:
		return []expr.Expr{n.Cond}
	case *Project:
		return n.Exprs
	case *Join:
		if n.On != nil {
			return []expr.Expr{n.On}
		}
	case *Aggregate:
		out := slices.Clone(n.Keys)
		for _, c := range n.Calls {
			out = append(out, c.Args...)
		}
		return out
	}
	return nil
}

// replaceExpressions applies f to the expressions of n. It writes to n, but not to the lists that n may share.
func replaceExpressions(n Node, f func(expr.Expr) expr.Expr) {
	all := func(list []expr.Expr) (out []expr.Expr) {
		for _, e := range list {
			out = append(out, f(e))
		}
		return out
	}
	switch n := n.(type) {
	case *Filter:
		n.Cond = f(n.Cond)
	case *Project:
		n.Exprs = all(n.Exprs)
	case *Join:
		if n.On != nil {
			n.On = f(n.On)
		}
	case *Aggregate:
		n.Keys, n.Calls = all(n.Keys), slices.Clone(n.Calls)
		for i, c := range n.Calls {
			n.Calls[i].Args = all(c.Args)
		}
	}
}

// ExceedsSize reports whether a plan has more than limit nodes. It stops counting at the limit.
func ExceedsSize(n Node, limit int) bool { return CountNodes(n, limit+1, nil) > limit }

// CountNodes counts the nodes of a plan, shared ones once per use, and stops once it has reached limit. It takes the
// sizes of the subplans in known, which may be nil, without visiting them.
func CountNodes(n Node, limit int, known map[Node]int) int {
	if size, ok := known[n]; ok {
		return size
	}
	count := 1
	for _, in := range n.Inputs() {
		if count >= limit {
			break
		}
		count += CountNodes(in, limit-count, known)
	}
	return count
}
