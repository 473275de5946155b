package ingest

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// replacedDeliveries lists the live deliveries whose place this load takes.
func (c *conversion) replacedDeliveries(snap *catalog.Snapshot) (all []*catalog.Delivery) {
	req, table := c.ld.req, c.target.Table
	switch {
	case !req.replaces() || c.ld.heals != nil:
	case req.named():
		for _, slot := range append([]catalog.Slot{req.slot()}, c.ld.stale...) {
			all = append(all, snap.Slot(table.ID, slot.Source, slot.Period)...)
		}
	case table.Reference:
		for d := range snap.Deliveries(table.ID) {
			if d.Removed == 0 {
				all = append(all, new(*d))
			}
		}
	}
	return all
}

// losesMany lets a correction drop a tenth of the rows or days, or two of a small file's.
func losesMany(lost, of int64) bool { return 2*lost > of || lost > 2 && 10*lost > of }

// losses compares the file with the deliveries that it replaces.
func (c *conversion) losses(ctx context.Context, snap *catalog.Snapshot, old []*catalog.Delivery) (all []receipt.Difference) {
	add := func(check string, before, now int64, format string, args ...any) {
		all = append(all, receipt.Difference{
			Check: check, Before: strconv.FormatInt(before, 10), Now: strconv.FormatInt(now, 10),
			Text: fmt.Sprintf(format, args...),
		})
	}

	if was, is := stored.AcceptedRows(old), c.totals.Rows; losesMany(was-is, was) {
		add("replaced_rows", was, is, "this file has %s, and replaces %d", plural.Count(is, "row"), was)
	} else if lost, had := c.lostDays(ctx, snap, old); losesMany(lost, had) {
		add("replaced_days", had, had-lost, "this file has no rows for %d of the %s in the delivery that it replaces",
			lost, plural.Count(had, "day"))
	}
	if t := c.target.Table; t.HasKey() && !t.Reference { // its deletions hold; see keyCheck.describeStatements
		return all
	}
	if n := c.ld.loader.countEdits(ctx, old); n > 0 {
		add("replaced_changes", n, 0, "this file replaces rows that were changed since their load, which undoes %s "+
			"(UPDATE, DELETE or INSERT)", plural.Count(n, "statement"))
	}
	return all
}

// lostDays counts the days of the period that only the old deliveries have. It reads one column of theirs, and only
// if the file has gaps.
func (c *conversion) lostDays(ctx context.Context, snap *catalog.Snapshot, old []*catalog.Delivery) (lost, had int64) {
	outside, _ := c.totals.Dates.Result()
	table, exists := snap.TableByID(c.target.Table.ID)
	if outside == nil || !exists || table.Column(outside.Column) < 0 {
		return 0, 0
	}
	now, gaps := c.totals.Dates.Days(outside.Column)
	if !gaps {
		return 0, 0
	}

	column := table.Columns[table.Column(outside.Column)]
	read := &schema.Table{Columns: []schema.Column{column}}
	check := slots.NewDateCheck(c.ld.req.Period, read, []int{0}, c.config.Plan.Rules.Zone)
	for _, d := range old[:min(len(old), maxPastDeliveries)] {
		if d.SHA256 == c.ld.sha { // the same records, read in another zone or order
			continue
		}
		err := c.ld.loader.rows().Read(ctx, table, []uint32{column.ID}, stored.LiveSegments(snap, d, maxPastRows), check.Observe)
		if err != nil { // a damaged delivery must stay replaceable
			c.ld.loader.cfg.Logger.Warn("cannot read the days of a replaced delivery", "delivery", d.ID, "error", err)
		}
	}
	before, _ := check.Days(column.Name)
	return int64(before.Without(now)), int64(before.Len())
}

// countEdits counts the statements whose effect ends with some deliveries. Retypes and erasures apply to new files too.
func (l *Loader) countEdits(ctx context.Context, deliveries []*catalog.Delivery) int64 {
	edits := map[schema.ID]bool{}
	for _, d := range deliveries {
		if d.Options == stored.StatementOptions() && d.Accepted > 0 {
			edits[d.ID] = true
		}
		if d.Changed.IsZero() {
			continue
		}
		r, err := l.receipts().Decode(ctx, d)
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

// warnOfLosses puts the losses first among the receipt's breaches and warnings.
func (c *conversion) warnOfLosses(ctx context.Context, snap *catalog.Snapshot, r *Receipt, held bool) {
	old := c.replacedDeliveries(snap)
	losses := c.losses(ctx, snap, old)
	if len(losses) == 0 {
		return
	}
	r.Losses = losses

	advice := "; to add rows instead, send only the new ones with mode=append"
	if !held && !c.ld.req.Rehearse {
		advice = fmt.Sprintf("; to get the earlier rows back, run: assay delivery revert %s%s", r.DeliveryID, advice)
	}
	for i, d := range losses {
		r.Warnings = slices.Insert(r.Warnings, i, d.Text+advice)
	}
}
