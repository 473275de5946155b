package doubt

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// Havings has the conditions that follow the aggregations with grouping sets in a plan.
type Havings map[*logical.Aggregate]expr.Expr

// Visit must see each node before its inputs.
func (h *Havings) Visit(n logical.Node) {
	filter, ok := n.(*logical.Filter)
	if !ok {
		return
	}
	if groups := groupsBelow(filter.Input); groups != nil {
		if *h == nil {
			*h = Havings{}
		}
		(*h)[groups] = filter.Cond
	}
}

// groupsBelow returns the aggregation with grouping sets whose keys a node begins with, or nil. The binder may have
// merged its rows with those for empty totals.
func groupsBelow(n logical.Node) *logical.Aggregate {
	if out, ok := n.(*logical.Project); ok {
		merged, ok := out.Input.(*logical.Aggregate)
		if !ok || merged.Sets != nil || !slices.Contains(merged.Names, logical.SetColumn) {
			return nil
		}
		if both, ok := merged.Input.(*logical.Union); ok {
			n = both.Branches[0]
		}
	}
	if groups, ok := n.(*logical.Aggregate); ok && groups.Sets != nil {
		return groups
	}
	return nil
}

// CommonKeys returns the ordinals of the keys that all groups in the answer have. A total that HAVING removes, as
// GROUPING(unit) = 0 does, is not among those groups.
func (h Havings) CommonKeys(n *logical.Aggregate, budget *steps.Budget) []int {
	common := logical.Ordinals(0, len(n.Keys))
	for i, set := range n.Sets {
		isLacking := func(key int) bool { return !slices.Contains(set, key) }
		if slices.ContainsFunc(common, isLacking) && !h.removes(n, i, budget) {
			common = slices.DeleteFunc(common, isLacking)
		}
	}
	return common
}

// removes reports whether no group of a grouping set passes.
func (h Havings) removes(n *logical.Aggregate, set int, budget *steps.Budget) bool {
	inSet := func(e expr.Expr) expr.Expr {
		switch column, ok := e.(*expr.Column); {
		case !ok || column.Index > len(n.Keys) || slices.Contains(n.Sets[set], column.Index):
			return e
		case column.Index == len(n.Keys):
			return &expr.Literal{Value: schema.IntValue(e.Type(), int64(set))}
		}
		return &expr.Literal{Value: schema.NullValue(e.Type())}
	}
	return h[n] != nil && slices.ContainsFunc(expr.Conjuncts(h[n]), func(e expr.Expr) bool {
		expr.Charge(budget, e)
		passes, ok := expr.Fold(expr.Rewrite(e, inSet), nil).(*expr.Literal)
		return ok && (passes.Value.Null || passes.Value.I == 0)
	})
}
