package quantile

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	wayWeightedQuantile = ways.Taken("weighted rows: percentile")

	wayQuantileNarrow    = ways.Taken("percentile: 32-bit values")
	wayQuantileWidths    = ways.Merged("percentile: 32-bit values", "64-bit values")
	wayQuantileCodes     = ways.Taken("percentile: codes")
	wayQuantileSorted    = ways.Taken("percentile: batch sorted by group")
	wayQuantileScattered = ways.Taken("percentile: scattered groups")
	wayQuantileMixed     = ways.Merged("percentile: scattered groups", "runs")
	wayQuantileLinked    = ways.Taken("percentile: log taken over")
	wayQuantileCopied    = ways.Taken("percentile: groups copied")
	wayCountedLate       = ways.EnteredLate("percentile: counted values")
	wayCountedLeft       = ways.LeftEarly("percentile: counted values")
	wayCountedMixed      = ways.Merged("percentile: counted values", "single values")
	wayQuantileTexts     = ways.Taken("percentile: texts")
	wayQuantileWidened   = ways.Taken("percentile: decimals beyond 64 bits")
)
