package api

// Headers of a statement's response. Clients send SessionHeader back with their next statement.
const (
	QueryIDHeader      = "Assay-Query-Id"
	CatalogIndexHeader = "Assay-Catalog-Index"
	EstimateHeader     = "Assay-Estimate"
	SessionHeader      = "Assay-Session"
	WarningHeader      = "Assay-Warning" // also a trailer
)

// Trailers of a statement's response. Only a complete result has them.
const (
	RowsTrailer         = "Assay-Rows"
	BytesScannedTrailer = "Assay-Bytes-Scanned"
	StatusTrailer       = "Assay-Status" // always "ok"
)

// Stats describes the work done by a query.
type Stats struct {
	RowsScanned     int64   `json:"rows_scanned"`
	BytesScanned    int64   `json:"bytes_scanned"`
	SegmentsTotal   int64   `json:"segments_total"`
	SegmentsPruned  int64   `json:"segments_pruned"`
	RowGroupsTotal  int64   `json:"row_groups_total"`
	RowGroupsPruned int64   `json:"row_groups_pruned"`
	ElapsedMS       float64 `json:"elapsed_ms"`
	Nodes           int     `json:"nodes"`
	Cache           string  `json:"cache"`
	Withheld        bool    `json:"withheld,omitempty"` // the counts are zero, since they would reveal hidden data
}
