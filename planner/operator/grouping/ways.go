package grouping

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	wayKeyRuns     = ways.Taken("group keys: runs")
	wayKeyRunsLate = ways.EnteredLate("group keys: runs")
	wayKeyRunsLeft = ways.LeftEarly("group keys: runs")
	wayClusters    = ways.Taken("aggregation: rows ordered by group")

	wayHashLog           = ways.Taken("row log: by hash")
	wayHashLogLate       = ways.EnteredLate("row log: by hash")
	wayHashLogSpilled    = ways.Merged("row log: by hash", "spill")
	wayFilteredCalls     = ways.Taken("aggregation: rows divided among conditional calls")
	wayKeyRepeats        = ways.Taken("aggregation: one lookup for adjacent equal keys")
	wayLogWithWeights    = ways.Merged("row log: either", "weighted rows")
	wayDenseLog          = ways.Taken("row log: by number")
	wayDenseLogLate      = ways.EnteredLate("row log: by number")
	wayDenseLogLeft      = ways.LeftEarly("row log: by number")
	wayDenseLogWithHash  = ways.Merged("row log: by number", "by hash")
	wayDenseLogSpilled   = ways.Merged("row log: by number", "spill")
	wayIdentifierLog     = ways.Taken("row log: identifiers as numbers")
	wayIdentifierLogLeft = ways.LeftEarly("row log: identifiers as numbers")
	wayArenaTexts        = ways.Taken("row log: texts in an arena")
	wayLogRuns           = ways.Taken("row log: keys once per run")
	wayLogFlushed        = ways.Taken("row log: folded before the end")
	wayLogSpill          = ways.Taken("row log: rows spilled")
	wayLogSpillLeft      = ways.LeftEarly("row log: rows spilled")
	wayLogDeferred       = ways.Taken("row log: folding deferred")

	wayRadixMerge      = ways.Taken("aggregation: radix merge")
	wayLateHaving      = ways.Taken("aggregation: HAVING before rows are made")
	wayFirstGroups     = ways.Taken("aggregation: rows beyond the limit dropped")
	wayFirstGroupsLeft = ways.LeftEarly("aggregation: rows beyond the limit dropped")
	wayRareGroups      = ways.Taken("aggregation: rows of rare groups dropped")
	wayLateTop         = ways.Taken("aggregation: top-N before rows are made")

	wayAggSpill        = ways.Taken("aggregation spill: by key")
	wayAggSpillLogs    = ways.Merged("aggregation spill: by key", "row logs")
	wayAggSpillAgain   = ways.Taken("aggregation spill: partition divided again")
	wayAggSpillParts   = ways.Taken("aggregation spill: state in pieces")
	wayAggSpillForward = ways.Taken("aggregation spill: large group forwarded")
	waySpillByValue    = ways.Taken("aggregation spill: large group by value")
	waySpillSelection  = ways.Taken("aggregation spill: percentile in passes")
	waySpillBoth       = ways.Merged("aggregation spill: percentile in passes", "large group by value")
)
