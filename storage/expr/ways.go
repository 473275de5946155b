package expr

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths; see package ways.
var (
	wayDictionary     = ways.Taken("expression: once per dictionary entry")
	wayDictionaryLate = ways.EnteredLate("expression: once per dictionary entry")
	wayNarrowResults  = ways.Taken("expression: wide decimals in 64 bits")
	wayWideArithmetic = ways.Taken("expression: wide decimals in 128 bits")
	wayEstimates      = ways.Taken("expression: fractions by estimates")
	wayIntoBranches   = ways.Taken("expression: function moved into a CASE")
	waySwitch         = ways.Taken("expression: rows sorted by the constant they equal")
	wayFewRows        = ways.Taken("expression: a copy of few rows")
	wayShared         = ways.Taken("expression: a repeated part once")
	wayPairs          = ways.Taken("expression: once per pair of dictionary entries")
	wayOperandCodes   = ways.Taken("expression: once per entry of computed operands")
	wayChoiceCodes    = ways.Taken("expression: choice of texts as codes")
	wayByDay          = ways.Taken("expression: once per day")
	wayCodeFilter     = ways.Taken("expression: filter by dictionary codes")
	wayRunArithmetic  = ways.Taken("expression: arithmetic over runs")
	wayDailyTexts     = ways.Taken("expression: date format once per day")
	wayInterval       = ways.Taken("expression: bounds of a column in one pass")
	wayDatePartCodes  = ways.Taken("expression: date parts as codes")
)
