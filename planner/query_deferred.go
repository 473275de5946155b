package planner

import (
	"context"
	"sync/atomic"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/storage/batch"
)

// deferredRows starts its plan at the first call of next; see Request.Deferred.
type deferredRows struct {
	exec *execution
	plan *physical.Plan
	rows atomic.Pointer[queryRows]
	err  error
}

func (d *deferredRows) next(ctx context.Context) (*batch.Batch, error) {
	if d.rows.Load() == nil && d.err == nil {
		rows, err := d.exec.startPlan(d.plan)
		d.rows.Store(rows)
		d.err = d.exec.annotateError(err)
	}
	if d.err != nil {
		return nil, d.err
	}
	return d.rows.Load().next(ctx)
}

func (d *deferredRows) stats() Stats {
	if rows := d.rows.Load(); rows != nil {
		return rows.stats()
	}
	return d.exec.planStats(d.plan)
}

func (d *deferredRows) close() error {
	if rows := d.rows.Load(); rows != nil {
		return rows.close()
	}
	d.exec.end()
	return nil
}
