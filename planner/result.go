package planner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Result is an accepted statement: its columns are known and its rows come from Next. It belongs to one goroutine.
// Close must be called; it cancels what still runs.
type Result struct {
	QueryID schema.ID
	Fields  []batch.Field
	Origins []bind.Origin // of each field, or nil; shared
	// AddedSigns is the number of last fields that Request.SignSuffix has added.
	AddedSigns int
	// Tables lists what a query has read, without what is behind a granted view or a row policy. It is shared.
	Tables []string
	Zone   *time.Location // in which the statement ran
	// CatalogIndex is the snapshot that the statement ran on, or the index after the change that it made. It is 0 if
	// the principal may not learn indexes.
	CatalogIndex uint64
	Estimate     Estimate
	Withheld     bool            // Estimate and the scan figures of Stats are zero: they would reveal hidden data
	Warnings     []Warning       // grows with Next; complete once Next has returned the end
	Changed      bool            // the statement changed the catalog
	Session      *sessions.State // the updated session; nil if unchanged
	Affected     *Affected       // set if Request.CountsRows applies

	// Study is the one in which the statement would run, if any. Only Request.Describe and DryRun set it.
	Study access.StudyRef
	// ReadThrough is the study whose rows the statement reads, if any. A chosen study may have none of its tables.
	ReadThrough access.StudyRef

	Params          int  // number of ? in the statement, for Request.Describe
	ListsConditions bool // SHOW WARNINGS or SHOW ERRORS, after which Request.Conditions stay

	source    rowSource
	footprint *Footprint
	audited   *auditedRows // nil if nothing is logged
	raised    *expr.Warnings
	collected int // how many of raised are in Warnings
	concealed bool

	revocation *revocationCheck  // may be nil
	tracker    *activity.Tracker // may be nil
}

// Affected is what an UPDATE or DELETE would change.
type Affected struct {
	Action     string `json:"action"` // update or delete
	Rows       int64  `json:"rows"`
	Deliveries int64  `json:"deliveries"`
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
	Cache                           string // "hit", "miss" or "bypass"; empty if withheld
	Withheld                        bool   // see Result.Withheld
}

// Next returns the next batch, valid until the following call. At the end it keeps returning (nil, nil). An error ends
// the result, and the rows returned so far are incomplete.
func (r *Result) Next(ctx context.Context) (*batch.Batch, error) {
	b, err := r.source.next(ctx)
	if b != nil || err != nil { // a message can quote a value
		if refusal := r.Revoked(); refusal != nil {
			r.audited.fail(refusal)
			r.tracker.Fail(refusal)
			return nil, refusal
		}
	}
	r.tracker.Fail(err)
	r.collectWarnings()
	return b, err
}

// Stats may be called at any time.
func (r *Result) Stats() Stats {
	if r.Withheld {
		return r.source.stats().withheld()
	}
	return r.source.stats()
}

// Close stops the query if it still runs and frees what it holds. It may be called twice.
func (r *Result) Close() error {
	err := r.source.close()
	var codes []string
	for _, w := range r.Warnings {
		codes = append(codes, w.Code)
	}
	r.tracker.End(codes)
	return err
}

// Progress says what the query waits for, if anything, and which share of its input it has read. That is 0 if it is
// unknown or withheld. It may be called at any time.
func (r *Result) Progress() (waitsFor string, share float64) { return r.tracker.Progress() }

// Warning reports something legal that is probably not what was meant.
type Warning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	MySQL   int    `json:"mysql_errno,omitempty"` // MySQL's number for the same warning
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`

	// MissingPercent says, for an incomplete answer, how many of its expected files it lacks. It is rounded up, and
	// absent if the reader may not learn of some hospitals.
	MissingPercent int `json:"missing_percent,omitempty"`
}

// WarningOf returns a warning that was raised during a request, as its client sees it.
func WarningOf(w expr.Warning) Warning {
	if w.Hint != "" {
		w.Message += "; " + w.Hint
	}
	return Warning{Code: w.Code, Message: w.Message, MySQL: w.MySQL}
}

// collectWarnings appends the warnings that evaluation has raised since the last call.
func (r *Result) collectWarnings() {
	fresh := r.raised.Since(r.collected)
	r.collected += len(fresh)
	slices.SortFunc(fresh, func(a, b expr.Warning) int { return cmp.Compare(a.Message, b.Message) })
	for _, w := range fresh {
		r.Warnings = append(r.Warnings, WarningOf(w))
	}
	if r.concealed {
		r.Warnings = codesOnly(r.Warnings)
	}
}

// constantRows yields at most one precomputed batch.
type constantRows struct {
	rows *batch.Batch
	done Stats
	end  func()
}

func (f *constantRows) next(context.Context) (*batch.Batch, error) {
	b := f.rows
	f.rows = nil
	return b, nil
}

func (f *constantRows) stats() Stats { return f.done }

func (f *constantRows) close() error {
	f.end()
	return nil
}

func estimateOf(p *physical.Plan) Estimate {
	return Estimate{Bytes: p.Bytes, Segments: p.Segments, SegmentsTotal: p.Total}
}
