package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

const (
	// minLookupRows is the size from which a table costs more to join in full than a second top-N does.
	minLookupRows = 1 << 12
	// maxEarlyRows bounds the rows, and the expected ties, that a top-N below a join passes on from one thread.
	maxEarlyRows = 1 << 14
)

// earlyTopN adds a top-N below left joins. Each left row yields at least one joined row, so only the first left rows
// and their ties can come first. The joins then swap sides and filter their right scans by those few keys, which they
// can do only on one node.
type earlyTopN struct {
	opts *Options
	snap Snapshot
}

// limitLeftSide returns the input of a top-N with a second one below its left joins, or nil.
func (e earlyTopN) limitLeftSide(n *logical.Sort) logical.Node {
	rows := n.Count + n.Offset
	if e.opts.NoTopN || e.opts.Nodes > 1 || n.Count <= 0 || rows > maxEarlyRows {
		return nil
	}

	keys := slices.Clone(n.Keys)
	if n.Ties > 0 {
		keys = keys[:n.Ties]
	}
	for c := range n.Input.Fields() { // the operator breaks ties in this order
		if n.Ties == 0 && !slices.ContainsFunc(keys, func(k logical.SortKey) bool { return k.Column == c }) {
			keys = append(keys, logical.SortKey{Column: c})
		}
	}
	return e.limitBelow(n.Input, keys, rows, false)
}

// limitBelow inserts the top-N as deep in n as it can. pays is set once a join with a large table is above.
func (e earlyTopN) limitBelow(n logical.Node, keys []logical.SortKey, rows int64, pays bool) logical.Node {
	switch x := n.(type) {
	case *logical.Project:
		if in := e.limitBelow(x.Input, logical.KeysBelow(keys, x.Exprs), rows, pays); in != nil {
			return &logical.Project{Input: in, Exprs: x.Exprs, Names: x.Names}
		}
	case *logical.Join:
		if x.Kind != logical.LeftJoin {
			break
		}
		left, width := keys, len(x.Left.Fields())
		if i := slices.IndexFunc(keys, func(k logical.SortKey) bool { return k.Column >= width }); i >= 0 {
			left = keys[:i]
		}
		if in := e.limitBelow(x.Left, left, rows, pays || e.readsLargeTable(x.Right)); in != nil {
			return &logical.Join{Kind: x.Kind, Left: in, Right: x.Right, On: x.On}
		}
	}

	if !pays || !e.hasFewTies(n, keys) {
		return nil
	}
	wayLeftTopN.Hit()
	return &logical.Sort{Input: n, Keys: keys, Count: rows, Ties: len(keys)}
}

func (e earlyTopN) readsLargeTable(n logical.Node) bool {
	if s, ok := n.(*logical.Scan); ok {
		return s.RowFilter == nil && e.snap.Totals(s.Table.ID).Rows >= minLookupRows
	}
	return slices.ContainsFunc(n.Inputs(), e.readsLargeTable)
}

// hasFewTies reports whether statistics expect few rows of n per value of one of the keys.
func (e earlyTopN) hasFewTies(n logical.Node, keys []logical.SortKey) bool {
	return slices.ContainsFunc(keys, func(k logical.SortKey) bool {
		s, column := scanOf(n, k.Column)
		if s == nil || s.RowFilter != nil || e.opts.Column == nil { // the plan must not depend on hidden rows
			return false
		}
		stats, ok := e.opts.Column(s.Table, s.Columns[column])
		return ok && stats.Distinct*maxEarlyRows >= e.snap.Totals(s.Table.ID).Rows
	})
}

// scanOf traces an output column of n to a scan and its column there. It returns nil for a computed one.
func scanOf(n logical.Node, column int) (*logical.Scan, int) {
	switch x := n.(type) {
	case *logical.Scan:
		return x, column
	case *logical.Filter:
		return scanOf(x.Input, column)
	case *logical.Project:
		if c, ok := x.Exprs[column].(*expr.Column); ok {
			return scanOf(x.Input, c.Index)
		}
	case *logical.Join:
		if width := len(x.Left.Fields()); column >= width {
			return scanOf(x.Right, column-width)
		}
		return scanOf(x.Left, column)
	}
	return nil, 0
}
