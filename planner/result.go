package planner

import (
	"context"
	"time"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Result is an accepted statement: its columns are known and its rows come from Next. It belongs to one goroutine. Close must be
// called; it cancels what still runs.
type Result struct {
	QueryID      schema.ID
	Fields       []batch.Field
	CatalogIndex uint64 // the snapshot the statement ran on, or the index after the change it made
	Estimate     Estimate
	Warnings     []Warning       // grows with Next; complete once Next has returned the end
	Changed      bool            // the statement changed the catalog
	Session      *sessions.State // the updated session; nil if unchanged

	source    rowSource
	raised    *expr.Warnings
	collected int // how many of raised are in Warnings
}

// rowSource produces the rows of a Result.
type rowSource interface {
	next(ctx context.Context) (*batch.Batch, error)
	stats() Stats
	close() error
}

// Estimate is the planner's bound on the data that a query reads.
type Estimate struct {
	Bytes         int64 // compressed bytes of the columns and segments that will be read, at most
	Segments      int64 // segments to read
	SegmentsTotal int64 // live segments of the tables named
}

// Stats reports a query's progress. It is final once Next has returned the end.
type Stats struct {
	RowsScanned, BytesScanned       int64
	SegmentsTotal, SegmentsPruned   int64
	RowGroupsTotal, RowGroupsPruned int64
	RowsReturned                    int64
	Elapsed                         time.Duration
	Nodes                           int
	Cache                           string // "hit", "miss" or "bypass"
}

// Next returns the next batch, valid until the following call. At the end it keeps returning (nil, nil). An error ends the result, and the rows returned so far are incomplete.
func (r *Result) Next(ctx context.Context) (*batch.Batch, error) {
	b, err := r.source.next(ctx)
	r.collectWarnings()
	return b, err
}

// Stats may be called at any time.
func (r *Result) Stats() Stats { return r.source.stats() }

// Close stops the query if it still runs and frees what it holds. It may be called twice.
func (r *Result) Close() error { return r.source.close() }
