package check

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// LosesMany reports whether losing some rows or days out of a total is suspicious. A corrected file may drop a tenth
// of them, or two of a small file's.
func LosesMany(lost, of int64) bool { return 2*lost > of || lost > 2 && 10*lost > of }

// Losses returns what the file lacks of the deliveries that it replaces: rows, days, or the effect of statements.
func (f *File) Losses(ctx context.Context, old []*catalog.Delivery) (all []receipt.Difference) {
	add := func(check string, before, now int64, format string, args ...any) {
		all = append(all, receipt.Difference{
			Check: check, Before: strconv.FormatInt(before, 10), Now: strconv.FormatInt(now, 10),
			Text: fmt.Sprintf(format, args...),
		})
	}

	if f.Table.OptOutList { // no file has these entries, and they stay as long as their causes do
		isSimilar := func(d *catalog.Delivery) bool { return d.Period == protection.SimilarPeriod }
		old = slices.DeleteFunc(slices.Clone(old), isSimilar)
	}
	if was, is := stored.AcceptedRows(old), f.Totals.Rows; LosesMany(was-is, was) {
		add("replaced_rows", was, is, "this file has %s, and replaces %d", plural.Count(is, "row"), was)
	} else if lost, had := f.lostDays(ctx, old); LosesMany(lost, had) {
		add("replaced_days", had, had-lost, "this file has no rows for %d of the %s in the delivery that it replaces",
			lost, plural.Count(had, "day"))
	}
	if t := f.Table; t.HasKey() && !t.Reference { // deletions outlast a file here, and package keys reports on them
		return all
	}
	if n := f.countEdits(ctx, old); n > 0 {
		add("replaced_changes", n, 0, "this file replaces rows that were changed since their load, which undoes %s "+
			"(UPDATE, DELETE or INSERT)", plural.Count(n, "statement"))
	}
	return all
}

// lostDays counts the days of the period that only the old deliveries have, and all days that they have. It reads their
// date column, and only if the file has gaps.
func (f *File) lostDays(ctx context.Context, old []*catalog.Delivery) (lost, had int64) {
	outside, _ := f.Totals.Dates.Result()
	table, exists := f.Snapshot.TableByID(f.Table.ID)
	if outside == nil || !exists || table.Column(outside.Column) < 0 {
		return 0, 0
	}
	now, gaps := f.Totals.Dates.Days(outside.Column)
	if !gaps {
		return 0, 0
	}

	column := table.Columns[table.Column(outside.Column)]
	read := &schema.Table{Columns: []schema.Column{column}}
	dates := slots.NewDateCheck(f.Period, read, []int{0}, f.Zone)
	reader := stored.Rows{Store: f.Receipts.Store}
	for _, d := range old[:min(len(old), maxPastDeliveries)] {
		if d.SHA256 == f.SHA256 { // the same records, read in another zone or order
			continue
		}
		segments := stored.LiveSegments(f.Snapshot, d, maxPastRows)
		err := reader.Read(ctx, table, []uint32{column.ID}, segments, dates.Observe)
		if err != nil { // a damaged delivery must stay replaceable
			f.Logger.Warn("cannot read the days of a replaced delivery", "delivery", d.ID, "error", err)
		}
	}
	before, _ := dates.Days(column.Name)
	return int64(before.Without(now)), int64(before.Len())
}

// countEdits counts the statements whose effect ends with some deliveries. Retypes and erasures apply to new files too.
func (f *File) countEdits(ctx context.Context, deliveries []*catalog.Delivery) int64 {
	edits := map[schema.ID]bool{}
	for _, d := range deliveries {
		if d.Options == stored.StatementOptions() && d.Accepted > 0 {
			edits[d.ID] = true
		}
		if d.Changed.IsZero() {
			continue
		}
		r, err := f.Receipts.Decode(ctx, d)
		if err != nil {
			continue // its files are lost, and this load mends that
		}
		for _, change := range r.Changes {
			if change.Kind == "update" || change.Kind == "delete" {
				edits[change.ID] = true
			}
		}
	}
	return int64(len(edits))
}

// WarnOfLosses puts the file's Losses against old first among the receipt's breaches and warnings.
func (f *File) WarnOfLosses(ctx context.Context, checks Checks, old []*catalog.Delivery, r *receipt.Receipt) {
	losses := f.Losses(ctx, old)
	if len(losses) == 0 {
		return
	}
	r.Losses = losses

	advice := "; to add rows instead, send only the new ones with mode=append"
	if !r.Rehearsal {
		advice = fmt.Sprintf("; to get the earlier rows back, run: assay delivery revert %s%s", r.DeliveryID, advice)
	}
	for i, d := range losses {
		r.Warnings = slices.Insert(r.Warnings, i, d.Text+advice)
	}
}
