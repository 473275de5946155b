package sorting

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	waySortSpill     = ways.Taken("spill: sort")
	wayTopThreshold  = ways.Taken("sort: top-N threshold")
	wayTopSample     = ways.Taken("sort: top-N bound from a sample")
	wayWindowLabels  = ways.Taken("window: texts as dictionary codes")
	wayWindowParts   = ways.Taken("window: hash parts in memory")
	wayWindowSpill   = ways.Taken("spill: window by hash")
	wayWindowRuns    = ways.Taken("window: merged runs")
	wayWindowSorted  = ways.Taken("window: sorted input")
	wayWindowLarge   = ways.Taken("window: partition longer than a stretch")
	wayWindowTotals  = ways.Taken("window: totals without sorting")
	wayWindowHelpers = ways.Taken("window: one partition on several threads")
	wayWindowFirst   = ways.Taken("window: first rows pruned")

	waySortStreamed   = ways.Taken("sort: a scan in order")
	waySortStreamLeft = ways.LeftEarly("sort: a scan in order")

	wayWindowLeaders     = ways.Taken("window: leaderboard of all partitions")
	wayWindowLeadersLeft = ways.LeftEarly("window: leaderboard of all partitions")
)
