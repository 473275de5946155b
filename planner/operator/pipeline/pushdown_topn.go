package pipeline

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator/sorting"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
)

// pushTopN tells the scans below a sort with a limit how their rows will be ordered, and returns them for the sort to
// set their bounds.
func (p *pushdown) pushTopN(n *fragment.Sort) []*scan.TopN {
	if n.Limit < 0 || n.Offset+n.Limit < 1 || p.debug.NoTopN || p.debug.NoTopScan {
		return nil
	}
	return p.pushOrder(n.Input, sorting.Order(n))
}

// pushOrder follows sort keys down to their scans, as long as dropping a row there only drops the rows derived from it,
// which have its keys. It stops at conditions that can fail, so that a bound does not hide their errors.
func (p *pushdown) pushOrder(n fragment.Node, keys []expr.OrderKey) (scans []*scan.TopN) {
	if len(keys) == 0 {
		return nil
	}
	switch x := n.(type) {
	case *fragment.Scan:
		if keys = keysWithin(keys, x.Output); len(keys) > 0 {
			p.top[x] = &scan.TopN{Keys: keys}
			return []*scan.TopN{p.top[x]}
		}
	case *fragment.Project:
		return p.pushOrder(x.Input, keysBelow(x, keysWithin(keys, len(x.Exprs))))
	case *fragment.Filter:
		if expr.Infallible(x.Cond) {
			return p.pushOrder(x.Input, keys)
		}
	case *fragment.Union:
		for _, branch := range x.Branches {
			scans = append(scans, p.pushOrder(branch, keys)...)
		}
	case *fragment.HashJoin:
		// The build side has been read before the first row arrives, and so before there is a bound.
		if expr.Infallible(x.Cond) && !slices.ContainsFunc(x.ProbeKeys, canFailOnRow) {
			return p.pushOrder(x.Probe, keysWithin(keys, len(x.Probe.Fields())))
		}
	}
	return scans
}

func canFailOnRow(e expr.Expr) bool { return !expr.Infallible(e) }

// keysWithin returns the leading keys that read only the first n columns.
func keysWithin(keys []expr.OrderKey, n int) []expr.OrderKey {
	for i, k := range keys {
		if slices.ContainsFunc(expr.Columns(k.Expr), func(c int) bool { return c < 0 || c >= n }) {
			return keys[:i]
		}
	}
	return keys
}

// maxKeyNodes bounds the size of a key, which each projection could double.
const maxKeyNodes = 64

// keysBelow rewrites keys in terms of the input of a projection, up to the first that becomes too large.
func keysBelow(n *fragment.Project, keys []expr.OrderKey) (below []expr.OrderKey) {
	for _, k := range keys {
		k.Expr = expr.Rewrite(k.Expr, func(e expr.Expr) expr.Expr {
			if c, ok := e.(*expr.Column); ok {
				return n.Exprs[c.Index]
			}
			return e
		})
		if expr.Size(k.Expr, maxKeyNodes) >= maxKeyNodes {
			break
		}
		below = append(below, k)
	}
	return below
}
