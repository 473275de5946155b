package join

import "github.com/assaydb/assay/storage/ways"

// Coverage counters for the fast paths of this package; see package ways.
var (
	wayJoinRanges         = ways.Taken("join: groups sorted for inequalities")
	wayJoinEnds           = ways.Taken("join: intervals that have ended are skipped")
	wayJoinTimes          = ways.Taken("join: search for the nearest time")
	wayJoinAhead          = ways.Taken("join: the keys of a small left side filter the right")
	wayJoinArranged       = ways.Taken("join: rows arranged by group")
	wayJoinRounds         = ways.Taken("join: further matches for unsatisfied rows")
	wayJoinArray          = ways.Taken("join: integers in an array")
	wayJoinIntegers       = ways.Taken("join: integers in a hash table")
	wayJoinHashes         = ways.Taken("join: general keys")
	wayJoinPacked         = ways.Taken("join: short texts as words")
	wayJoinFirstCodes     = ways.Taken("join: one build row per dictionary entry")
	wayJoinCodes          = ways.Taken("join: probe by dictionary codes")
	wayJoinCodesLeft      = ways.LeftEarly("join: probe by dictionary codes")
	wayJoinSwapped        = ways.Taken("join: sides swapped")
	wayJoinSwappedSpilled = ways.Merged("join: sides swapped", "spill")

	wayJoinSpill      = ways.Taken("spill: join")
	wayJoinSpillAgain = ways.Taken("spill: join, repartitioned")
)
