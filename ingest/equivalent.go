package ingest

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
)

// adoptEquivalent looks for a delivery of the same bytes that other options turned into the same rows. The load takes
// over its digest of options, so the catalog treats both as one content. Comparing outcomes covers every option that
// changes nothing, also for deliveries that are stored already.
func (w *writing) adoptEquivalent(ctx context.Context, snap *catalog.Snapshot) error {
	ld, table := w.ld, w.target.table.ID
	slot := catalog.Slot{Source: ld.req.Source, Period: ld.req.Period, Named: ld.req.named()}
	all := snap.FindBytes(table, slot, ld.sha)
	slices.SortStableFunc(all, func(a, b *catalog.Delivery) int { // those in force first
		return cmp.Compare(min(a.Removed, 1), min(b.Removed, 1))
	})

	for _, d := range all {
		if d.Options == ld.options {
			return nil
		}
		if d.Purged {
			continue
		}
		before, err := ld.l.readReceipt(ctx, d)
		if err != nil {
			return err
		}
		if sameRows(before, w.receipt()) {
			ld.options = d.Options
			return nil
		}
		if d.Removed == 0 && !ld.req.replaces() {
			w.target.warnings = append(w.target.warnings, fmt.Sprintf(
				"delivery %s has the same bytes, read with other options; both count until one is reverted", d.ID))
		}
	}
	return nil
}

// sameRows reports whether two readings of the same bytes gave the same rows.
func sameRows(before, now *Receipt) bool {
	if before.RecordsIn != now.RecordsIn || before.Rejected != now.Rejected {
		return false
	}
	a, b := before.Dialect, now.Dialect
	a.Trailer, b.Trailer = nil, nil // the number of records covers it
	sameDialect := reflect.DeepEqual(a, b)

	return !slices.ContainsFunc(now.Columns, func(c ReceiptColumn) bool {
		i := slices.IndexFunc(before.Columns, func(o ReceiptColumn) bool { return o.Name == c.Name })
		if i < 0 {
			return c.Nulls != now.Accepted
		}
		old := before.Columns[i]
		if old.Type != c.Type || len(before.Changes) > 0 { // widened or updated since: the hashes say nothing
			return !sameDialect
		}
		// A hash ignores the order of rows, and exchanging day and month may only permute the dates.
		return old.Hash != c.Hash || c.Type.IsTemporal() && conflict(timeFormats(a, old), timeFormats(b, c))
	})
}

// timeFormats returns the formats of dates and timestamps that were proven or declared for a column.
func timeFormats(d Dialect, c ReceiptColumn) [2]string {
	form := cmp.Or(c.Form, &ColumnForm{})
	return [2]string{cmp.Or(form.DateFormat, d.DateFormat), cmp.Or(form.TimestampFormat, d.TimestampFormat)}
}

func conflict(a, b [2]string) bool {
	differ := func(x, y string) bool { return x != "" && y != "" && x != y }
	return differ(a[0], b[0]) || differ(a[1], b[1])
}
