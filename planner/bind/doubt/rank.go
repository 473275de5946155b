package doubt

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// RankedWithin returns the leading keys of a top N or a window that only form groups, such as test in ORDER BY test,
// value DESC. columns first decide the order within those: the next key, and any before it that only place NULLs. Later
// keys may be the binder's own, which break ties.
func RankedWithin(n logical.Node, formsGroups func(column int) bool) (groups, columns []int) {
	var keys []logical.SortKey
	switch n := n.(type) {
	case *logical.Sort:
		if n.Count >= 0 || n.Offset > 0 {
			keys = n.Keys
		}
	case *logical.Window:
		keys = n.Order
	}

	for len(keys) > 0 && formsGroups(keys[0].Column) {
		groups, keys = append(groups, keys[0].Column), keys[1:]
	}
	if _, isTopN := n.(*logical.Sort); isTopN && len(groups) > 0 && mayBreakTies(keys) {
		return nil, nil
	}
	for _, key := range keys {
		if columns = append(columns, key.Column); !testsNull(n.Inputs()[0], key.Column) {
			break
		}
	}
	return groups, columns
}

// mayBreakTies reports whether some last keys look like the binder's own: the other columns, ascending and in order.
func mayBreakTies(keys []logical.SortKey) bool {
	return !slices.ContainsFunc(keys, func(k logical.SortKey) bool { return k.Desc }) &&
		slices.IsSortedFunc(keys, func(a, b logical.SortKey) int { return a.Column - b.Column })
}

func testsNull(n logical.Node, column int) bool {
	p, ok := n.(*logical.Project)
	if !ok {
		return false
	}
	call, ok := p.Exprs[column].(*expr.Call)
	return ok && (call.Name == "is null" || call.Name == "is not null")
}
