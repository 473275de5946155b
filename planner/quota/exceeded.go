package quota

import (
	"fmt"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// The names of the limits.
const (
	Requests = "requests_per_second"
	Queries  = "concurrent_queries"
	Rows     = "rows_per_hour"
	Bytes    = "bytes_per_hour"
)

// Exceeded is the cause of every refusal, which has the kind errs.Busy.
type Exceeded struct {
	Limit      string
	Value      int64
	Subject    string        // the user or network
	RetryAfter time.Duration // in whole seconds; only a suggestion for Queries
}

// Error names the limit and says when it frees.
func (e *Exceeded) Error() string {
	frees := "in " + e.RetryAfter.String()
	if e.Limit == Queries {
		frees = "when a running query ends"
	}
	return fmt.Sprintf("this would exceed %s=%d for %s on this node; the limit frees %s",
		e.Limit, e.Value, e.Subject, frees)
}

func (e *Exceeded) refusal() error {
	e.RetryAfter = max(time.Second, (e.RetryAfter + time.Second - 1).Truncate(time.Second))

	err := errs.New(errs.Busy, "quota-exceeded", "%w", e)
	err.MySQL = 1226
	if e.Limit == Rows || e.Limit == Bytes {
		return err.WithHint("select less, or ask an administrator to raise the limit")
	}
	return err
}
