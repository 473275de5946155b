package schedule

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// The states of a Run.
const (
	Queued    = "queued"
	Running   = "running"
	Retrying  = "retrying"
	Succeeded = "succeeded"
	Failed    = "failed"
)

// The triggers of a Run.
const (
	byCron     = "cron"
	byDelivery = "delivery"
	byPeriod   = "period_complete"
	byReminder = "reminder"
	byHand     = "manual"
)

// Run is one due execution of a schedule, with all its attempts. It holds no value from any row.
type Run struct {
	ID      string    `json:"id"`
	Number  int64     `json:"number"`  // from 1, in the order in which the runs became due
	Trigger string    `json:"trigger"` // cron, delivery, period_complete, reminder or manual
	DueAt   time.Time `json:"due_at"`
	Source  string    `json:"source,omitempty"`
	Period  string    `json:"period,omitempty"`

	State     string    `json:"state"` // queued, running, retrying, succeeded or failed
	Attempts  int       `json:"attempts"`
	Node      string    `json:"node,omitempty"` // of the latest attempt
	StartedAt time.Time `json:"started_at,omitzero"`
	RetryAt   time.Time `json:"retry_at,omitzero"`
	WaitsFor  string    `json:"waits_for,omitempty"` // an earlier run that must be retried first
	EndedAt   time.Time `json:"ended_at,omitzero"`
	Error     *Failure  `json:"error,omitempty"`

	Rows     int64    `json:"rows"`               // returned or changed
	NewRows  *int64   `json:"new_rows,omitempty"` // set with Spec.OncePer
	Warnings []string `json:"warnings,omitempty"` // the codes of the statement's warnings
	File     string   `json:"file,omitempty"`
	Notified int      `json:"notified,omitempty"` // destinations that have accepted the notice
}

// Ended reports whether the run will not be attempted again.
func (r *Run) Ended() bool { return r.State == Succeeded || r.State == Failed }

// Failure says why an attempt or a trigger failed.
type Failure struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

const maxMessageBytes = 500

// failureOf drops every message that might quote a cell. The history is in the catalog, out of reach of DELETE.
func failureOf(err error) *Failure {
	if err == nil {
		return nil
	}

	e := cmp.Or(errs.As(err), &errs.Error{Code: "internal"})
	text := "the message is not kept, because it may quote data; run the statement yourself to see it"
	safeKinds := []errs.Kind{
		errs.NotFound, errs.Denied, errs.Unauthed, errs.Conflict, errs.Busy, errs.Unavailable, errs.DiskFull,
		errs.Canceled, errs.Timeout,
	}
	safeCodes := []string{
		"bad-schedule", "bad-setting", "unknown-column", "column-count", "scan-limit-exceeded", catalog.CodeOverQuota,
	}
	if slices.Contains(safeKinds, e.Kind) || slices.Contains(safeCodes, e.Code) {
		text = e.Error()
	}
	return &Failure{e.Code, strings.ToValidUTF8(text[:min(len(text), maxMessageBytes)], "")}
}

// backoff returns the pause after a number of failures: 1, 4, 16 seconds and so on, up to an hour.
func backoff(failures int) time.Duration { return min(time.Second<<min(2*(failures-1), 12), time.Hour) }
