package check

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// File is a converted file that is about to be committed or rehearsed, and the means to read its source's past.
type File struct {
	Table  *schema.Table // as the load will leave it
	Period string
	SHA256 schema.Digest
	Totals *sink.Totals
	Sample *Sample
	Roles  *Roles
	Tests  *drift.Summary // nil if the table declares no tests
	Zone   *time.Location // in which the file's times were read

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

// maxDifferences bounds the warnings of a comparison, and its differences of whole columns.
const maxDifferences = 100

// Compare compares the file, whose receipt is r, with its source's other periods. It returns nil if there are none. A
// period that cannot be read causes a warning on r.
func (f *File) Compare(ctx context.Context, checks Checks, r *receipt.Receipt) *receipt.Comparison {
	var comparison *receipt.Comparison
	if prev := f.baseline(r, checks); prev != nil {
		var err error
		if comparison, err = f.compareColumns(ctx, checks, prev, r); err != nil {
			f.Logger.Warn("cannot compare delivery with the previous period",
				"delivery", r.DeliveryID, "with", prev.id(), "error", err)
			r.Warn("the delivery was not compared with the previous period, whose receipt could not be read")
		}
	}

	ofTests, nearest := f.compareTests(ctx, checks, r)
	comparison = cmp.Or(comparison, nearest)
	if comparison != nil {
		comparison.Differences = append(append([]receipt.Difference{}, ofTests...), comparison.Differences...)
	}
	return comparison
}

// WarnOfDifferences repeats the differences of a receipt's Comparison among its warnings.
func WarnOfDifferences(r *receipt.Receipt) {
	if r.Comparison == nil {
		return
	}

	all := r.Comparison.Differences
	for _, d := range all[:min(len(all), maxDifferences)] {
		if d.Test != "" && d.Period == "" {
			r.Warn("%s", d.Text)
		} else {
			r.Warn("%s (compared with period %s)", d.Text, cmp.Or(d.Period, r.Comparison.Period))
		}
	}
	if more := len(all) - maxDifferences; more > 0 {
		r.Warn("the receipt's comparison lists %s", plural.Count(more, "further difference"))
	}
}
