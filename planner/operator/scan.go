package operator

import (
	"context"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/priority"
	"github.com/assaydb/assay/storage/scan"
)

// scanOp wraps one storage reader.
type scanOp struct {
	rt     *Runtime
	reader scan.Reader
	worker priority.Worker
	stats  *Counters
	output int
	out    batch.Batch
}

// ScanHints is what the operators above a scan have pushed down into it.
type ScanHints struct {
	Top        *scan.TopN        // only the first rows in this order are needed
	Limited    bool              // a LIMIT may end the scan early
	Order      []expr.OrderKey   // all rows are needed, but preferably in this order
	Numbered   []int             // text columns that may be returned as batch.Numbered
	Keys       []*scan.KeyFilter // runtime join filters
	Projection []expr.Expr       // all that is computed from the rows; nil if unknown
}

// NewScan opens a storage scan whose workers share its row groups.
func NewScan(r *Runtime, n *fragment.Scan, hints ScanHints) (*Pipe, error) {
	req := &scan.Request{
		Table:          n.Table,
		Columns:        n.Columns,
		Output:         n.Output,
		Filter:         n.Filter,
		Segments:       n.Segments,
		Ordinal:        n.Ordinal,
		Zone:           r.ExprEnv.Zone.String(),
		Projection:     hints.Projection,
		Top:            hints.Top,
		Limited:        hints.Limited,
		Order:          hints.Order,
		Numbered:       hints.Numbered,
		PreAggregation: n.PreAggregation,
		Keys:           hints.Keys,
		InPlace:        true,
		Warnings:       r.ExprEnv.Warnings,
		Disabled:       r.disabled,
	}
	if n.Source != nil {
		req.Source, req.SourceCount = n.Source.All(), n.Source.Count()
	}

	sc, err := r.Env.Storage.Scan(r.ctx, req)
	if err != nil {
		return nil, err
	}

	r.closers = append(r.closers, sc.Close)
	c := &Counters{Name: "Scan", Detail: n.Table.Name}
	c.scan = func() *scan.Stats { s := sc.Stats(); return &s }
	p := &Pipe{Fields: n.Fields(), Stats: c}
	for range r.scanReaders(n) {
		worker := priority.Worker{Ticket: r.Ticket}
		p.Workers = append(p.Workers, &scanOp{rt: r, reader: sc.Reader(), worker: worker, stats: c, output: n.Output})
	}
	return p, nil
}

// rowsPerReader is the number of rows in a task that justify another reader. Each reader builds its own groups, which
// must be merged later, and other nodes already provide parallelism.
const rowsPerReader = 1 << 19

// scanReaders returns the number of parallel readers for a scan.
func (r *Runtime) scanReaders(n *fragment.Scan) int {
	if !r.Distributed || n.Source != nil {
		return r.Env.Parallelism
	}
	rows := int64(0)
	for i := range n.Segments {
		rows += n.Segments[i].Rows
	}
	return int(min(int64(r.Env.Parallelism), rows/rowsPerReader+1))
}

func (s *scanOp) Next(ctx context.Context) (*batch.Batch, error) {
	for {
		if err := s.worker.AwaitTurn(ctx); err != nil {
			return nil, err
		}
		begin := time.Now()
		b, err := s.reader.Next(ctx)
		s.stats.CountTime(begin)
		s.rt.discountStoreWait()
		if b == nil || err != nil {
			s.worker.Finish()
			return nil, err
		}
		if b.NumSelected() == 0 {
			continue
		}
		s.out = batch.Batch{Cols: b.Cols[:s.output], Len: b.Len, Sel: b.Sel}
		s.stats.CountOutput(&s.out)
		return &s.out, nil
	}
}

// MaxPushedLimit is the largest top-N that is pushed into an aggregation, and whose keys a sort holds unreserved.
const MaxPushedLimit = 1 << 16
