package ingest

import (
	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/reject"
)

// Types that moved to subpackages.
type (
	Dialect       = dialect.Dialect
	TextLimits    = dialect.Limits
	Problem       = reject.Problem
	RejectFormat  = reject.Format
	AttachRequest = attach.Request
	Attached      = attach.Result
)

// Constants that moved to subpackages.
const (
	MaxLineBytes  = dialect.MaxLineBytes
	RejectsCSV    = reject.CSV
	RejectsNDJSON = reject.NDJSON
)
