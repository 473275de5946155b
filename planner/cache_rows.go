package planner

import (
	"cmp"
	"context"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
)

// fillingRows copies a result into the cache as it streams.
type fillingRows struct {
	rowSource
	exec   *execution
	fill   *cacheFill
	cached *cachedQuery // nil once stored
	size   int64
}

func (r *fillingRows) next(ctx context.Context) (*batch.Batch, error) {
	r.fill.Resume()
	b, err := r.rowSource.next(ctx)
	switch {
	case r.exec.ctx.Err() != nil: // that is no fault of the query, so another caller takes over
		r.fill.Close()
	case err != nil:
		r.fill.Abandon()
	case b != nil:
		b = r.fill.Add(b)
		r.fill.Pause()
	case r.cached != nil:
		r.cached.raised = r.exec.env.Warnings.Since(0)
		r.fill.Store(r.cached, r.size)
		r.cached = nil
	}
	return b, err
}

// cachedRows streams a cached result. It needs no permit, but ends with its statement like any other.
type cachedRows struct {
	*execution
	cached  *cachedQuery
	batches []*batch.Batch
	failed  error
	closed  bool

	returned atomic.Int64
}

func (r *cachedRows) next(ctx context.Context) (*batch.Batch, error) {
	r.raise(r.cached.raised)
	r.failed = cmp.Or(r.failed, r.refuseMistakesInRows())
	if r.failed != nil || len(r.batches) == 0 {
		return nil, r.failed
	}
	if err := cmp.Or(r.ctx.Err(), ctx.Err()); err != nil {
		r.failed = r.annotateError(err)
		return nil, r.failed
	}

	b := *r.batches[0]
	r.batches = r.batches[1:]
	r.failed = checkRows(r.returned.Add(int64(b.Len)), stricterLimit(r.limits.MaxRows, r.req.MaxRows))
	if r.failed != nil {
		return nil, r.failed
	}
	return &b, nil
}

func (r *cachedRows) stats() Stats {
	total := r.cached.estimate.SegmentsTotal
	return Stats{
		SegmentsTotal: total, SegmentsPruned: total, RowsReturned: r.returned.Load(),
		Elapsed: r.now().Sub(r.started), Nodes: 1, Cache: "hit",
	}
}

func (r *cachedRows) close() error {
	if !r.closed {
		r.closed = true
		r.end()
		r.log.Info("query ended", "query", r.id, "rows", r.returned.Load(), "cache", "hit", "code", codeOf(r.failed))
	}
	return nil
}
