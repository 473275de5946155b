package fragment

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// ReusableScan returns the one scan below n, if the rows of n for a segment depend only on that segment and on single
// rows from other stages, such as a scalar subquery's. Otherwise it returns nil.
func ReusableScan(n Node, stages []Fragment) *Scan {
	switch n := n.(type) {
	case *Scan:
		if !slices.Contains(n.Columns, schema.RowPositionID) { // positions depend on the other segments
			return n
		}
	case *Filter, *Project:
		return ReusableScan(n.Inputs()[0], stages)
	case *HashJoin:
		in, receives := n.Build.(*Receive)
		if receives && stages[in.Stage].Output.Kind == Broadcast && hasOneRow(stages[in.Stage].Root) {
			return ReusableScan(n.Probe, stages)
		}
	}
	return nil
}

func hasOneRow(n Node) bool {
	switch n := n.(type) {
	case *Project:
		return hasOneRow(n.Input)
	case *Aggregate:
		return len(n.Keys) == 0 && n.Mode != Partial
	case *Values:
		return len(n.Rows) == 1 && n.Feed == nil
	}
	return false
}
