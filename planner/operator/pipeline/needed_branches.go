package pipeline

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/expr"
)

// neededBranches marks the branches of each union without whose rows those of the others are useless.
type neededBranches map[*fragment.Union][]operator.Branch

// find recognizes how INTERSECT and EXCEPT are planned: BIT_OR(side) = k over a union, with a constant side per branch.
// A branch is needed if no other supplies some bit of k. All branches must be scans, which hold little while they wait.
func (m neededBranches) find(n *fragment.Filter) {
	agg, ok := n.Input.(*fragment.Aggregate)
	test, isCall := n.Cond.(*expr.Call)
	if !ok || !isCall || test.Name != "=" || agg.Mode != fragment.Complete || len(agg.Calls) != 1 {
		return
	}
	union, ok := agg.Input.(*fragment.Union)
	call := agg.Calls[0]
	if !ok || len(union.Branches) != 2 || call.Spec.Name != "bit_or" || len(call.Args) != 1 {
		return
	}
	result, isColumn := test.Operands[0].(*expr.Column)
	want, ok := constantOver(nil, test.Operands[1])
	if !ok || !isColumn || result.Index != len(agg.Keys) {
		return
	}

	roles := make([]operator.Branch, 2)
	for i, branch := range union.Branches {
		side, ok := constantOver(branch, &expr.Column{Index: call.Args[0]})
		exprs, isScan := scanExprs(branch)
		if !ok || !isScan {
			return
		}
		roles[i].Infallible, roles[1-i].Needed = !slices.ContainsFunc(exprs, canFailOnRow), want&^side != 0
	}
	m[union] = roles
}

// constantOver returns the value of e if it is an integer literal, here or in the projections below.
func constantOver(in fragment.Node, e expr.Expr) (int64, bool) {
	switch e := e.(type) {
	case *expr.Literal:
		return e.Value.I, !e.Value.Null && e.Type().IsInteger()
	case *expr.Column:
		if p, ok := in.(*fragment.Project); ok && 0 <= e.Index && e.Index < len(p.Exprs) {
			return constantOver(p.Input, p.Exprs[e.Index])
		}
	}
	return 0, false
}

// scanExprs returns the expressions that n evaluates, if it is a scan under projections.
func scanExprs(n fragment.Node) (exprs []expr.Expr, ok bool) {
	for {
		switch x := n.(type) {
		case *fragment.Scan:
			return append(exprs, x.Filter), true
		case *fragment.Project:
			n, exprs = x.Input, append(exprs, x.Exprs...)
		default:
			return nil, false
		}
	}
}
