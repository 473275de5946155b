package fragment

import "github.com/assaydb/assay/storage/expr"

// KeysBelow maps the columns of two sort keys of one direction to the input. A key that is computed here, or absent,
// is -1. "x IS NULL, x" is how NULLS LAST is planned: it becomes the one key x, with NULL above all values.
func (n *Project) KeysBelow(first, second int) (_, _ int, nullsHigh bool) {
	if first < 0 || first >= len(n.Exprs) {
		return -1, -1, false
	}
	if second >= 0 && second < len(n.Exprs) {
		second = ordinalOf(n.Exprs[second])
	} else {
		second = -1
	}

	if c, ok := n.Exprs[first].(*expr.Call); ok && c.Name == "is null" && ordinalOf(c.Operands[0]) == second {
		return second, -1, true
	}
	return ordinalOf(n.Exprs[first]), second, false
}

// ordinalOf returns the ordinal of a column, and -1 for any other expression.
func ordinalOf(e expr.Expr) int {
	if c, ok := e.(*expr.Column); ok {
		return c.Index
	}
	return -1
}
