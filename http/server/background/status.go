package background

import (
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// States of a background query.
const (
	StateQueued    = "QUEUED"
	StateRunning   = "RUNNING"
	StateSucceeded = "SUCCEEDED"
	StateFailed    = "FAILED"
	StateCanceled  = "CANCELED"
)

// Status describes a query to clients and is stored in query.json. It omits the SQL, which may contain patient data.
type Status struct {
	ID           schema.ID     `json:"id"`
	State        string        `json:"state"`
	Principal    string        `json:"who,omitempty"`
	Created      time.Time     `json:"created_at"`
	Ended        *time.Time    `json:"ended_at,omitempty"`
	Expires      *time.Time    `json:"expires_at,omitempty"`
	CatalogIndex uint64        `json:"catalog_index"`
	Rows         int64         `json:"rows"`
	ResultBytes  int64         `json:"result_bytes"`
	Stats        *encode.Stats `json:"stats,omitempty"`
	Error        *api.Problem  `json:"error,omitempty"`
	Expired      bool          `json:"expired,omitempty"`
	Zone         string        `json:"tz,omitempty"`

	// CanceledBy names the user who has canceled the query.
	CanceledBy string `json:"canceled_by,omitempty"`

	WaitsFor string  `json:"waits_for,omitempty"`
	Progress float64 `json:"progress,omitempty"` // the share of its estimate that it has read, unless that is withheld

	Warnings []planner.Warning `json:"warnings,omitempty"`

	Tables  []string     `json:"tables,omitempty"`  // and views that it read; system tables as assay.NAME
	Origins []api.Origin `json:"origins,omitempty"` // of each column, if it is a single SELECT
	Study   string       `json:"study,omitempty"`   // through which it read its patients, chosen or not

	AddedSigns int `json:"added_signs,omitempty"` // how many of the last columns signs=1 has added

	refusal error // why the caller may not read the result
}

func originsOf(res *planner.Result) (origins []api.Origin) {
	for _, o := range res.Origins {
		origin := api.Origin{Column: o.Column}
		if o.Table != "" {
			origin.Table = catalog.TableName(o.Database, o.Table)
		}
		origins = append(origins, origin)
	}
	return origins
}

func (status *Status) ended() bool { return status.Ended != nil }

// CheckResult returns the reason why the query has no result to read, or nil.
func (status *Status) CheckResult() error {
	switch {
	case status.refusal != nil:
		return status.refusal
	case status.Expired:
		return errs.New(errs.Gone, "result-expired", "the result of query %s has expired", status.ID).
			WithHint("run the query again")
	case !status.ended():
		return errs.New(errs.Conflict, "query-running", "query %s is %s: there is no result yet",
			status.ID, status.State)
	case status.State != StateSucceeded:
		return errs.New(errs.Conflict, "query-failed", "query %s is %s: there is no result", status.ID, status.State)
	}
	return nil
}
