package quota

import (
	"context"
	"sync"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/batch"
)

// Engine runs SQL.
type Engine interface {
	Query(ctx context.Context, req *planner.Request) (*planner.Result, error)
}

// Query runs a statement within the limits on concurrent queries and rows.
func (a *Account) Query(ctx context.Context, engine Engine, req *planner.Request) (*planner.Result, error) {
	r, err := a.Reserve()
	if err != nil {
		return nil, err
	}
	return r.Query(ctx, engine, req)
}

// Reservation is the right to run one query.
type Reservation struct {
	account  *Account
	released sync.Once
}

// Reserve counts a query as running, for a caller that starts it later.
func (a *Account) Reserve() (*Reservation, error) {
	check := func(b budget, _ time.Time) *Exceeded {
		if limit := b.limits.ConcurrentQueries; limit > 0 && b.queries >= limit {
			return &Exceeded{Limit: Queries, Value: limit, Subject: b.subject}
		}
		return nil
	}
	if err := a.charge(check, func(b budget, _ time.Time) { b.queries++ }); err != nil {
		return nil, err
	}
	return &Reservation{account: a}, nil
}

// Release ends the reservation. It may be called twice.
func (r *Reservation) Release() {
	r.released.Do(func() {
		if len(r.account.budgets) == 0 {
			return
		}
		r.account.meter.mu.Lock()
		defer r.account.meter.mu.Unlock()
		for _, b := range r.account.budgets {
			b.queries--
		}
	})
}

// Query runs the statement and releases the reservation when it ends. The outcome of a change is never withheld.
func (r *Reservation) Query(ctx context.Context, engine Engine, req *planner.Request) (*planner.Result, error) {
	streaming := false
	defer func() {
		if !streaming {
			r.Release()
		}
	}()

	res, err := engine.Query(ctx, req)
	if streaming = err == nil && !res.Changed && len(r.account.budgets) > 0; streaming {
		res.Observe(func(b *batch.Batch) error { return r.account.chargeRows(b.NumSelected()) }, r.Release)
	}
	return res, err
}
