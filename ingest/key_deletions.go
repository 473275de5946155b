package ingest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// A deletion outlasts its file. The step that reverts or replaces the file copies its tombstones to a delivery of their
// own, which has the file's rank and no row that counts. So retypes, retention, erasure and the mirror reach them.

// leavingRows returns the rows of a delivery that leaves without a next version. A list is always what its file says.
func leavingRows(snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery) supersede.Rows {
	isList := t.Reference || t.OptOutList
	return supersede.Rows{
		Delivery: d, Segments: snap.RowsOf(d.ID), Outlasted: !isList && !stored.IsInserted(d) && !d.KeepsDeletions(),
	}
}

// keepDeletions writes and replicates the tombstones of a file, and returns the command that commits them.
func (l *Loader) keepDeletions(
	ctx context.Context, task *keyTask, c *supersede.Comparison, file *catalog.Delivery,
) (*catalog.CommitDelivery, error) {
	t, d := task.Table.Def, catalog.DeletionsOf(file)
	original, err := l.receipts().ReadOrSummary(ctx, file)
	if err != nil {
		return nil, err
	}
	ld, err := l.newLoad(Request{Table: t.Name, Source: d.Source, Period: d.Period, Ack: task.Ack})
	if err != nil {
		return nil, err
	}
	if ld.erased, err = l.erased.List(ld.snapshot()); err != nil {
		return nil, err
	}
	d.ID, d.Screened = ld.id, ld.screened(t)

	totals := sink.NewTotals(t)
	sealed, err := ld.join(ctx, d.ID, t, nil, func(draft *storage.Draft) error {
		err := c.WriteTombstones(ctx, file, draft, func(rows storage.Stream) storage.Stream {
			return totals.Sum(ld.screen(t).Stream(rows, &totals.Excluded))
		})
		if err != nil {
			return err
		}
		segments, err := totals.Verify(ctx, d.ID, draft)
		if err != nil {
			return err
		}
		d.Deleted = rowsOn(schema.Deleted, segments)
		d.RecordsIn = d.Deleted
		return draft.File(receipt.FileName, l.receiptOfDeletions(&d, original).Encode)
	})
	if err != nil {
		return nil, err
	}

	describeFiles(&d, t, sealed)
	d.ColumnBytes = nil
	for _, column := range file.ColumnBytes { // they go with the columns of the receipt
		d.ColumnBytes = append(d.ColumnBytes, catalog.ColumnBytes{Column: column.Column})
	}
	return &catalog.CommitDelivery{
		Delivery: d, Segments: sealed.Segments, Force: true, Expect: t.Version, StartedAt: ld.startedAt(),
	}, nil
}

func rowsOn(shelf schema.Shelf, segments []schema.Segment) (rows int64) {
	for _, s := range segments {
		if s.Shelf() == shelf {
			rows += s.Rows
		}
	}
	return rows
}

// receiptOfDeletions keeps of the file's receipt only its name and the notation, which a retype needs.
func (l *Loader) receiptOfDeletions(d *catalog.Delivery, file *Receipt) *Receipt {
	r := l.receipts().Summary(d)
	r.KeepsDeletions, r.FileName = true, file.FileName
	r.Dialect, r.DecimalDeclared, r.Mapping = file.Dialect, file.DecimalDeclared, file.Mapping
	r.Changes = slices.DeleteFunc(file.Changes, func(c receipt.Change) bool { return c.Kind != catalog.RetypeKind })
	for _, c := range file.Columns {
		kept := receipt.Column{Name: c.Name, Type: c.Type, Form: c.Form}
		kept.Evidence = c.ProofOfPoint()
		r.Columns = append(r.Columns, kept)
	}

	r.Warnings = []string{}
	r.Notes = []string{"this is no file: it keeps results deleted whose file was reverted or replaced; if a steward " +
		"reverts it, they count again where a live file has them, unless the DELETE changed other files too"}
	return r
}

func (o *keyOutcome) endDeletions(kept *catalog.Delivery) {
	o.deletions = append(o.deletions, &catalog.RevertDelivery{Delivery: kept.ID, At: time.Now().UnixMicro()})
}

// takeDeletionsBack splits off the deliveries whose tombstones return with their files.
func takeDeletionsBack(staying []*catalog.Delivery, arriving []supersede.Rows) (rest, taken []*catalog.Delivery) {
	returning := map[schema.Digest]bool{}
	for _, rows := range arriving {
		returning[catalog.DeletionsOf(rows.Delivery).SHA256] = true
	}
	for _, d := range staying {
		if d.KeepsDeletions() && returning[d.SHA256] {
			taken = append(taken, d)
		} else {
			rest = append(rest, d)
		}
	}
	return rest, taken
}

// tellOfStatements adds to the receipt of a revert what has become of the statements that changed the file.
func tellOfStatements(r *Receipt, before, after *catalog.Snapshot, file *catalog.Delivery) {
	if file.KeepsDeletions() {
		r.Aftermath = []string{"its deleted results may count again; repeat the DELETE for those that should not"}
		return
	}
	if before.UndoesStatement(file) {
		return
	}

	var updated int64
	for _, d := range before.WithBytes(file.Table, file.SHA256) { // an export has several months
		if now, ok := after.Delivery(d.ID); !ok || d.Removed != 0 || now.Removed == 0 || d.Source != file.Source {
			continue
		}
		updated += rowsOn(schema.Updated, before.RowsOf(d.ID))

		if kept, ok := after.KeptDeletionsOf(d); ok {
			r.Aftermath = append(r.Aftermath, fmt.Sprintf("the DELETE of %s still holds if a file repeats %s; to end "+
				"it for this file, have a steward revert delivery %s",
				plural.Count(kept.Deleted, "row"), plural.Pick(kept.Deleted, "it", "them"), kept.ID))
		}
	}
	if updated > 0 {
		r.Aftermath = append(r.Aftermath, fmt.Sprintf("the UPDATE of %s has left with the file; if it applies to "+
			"other files too, run the statement again", plural.Count(updated, "row")))
	}
}
