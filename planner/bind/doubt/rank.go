package doubt

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// RankedBy returns the input columns that first decide the order of a top N or a window: the leading key, and any
// before it that only place NULLs. Later keys may be the binder's own, which break ties.
func RankedBy(n logical.Node) (columns []int) {
	var keys []logical.SortKey
	switch n := n.(type) {
	case *logical.Sort:
		if n.Count >= 0 || n.Offset > 0 {
			keys = n.Keys
		}
	case *logical.Window:
		keys = n.Order
	}

	for _, key := range keys {
		if columns = append(columns, key.Column); !testsNull(n.Inputs()[0], key.Column) {
			break
		}
	}
	return columns
}

func testsNull(n logical.Node, column int) bool {
	p, ok := n.(*logical.Project)
	if !ok {
		return false
	}
	call, ok := p.Exprs[column].(*expr.Call)
	return ok && (call.Name == "is null" || call.Name == "is not null")
}
