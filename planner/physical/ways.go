package physical

import "github.com/assaydb/assay/storage/ways"

// Counters for this package's fast paths; see package ways.
var (
	wayTableCount    = ways.Taken("plan: count from the catalog")
	wayMetadata      = ways.Taken("plan: aggregates from the catalog")
	wayEager         = ways.Taken("plan: pre-aggregation below a join")
	wayEagerOuter    = ways.Taken("plan: pre-aggregation below a left join")
	wayEagerLinear   = ways.Taken("plan: totals converted after a lookup")
	wayRepeats       = ways.Taken("plan: fractions once for equal rows")
	wayDistinctBuild = ways.Taken("plan: distinct rows for a semi or anti join")
	wayUnionStates   = ways.Taken("plan: partial aggregation in the branches of a union")
	wayExpandedRows  = ways.Taken("plan: grouping sets over repeated rows")
	wayWindowJoin    = ways.Taken("plan: window totals as a join")
	wayNearest       = ways.Taken("plan: first matches by an ASOF join")
	wayDirectLookup  = ways.Taken("plan: the nearest time without a domain")
	wayHistory       = ways.Taken("plan: a window in place of all earlier matches")
	wayReduction     = ways.Taken("plan: a join's input reduced by the other's keys")
	wayLeftTopN      = ways.Taken("plan: top-N below a left join")
	wayLazySegments  = ways.Taken("plan: segments listed lazily")
	waySourceGroups  = ways.Taken("by source: groups")
	waySourceCounts  = ways.Taken("by source: distinct counts")
	waySourceWindows = ways.Taken("by source: windows")
	waySourceJoins   = ways.Taken("by source: joins")
)
