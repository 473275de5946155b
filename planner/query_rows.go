package planner

import (
	"context"
	"sync/atomic"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
)

// queryRows streams a running plan, counts its rows and enforces max_rows.
type queryRows struct {
	*execution
	stream    operator.Stream
	plan      *physical.Plan
	maxRows   int64
	failed    error
	exhausted bool
	closed    bool

	returned atomic.Int64
	final    atomic.Pointer[Stats]
}

func (r *queryRows) next(ctx context.Context) (*batch.Batch, error) {
	if r.failed != nil || r.exhausted {
		return nil, r.failed
	}

	// The stream runs under the query's own context; a caller that gives up on this call gives up on the query.
	stop := context.AfterFunc(ctx, func() { r.cancel(context.Cause(ctx)) })
	r.client.Return()
	b, err := r.stream.Next(r.ctx)
	stop()
	if err == nil {
		err = r.refuseMistakesInRows()
	}
	switch {
	case err != nil:
		r.failed = r.annotateError(err)
		return nil, r.failed
	case b == nil:
		r.exhausted = true
		r.freezeStats()
		return nil, nil
	}

	if r.failed = checkRows(r.returned.Add(int64(b.NumSelected())), r.maxRows); r.failed != nil {
		return nil, r.failed
	}
	r.client.Leave()
	return b, nil
}

func checkRows(returned, limit int64) error {
	if limit <= 0 || returned <= limit {
		return nil
	}
	return errs.New(errs.Limit, errcode.RowLimitExceeded, "the result has more than %s (max_rows)",
		plural.Count(limit, "row")).WithHint("add LIMIT, aggregate, or raise max_rows")
}

func (r *queryRows) stats() Stats {
	if done := r.final.Load(); done != nil {
		return *done
	}
	return r.liveStats()
}

func (r *queryRows) liveStats() Stats {
	s := r.planStats(r.plan)
	s.RowsReturned = r.returned.Load()
	tree := r.stream.Stats()
	t := r.meter.withEarlier(tree)
	s.RowsScanned, s.BytesScanned = t.RowsScanned, t.BytesScanned
	s.SegmentsPruned += t.SegmentsPruned
	s.RowGroupsTotal, s.RowGroupsPruned = t.RowGroupsTotal, t.RowGroupsPruned
	s.Nodes = max(1, len(collectNodes(tree, map[string]bool{})))
	return s
}

func collectNodes(s *operator.Stats, seen map[string]bool) map[string]bool {
	if s == nil {
		return seen
	}
	if s.Node != "" {
		seen[s.Node] = true
	}
	for _, in := range s.Inputs {
		collectNodes(in, seen)
	}
	return seen
}

// freezeStats copies the counters before the stream is closed.
func (r *queryRows) freezeStats() {
	if r.final.Load() == nil {
		s := r.liveStats()
		r.final.Store(&s)
	}
}

func (r *queryRows) close() error {
	if r.closed {
		return nil
	}
	r.closed = true
	if !r.exhausted && r.failed == nil {
		r.tracker.Abandon()
		r.tracker.NoteCanceler(context.Cause(r.ctx))
	}
	r.freezeStats()
	err := r.stream.Close()
	s := r.stats()
	r.end()
	r.log.Info("query ended", "query", r.id, "rows", s.RowsReturned, "rows_scanned", s.RowsScanned,
		"bytes_scanned", s.BytesScanned,
		"elapsed", s.Elapsed, "complete", r.exhausted, "code", codeOf(r.failed))
	return err
}
