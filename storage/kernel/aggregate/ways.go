package aggregate

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	wayCountValidity = ways.Taken("count: validity bytes")

	waySumCodes       = ways.Taken("sum: codes of scattered groups")
	waySumCodeRuns    = ways.Taken("sum: runs of one code")
	waySumGroupRuns   = ways.Taken("sum: codes in runs of a group")
	waySumConstant    = ways.Taken("sum: constant")
	waySumCarry       = ways.EnteredLate("sum: carries beyond 64 bits")
	waySumUnsigned    = ways.Taken("sum: unsigned")
	waySumWide        = ways.Taken("sum: wide decimals")
	wayFloatWords     = ways.Taken("sum: doubles as integers")
	wayFloatWordsLeft = ways.LeftEarly("sum: doubles as integers")
	wayFloatBands     = ways.EnteredLate("sum: doubles in bands of size")

	wayFloatProducts = ways.Taken("variance: products of doubles as integers")
	wayMomentCodes   = ways.Taken("variance: codes")

	wayExtremeConstant = ways.Taken("min/max: constant")
	wayExtremeCodes    = ways.Taken("min/max: codes of scattered groups")
	wayExtremeSorted   = ways.Taken("min/max: sorted dictionary")
	wayTextRanks       = ways.Taken("min/max: ranks of texts")
	wayTextRanksLeft   = ways.LeftEarly("min/max: ranks of texts")

	waySketchCodes = ways.Taken("sketch: dictionary")
	waySketchDense = ways.EnteredLate("sketch: dense registers")

	wayModeCodes = ways.Taken("mode: dictionary")
	wayModeMap   = ways.EnteredLate("mode: map")

	wayWeightedCount    = ways.Taken("weighted rows: count")
	wayWeightedSum      = ways.Taken("weighted rows: sum")
	wayWeightedWide     = ways.Taken("weighted rows: sum of wide decimals")
	wayWeightedFloats   = ways.Taken("weighted rows: sum of doubles")
	wayWeightedVariance = ways.Taken("weighted rows: variance")
	wayWeightedProducts = ways.Taken("weighted rows: covariance")
	wayWeightedMode     = ways.Taken("weighted rows: mode")
)
