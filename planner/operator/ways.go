package operator

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	waySetAside  = ways.Taken("by source: rows without a key set aside")
	wayCommon    = ways.Taken("projection: common subexpressions")
	wayEmptySide = ways.Taken("union: ends because a needed branch is empty")
	wayHeadroom  = ways.Taken("memory: a spill that leaves headroom")
	wayOverdraft = ways.Taken("memory: overdraft of a starved operator")
)
