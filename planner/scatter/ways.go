package scatter

import "github.com/assaydb/assay/storage/ways"

// Counters for this package's fast paths; see package ways.
var (
	wayShared        = ways.Taken("plan: shared subplan")
	wayExchange      = ways.Taken("exchange: rows kept by partition")
	wayByNumber      = ways.Taken("exchange: identifiers hashed as numbers")
	wayExchangeSpill = ways.Taken("spill: exchange")
)
