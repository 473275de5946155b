package check

import (
	"log/slog"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// File is a converted file that is about to be committed or rehearsed, and the means to read its source's past.
type File struct {
	Table  *schema.Table // as the load will leave it
	Period string
	Totals *sink.Totals
	Roles  *Roles
	Tests  *drift.Summary // nil if the table declares no tests

	Replaces   bool        // it takes the place of its slot's deliveries, if there are any
	IsFirst    bool        // its source has no live file yet
	Corrects   bool        // it has corrected lines of another delivery
	Rolling    bool        // it is one month of a rolling export
	EndsExport bool        // that export should end with the last day of this month
	MayApprove bool        // its sender could approve it, if it were held
	Rehearsed  []Rehearsed // the parts of the same upload that a rehearsal has passed so far

	Record    receipt.StoredRecord // of its source, before this file
	Approvals *Approvals

	Snapshot *catalog.Snapshot
	Receipts receipt.Reader
	// SlotOf returns the slot under which the source has stored a calendar period, in whatever spelling.
	SlotOf func(period string) catalog.Slot
	Logger *slog.Logger
}

// MaxPeriodsBack is how many earlier periods a comparison looks at.
const MaxPeriodsBack = 12
