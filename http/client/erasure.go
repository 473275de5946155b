package client

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/loop"
)

// Erasure is the report of an erasure or of its dry run. Only the dry run holds identifiers.
type Erasure struct {
	ID          string    `json:"id,omitempty"` // none in a dry run
	State       string    `json:"state"`        // planned, running, waiting or done
	By          string    `json:"by,omitempty"`
	RequestedAt time.Time `json:"requested_at"`
	Subjects    int       `json:"subjects"`
	// in a dry run: who was found nowhere, by position from 1
	Unmatched    []int          `json:"unmatched,omitempty"`
	KeepsHistory bool           `json:"keeps_history,omitempty"` // earlier versions stay readable, without the people
	Tables       []ErasureTable `json:"tables"`
	Places       []ErasurePlace `json:"places"`
	Error        string         `json:"error,omitempty"` // why the last attempt stopped; it is repeated

	Similar      []ErasureSimilar `json:"similar,omitempty"`       // in a dry run
	OtherNumbers []ErasureNumber  `json:"other_numbers,omitempty"` // in a dry run
	OthersErased int              `json:"other_numbers_erased,omitempty"`
	OthersRemain int              `json:"other_numbers_remaining,omitempty"`
	OthersIn     []string         `json:"other_numbers_in,omitempty"` // the tables with rows under the remaining ones
}

// ErasureSimilar is a stored number that differs only in leading zeros, case or blanks from a subject who has no rows.
type ErasureSimilar struct {
	Position   int    `json:"position"`             // of the subject in the request, from 1
	Identifier string `json:"identifier,omitempty"` // only for those who read it in clear
}

// ErasureNumber is a number that a subject has had before or since.
type ErasureNumber struct {
	Position   int    `json:"position"` // of the subject in the request, from 1
	Identifier string `json:"identifier"`
	Source     string `json:"source,omitempty"`
	Erased     bool   `json:"erased"` // the request includes it
}

// ErasureTable counts what an erasure removes from one table.
type ErasureTable struct {
	Name       string `json:"table"`
	Rows       int64  `json:"rows"`
	Rejects    int64  `json:"rejects"`    // rejected records that are blanked
	Deliveries int64  `json:"deliveries"` // live ones that are rewritten
	Held       int64  `json:"held"`       // held ones that are rewritten
	Versions   int64  `json:"versions"`   // earlier deliveries that can no longer be restored

	EarlierRows int64 `json:"earlier_rows"` // superseded, updated and deleted versions of results
}

// ErasurePlace is somewhere that data about a person can be.
type ErasurePlace struct {
	Name   string    `json:"place"`
	State  string    `json:"state"` // pending, done, until or beyond-reach
	Until  time.Time `json:"until,omitzero"`
	Detail string    `json:"detail"`
}

// Running reports whether queries may still show the people.
func (e *Erasure) Running() bool { return e.State == "running" }

// settled reports whether every place has its outcome, or a date for it.
func (e *Erasure) settled() bool {
	return !slices.ContainsFunc(e.Places, func(p ErasurePlace) bool { return p.State == "pending" })
}

// settleFor bounds the wait for places that are pending after the rewrite. A node that is up sweeps within moments,
// and one that is down may stay so for days.
const settleFor = 5 * time.Second

const erasuresPath = "/v1/erasures"

// PlanErasure reports what Erase would remove, and changes nothing.
func (c *Client) PlanErasure(ctx context.Context, subjects []api.ErasureSubject) (*Erasure, error) {
	out := &Erasure{}
	return out, c.Call(ctx, http.MethodPost, erasuresPath, api.ErasureRequest{Subjects: subjects, DryRun: true}, out)
}

// Erase starts to remove people from every table that has a subject. It cannot be undone.
func (c *Client) Erase(ctx context.Context, subjects []api.ErasureSubject) (*Erasure, error) {
	out := &Erasure{}
	return out, c.Call(ctx, http.MethodPost, erasuresPath, api.ErasureRequest{Subjects: subjects}, out)
}

// Erasure returns the report of an erasure.
func (c *Client) Erasure(ctx context.Context, id string) (*Erasure, error) {
	out := &Erasure{}
	return out, c.Call(ctx, http.MethodGet, erasuresPath+"/"+url.PathEscape(id), nil, out)
}

// Erasures lists the reports, newest first.
func (c *Client) Erasures(ctx context.Context) ([]Erasure, error) {
	return List[Erasure](ctx, c, erasuresPath)
}

// AwaitErasure returns the report once the erasure is no longer running. Like the erasure, it outlasts restarts of the
// server. It calls delayed whenever there is a new reason for a delay.
func (c *Client) AwaitErasure(ctx context.Context, id string, delayed func(reason string)) (*Erasure, error) {
	last := ""
	var waited time.Duration
	for backoff := pollBackoff(); ; {
		wait := backoff.Next()
		report, err := c.Erasure(ctx, id)
		reason := report.Error
		switch {
		case transient(err):
			reason = err.Error()
		case err != nil:
			return nil, err
		case report.Running():
		case report.settled() || waited >= settleFor:
			return report, nil
		default:
			waited += wait
		}
		if reason != "" && reason != last {
			delayed(reason)
			last = reason
		}

		if !loop.Sleep(ctx, wait) {
			return nil, ctx.Err()
		}
	}
}
