package api

// Headers of a statement's response. Clients send SessionHeader back with their next statement.
const (
	QueryIDHeader      = "Assay-Query-Id"
	CatalogIndexHeader = "Assay-Catalog-Index"
	EstimateHeader     = "Assay-Estimate"
	CacheHeader        = "Assay-Cache"
	SessionHeader      = "Assay-Session"
	WarningHeader      = "Assay-Warning" // also a trailer
)

// Trailers of a statement's response. Only a complete result has them.
const (
	RowsTrailer         = "Assay-Rows"
	BytesScannedTrailer = "Assay-Bytes-Scanned"
	StatusTrailer       = "Assay-Status" // always "ok"
)
