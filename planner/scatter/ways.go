package scatter

import "github.com/assaydb/assay/storage/ways"

// The special ways of this package; package ways says why they are counted.
var (
	wayShared        = ways.Taken("plan: shared subplan")
	wayExchange      = ways.Taken("exchange: rows kept by partition")
	wayExchangeSpill = ways.Taken("spill: exchange")
)
