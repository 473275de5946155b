package planner

import (
	"context"

	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Writer stores the rows of DML statements as deliveries. Each call is atomic. It must be safe for concurrent use.
type Writer interface {
	// Repeated returns the outcome of an earlier insert with the same idempotency key, or nil.
	Repeated(ctx context.Context, table string, s *Statement) (*Written, error)
	// Insert commits rows as one delivery. If Expect is 0, it also creates the table.
	Insert(ctx context.Context, in *Insertion) (*Written, error)
	// Changed returns the earlier change with the same idempotency key, or nil.
	Changed(s *Statement) (*catalog.Change, error)
	// Change replaces deliveries with their rewritten content.
	Change(ctx context.Context, a *Alteration) (*catalog.Change, error)
	// Refresh adds the parts of a materialized view to cmd, commits it and returns the catalog index. It reads
	// cmd.State and cmd.Retire only after the last part, since a release completes them then.
	Refresh(ctx context.Context, cmd *catalog.RefreshSummary, parts *store.Parts) (uint64, error)
	// RefreshPeriods is Refresh for rows that are computed period by period.
	RefreshPeriods(ctx context.Context, cmd *catalog.RefreshSummary, q *pieces.Query) (uint64, error)
	// Reattach gives an attached table the files that its location has now. A dry run only checks the caller's rights,
	// and returns nil.
	Reattach(ctx context.Context, table string, dryRun bool) (*Reattached, error)
	// ApprovingReused returns the catalog for a new key, by which a row may supersede that of another patient.
	ApprovingReused() catalog.Writer
	// PrepareSort checks that the stored rows may get the sort key of a definition. With needsJob, it returns a
	// function that starts sorting them, to be called once the definition is committed.
	PrepareSort(ctx context.Context, t *schema.Table, needsJob bool) (start func() (job schema.ID, _ error), _ error)
}

// Reattached is what an attached table holds after a refresh.
type Reattached struct {
	Version     string // may be empty
	Files, Rows int64
	Changed     bool
	Index       uint64
	Warnings    []Warning
}

// Statement identifies the text and the author of a write.
type Statement struct {
	Text string
	By   string
	Key  string // idempotency key; may be empty
}

// Insertion is a stream of rows to add to a table.
type Insertion struct {
	Table    *schema.Table  // the rows' schema, with IDs assigned; a version after Expect is committed with them
	Expect   uint32         // expected table version; 0 creates the table
	Replaces *settings.Move // from the table that the new one replaces, or nil
	Rows     func(context.Context) (*batch.Batch, error)
	Query    *pieces.Query // instead of Rows; if it has none, Insert may return nil
	Listed   bool          // the statement lists the rows after VALUES
	Statement
}

// Written is the outcome of an insert.
type Written struct {
	ID    schema.ID // of the delivery
	Rows  int64
	Index uint64 // catalog index at which the rows become visible
}

// Alteration describes a DELETE or UPDATE as a set of rewritten deliveries.
type Alteration struct {
	Table       *schema.Table
	Kind        string // "delete" or "update"
	Rows        int64  // deleted or updated
	Sets        []int  // the ordinals of the columns that an UPDATE may change
	Parts       []AlteredPart
	Query       *pieces.Query // instead of AlteredPart.Open, unless it is nil
	SetsSubject bool
	MixUp       bool // the rows that get another subject were that patient's all along
	ChangesKeys bool
	Snapshot    *catalog.Snapshot
	// Renumbering is set with SetsSubject. It passes some columns of the matching rows to consume, followed by the same
	// columns after the statement. The latter are missing if they would differ from run to run.
	Renumbering func(columns []uint32, consume func(*batch.Batch)) error
	Statement
}

// AlteredPart is the change to one delivery.
type AlteredPart struct {
	Delivery schema.ID
	Gone     int64              // number of rows deleted
	Hits     map[schema.ID]bool // the segments with matching rows

	// Open streams the matching rows, in any order. Each ends with its segment and its position. For an UPDATE, it
	// begins with the table's columns as they become.
	Open func(context.Context) (rows func(context.Context) (*batch.Batch, error), end func() error, err error)
}
