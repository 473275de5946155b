package api

import (
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Problem is the body of every error response (RFC 9457).
type Problem struct {
	Type        string         `json:"type"`
	Title       string         `json:"title"`
	Status      int            `json:"status"`
	Detail      string         `json:"detail"`
	Code        string         `json:"code"` // stable, unlike Detail
	Hint        string         `json:"hint,omitempty"`
	Docs        string         `json:"docs,omitempty"` // the path of the code's entry in the server's manual
	SQL         *errs.SQLPos   `json:"sql,omitempty"`
	Suggestions []string       `json:"suggestions,omitempty"`
	MySQL       *MySQLCode     `json:"mysql,omitempty"`
	Estimate    *errs.Estimate `json:"estimate,omitempty"` // set for scan-limit-exceeded
	Quota       *Quota         `json:"quota,omitempty"`    // set for quota-exceeded

	// For a refusal that accept= would end: the warnings of the answer, and a statement that is not refused.
	Doubts       []Doubt `json:"doubts,omitempty"`
	CorrectedSQL string  `json:"corrected_sql,omitempty"`
	Assumes      string  `json:"assumes,omitempty"` // what CorrectedSQL takes for granted

	*FormResult // set if a multi-file form failed
}

// Doubt is a reason why a figure may be wrong. Its code is what accept= takes.
type Doubt struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Found   string `json:"found,omitempty"` // the tests and their counts, if the caller may learn them
}

// ErrorDocs returns the path at which a server explains an error code.
func ErrorDocs(code string) string { return "/docs/errors#" + code }

// MySQLCode identifies the equivalent MySQL error.
type MySQLCode struct {
	Errno    int    `json:"errno"`
	SQLState string `json:"sqlstate"`
}

// Quota names the limit that refused a request.
type Quota struct {
	Limit      string `json:"limit"` // a field of Limits
	Value      int64  `json:"value"`
	Subject    string `json:"subject"` // the user or network
	RetryAfter int    `json:"retry_after_seconds"`

	Remaining *int64    `json:"remaining,omitempty"` // bytes left of a budget, unless they are withheld
	RenewsAt  time.Time `json:"renews_at,omitzero"`  // of a budget
}
