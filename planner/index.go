package planner

import "github.com/assaydb/assay/planner/logical"

// mayReadIndex reports whether a plan of the statement may read covering indexes.
//
// An index has the rows of all hospitals in the order of their times. That rank would date a row for a reader whose
// times are masked, or whose view leaves them out. So a restricted reader never gets rows in that order.
func (s *execution) mayReadIndex(tree logical.Node, debug Debug) bool {
	if s.rollupUse == noRollups || debug.NoIndex || debug.NoRules {
		return false
	}
	seesAll := !s.footprint.restricted && s.req.Caller == nil
	return (seesAll || s.rollupUse == rollupsForProbes || hidesScanOrder(tree)) && s.scatter.ReadsOwnFiles()
}

// hidesScanOrder reports whether the order of a result follows from its values alone.
func hidesScanOrder(n logical.Node) bool {
	switch n := n.(type) {
	case *logical.Sort: // its keys include all that it shows
		return true
	case *logical.Aggregate:
		return len(n.Keys) == 0
	case *logical.Project, *logical.Filter, *logical.Barrier, *logical.Limit:
		return hidesScanOrder(n.Inputs()[0])
	}
	return false
}
