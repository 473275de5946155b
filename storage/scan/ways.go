package scan

import "github.com/assaydb/assay/storage/ways"

// Counters of this package's fast paths; see package ways.
var (
	wayTotals       = ways.Taken("scan: totals from statistics")
	wayTotalsLate   = ways.EnteredLate("scan: totals from statistics")
	wayTotalsLeft   = ways.LeftEarly("scan: totals from statistics")
	wayTotalsMerged = ways.Merged("scan: totals from statistics", "weighted values")
	wayWeighted     = ways.Taken("scan: weighted values")
	wayWeightedLate = ways.EnteredLate("scan: weighted values")
	wayWeightedLeft = ways.LeftEarly("scan: weighted values")
	wayFoldedRuns   = ways.Taken("scan: runs as weighted rows")
	wayGroupPruned  = ways.Taken("scan: row group pruned")
	wayBloom        = ways.Taken("scan: bloom filter")
	wayPagePruned   = ways.Taken("scan: page pruned")
	wayPagePasses   = ways.Taken("scan: page passes unfiltered")
	wayTopRows      = ways.Taken("scan: top-N")
	wayTopPages     = ways.Taken("scan: top-N prunes a page")
	wayTopBackwards = ways.Taken("scan: top-N from the last page")
	wayReadAhead    = ways.Taken("scan: read-ahead")
	waySplit        = ways.Taken("scan: row group split among readers")
	wayDeadRows     = ways.Taken("scan: dead rows")
	wayJoinKeys     = ways.Taken("scan: join keys")
	wayCachedRows   = ways.Taken("scan: selected rows of a cached page")
	wayStandIn      = ways.Taken("scan: one value stands in for a column")
	wayJoinTexts    = ways.Taken("scan: join keys that are texts")
	wayJoinRange    = ways.Taken("scan: the range of a join")
	wayJoinKeysLeft = ways.LeftEarly("scan: join keys")
	wayWidened      = ways.Taken("scan: widened column")
	wayIdentifiers  = ways.Taken("scan: identifiers as numbers")
	wayUUIDs        = ways.Taken("scan: UUIDs as numbers")
)

// countWay counts the mode chosen for a row group and any change from the previous one. A row group that is done right
// after the choice was served from totals.
func (s *preAggCursor) countWay() {
	changed := func(from, to emitMode) bool { return s.previous == from && s.state == to }
	wayTotals.HitIf(s.state == emitDone)
	wayTotalsLate.HitIf(changed(emitRows, emitDone))
	wayTotalsLeft.HitIf(changed(emitDone, emitRows))
	wayTotalsMerged.HitIf(changed(emitDone, emitValues) || changed(emitValues, emitDone))
	wayWeighted.HitIf(s.state == emitValues)
	wayWeightedLate.HitIf(changed(emitRows, emitValues))
	wayWeightedLeft.HitIf(changed(emitValues, emitRows))
	s.previous = s.state
}
