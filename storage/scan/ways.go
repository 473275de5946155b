package scan

import "github.com/assaydb/assay/storage/ways"

// The special ways of this package; package ways says why they are counted.
var (
	wayTotals       = ways.Taken("scan: totals from statistics")
	wayTotalsLate   = ways.EnteredLate("scan: totals from statistics")
	wayTotalsLeft   = ways.LeftEarly("scan: totals from statistics")
	wayTotalsMerged = ways.Merged("scan: totals from statistics", "weighted values")
	wayWeighted     = ways.Taken("scan: weighted values")
	wayWeightedLate = ways.EnteredLate("scan: weighted values")
	wayWeightedLeft = ways.LeftEarly("scan: weighted values")
	wayGroupPruned  = ways.Taken("scan: row group pruned")
	wayBloom        = ways.Taken("scan: bloom filter")
	wayPagePruned   = ways.Taken("scan: page pruned")
	wayPagePasses   = ways.Taken("scan: page passes unfiltered")
	wayTopRows      = ways.Taken("scan: top-N")
	wayDeadRows     = ways.Taken("scan: dead rows")
	wayJoinKeys     = ways.Taken("scan: join keys")
	wayJoinKeysLeft = ways.LeftEarly("scan: join keys")
	wayWidened      = ways.Taken("scan: widened column")
	wayIdentifiers  = ways.Taken("scan: identifiers as numbers")
	wayUUIDs        = ways.Taken("scan: UUIDs as numbers")
)

// countWay counts how a row group is given, and how that differs from the previous one. A row group that is done as
// soon as it is decided was answered by totals.
func (s *standing) countWay() {
	changed := func(from, to standState) bool { return s.before == from && s.state == to }
	wayTotals.HitIf(s.state == standDone)
	wayTotalsLate.HitIf(changed(standRows, standDone))
	wayTotalsLeft.HitIf(changed(standDone, standRows))
	wayTotalsMerged.HitIf(changed(standDone, standValues) || changed(standValues, standDone))
	wayWeighted.HitIf(s.state == standValues)
	wayWeightedLate.HitIf(changed(standRows, standValues))
	wayWeightedLeft.HitIf(changed(standValues, standRows))
	s.before = s.state
}
