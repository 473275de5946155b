package logical

import (
	"github.com/assaydb/assay/storage/expr"
)

// columnSet marks the used columns of a node's output.
type columnSet []bool

func allColumns(n int) columnSet {
	out := make(columnSet, n)
	for i := range out {
		out[i] = true
	}
	return out
}

func (w columnSet) markUsed(list ...expr.Expr) {
	for _, e := range list {
		for _, c := range expr.Columns(e) {
			w[c] = true
		}
	}
}

// columnMap maps old ordinals to new ones, and dropped columns to -1.
type columnMap []int

// compactMap numbers the used columns consecutively.
func compactMap(used columnSet) columnMap {
	out := make(columnMap, len(used))
	n := 0
	for i, k := range used {
		out[i] = -1
		if k {
			out[i] = n
			n++
		}
	}
	return out
}

func (m columnMap) remapExpr(e expr.Expr) expr.Expr {
	if e == nil {
		return nil
	}
	return expr.Remap(e, func(i int) int { return m[i] })
}

func (m columnMap) remapExprs(list []expr.Expr) []expr.Expr {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		out[i] = m.remapExpr(e)
	}
	return out
}

func (m columnMap) remapOrdinals(list []int) []int {
	var out []int
	for _, c := range list {
		out = append(out, m[c])
	}
	return out
}
