package api

import "net/http"

// Headers of a statement's response. Clients send SessionHeader back with their next statement.
const (
	QueryIDHeader      = "Assay-Query-Id"
	CatalogIndexHeader = "Assay-Catalog-Index"
	EstimateHeader     = "Assay-Estimate"
	CacheHeader        = "Assay-Cache"
	SessionHeader      = "Assay-Session"
	StudyHeader        = "Assay-Study"    // the request has only the role of this study
	WarningsHeader     = "Assay-Warnings" // "shown" if the client shows warnings, so that strict warnings do not apply
	DialectHeader      = "Assay-Dialect"  // replaces the user's, for a program that writes its own SQL
	FromHeader         = "Assay-From"     // the console's page, for the history of queries
	WarningHeader      = "Assay-Warning"  // also a trailer
)

// Trailers of a statement's response. Only a complete result has them.
const (
	RowsTrailer         = "Assay-Rows"
	BytesScannedTrailer = "Assay-Bytes-Scanned"
	StatusTrailer       = "Assay-Status" // always "ok"
)

// FooterHeader asks for the trailers and all warnings at the end of a streamed result, because proxies drop trailers.
// Its value is a random text. The result is followed by FooterMark, and then by an http.Header in JSON.
const FooterHeader = "Assay-Footer"

// ErrorFooter is the only member of the footer of a result that has failed. It has the error's code. The connection is
// broken off all the same.
const ErrorFooter = "Assay-Error"

// FooterMark returns what separates a result from its footer, given the headers of the request.
func FooterMark(request http.Header) []byte { return []byte("\x1e" + request.Get(FooterHeader)) }
