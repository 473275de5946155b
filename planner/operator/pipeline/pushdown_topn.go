package pipeline

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator/sorting"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/scan"
)

// pushTopN tells the scans below a sort with a limit how their rows will be ordered, and returns them for the sort to
// set their bounds.
func (p *pushdown) pushTopN(n *fragment.Sort, streams bool) (scans []*scan.TopN) {
	if n.Limit < 0 || n.Offset+n.Limit < 1 || p.debug.NoTopN || p.debug.NoTopScan {
		return nil
	}
	order := sorting.Order(n)
	if streams {
		if n.Input.(*fragment.Scan).Filter == nil {
			return nil // nothing is ever sorted
		}
		order = order[:1] // the scan would begin where the other columns promise the first rows
	}
	followKeys(n.Input, order, func(leaf *fragment.Scan, keys []expr.OrderKey) {
		p.top[leaf] = &scan.TopN{Keys: keys}
		scans = append(scans, p.top[leaf])
	})
	return scans
}

// pushWindowOrder asks the scans below a window with a per-partition limit for its first rows first. For each patient's
// latest result they then start with the latest, and the window can drop most others as they come.
func (p *pushdown) pushWindowOrder(n *fragment.Window) {
	if n.First.By == window.AllRows || n.Sorted || p.debug.NoWindowFirst {
		return
	}
	order := sorting.Order(&fragment.Sort{Input: n.Input, Keys: n.Order})
	followKeys(n.Input, order[:min(len(order), len(n.Order))], func(leaf *fragment.Scan, keys []expr.OrderKey) {
		p.order[leaf] = keys
	})
}

// followKeys follows sort keys down to their scans, as long as dropping a row there only drops the rows derived from
// it, which have its keys. It stops at conditions that can fail, so that a bound does not hide their errors.
func followKeys(n fragment.Node, keys []expr.OrderKey, visit func(*fragment.Scan, []expr.OrderKey)) {
	if len(keys) == 0 {
		return
	}
	switch x := n.(type) {
	case *fragment.Scan:
		if keys = keysWithin(keys, x.Output); len(keys) > 0 {
			visit(x, keys)
		}
	case *fragment.Project:
		followKeys(x.Input, keysBelow(x, keysWithin(keys, len(x.Exprs))), visit)
	case *fragment.Filter:
		if expr.Infallible(x.Cond) {
			followKeys(x.Input, keys, visit)
		}
	case *fragment.SetAside:
		followKeys(x.Input, keys, visit)
	case *fragment.Union:
		for _, branch := range x.Branches {
			followKeys(branch, keys, visit)
		}
	case *fragment.HashJoin:
		// The build side has been read before the first row arrives, and so before there is a bound.
		if expr.Infallible(x.Cond) && !slices.ContainsFunc(x.ProbeKeys, canFailOnRow) {
			followKeys(x.Probe, keysWithin(keys, len(x.Probe.Fields())), visit)
		}
	}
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
