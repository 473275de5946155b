package window

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the algorithms; see package ways. Frame shapes are counted for a block's first partition only.
var (
	wayExtreme     = ways.Taken("window function: sliding min/max")
	wayCount       = ways.Taken("window function: prefix counts")
	wayDoubleTotal = ways.Taken("window: prefix sums of doubles")
	wayTotal       = ways.Taken("window function: prefix sums")
	wayDistinct    = ways.Taken("window function: sliding distinct values")
	wayStates      = ways.Taken("window function: aggregate states")
	wayGrowing     = ways.Taken("window function: growing frames")
	wayShrinking   = ways.Taken("window function: shrinking frames")
	waySliding     = ways.Taken("window function: sliding frames")
	wayChains      = ways.Taken("window function: frames built from each other")
	wayOrdered     = ways.Taken("window function: sliding order statistics")
	wayTree        = ways.Taken("window function: segment tree")
)
