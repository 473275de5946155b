package keys

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// A DELETE must outlast the file whose rows it deleted, or the source's next export would bring them back. So the step
// that reverts or replaces the file copies its tombstones to a delivery of their own, which has the file's rank and no
// row that counts. Retypes, retention, erasure and the mirror reach that delivery like any other.

// leavingRows returns the rows of a delivery that is reverted or replaced. A list keeps no tombstones, because it is
// always what its latest file says.
func leavingRows(snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery) supersede.Rows {
	isList := t.Reference || t.OptOutList
	isFile := !stored.IsInserted(d) && !d.KeepsDeletions()
	return supersede.Rows{Delivery: d, Segments: snap.RowsOf(d.ID), Outlasted: isFile && !isList}
}

// keepDeletions writes and replicates the tombstones of a file, and returns the command that commits them.
func (k *Comparer) keepDeletions(
	ctx context.Context, task *sourceTask, c *supersede.Comparison, file *catalog.Delivery,
) (*catalog.CommitDelivery, error) {
	t := task.Table.Def
	d := catalog.DeletionsOf(file)
	original, err := k.writer.Receipts().ReadOrSummary(ctx, file)
	if err != nil {
		return nil, err
	}
	started := time.Now()
	spec, err := k.specFor(task, file)
	if err != nil {
		return nil, err
	}
	d.ID = spec.ID

	sealed, err := k.writer.AddFiles(ctx, spec, func(draft *write.Draft) error {
		d.Screened = draft.Screened
		err := c.WriteTombstones(ctx, file, draft.Files, func(rows storage.Stream) storage.Stream {
			return draft.Totals.Sum(draft.WithoutErased(rows))
		})
		if err != nil {
			return err
		}
		segments, err := draft.Verify(ctx)
		if err != nil {
			return err
		}
		d.Deleted = rowsOn(schema.Deleted, segments)
		d.RecordsIn = d.Deleted
		return draft.Files.File(receipt.FileName, k.receiptOfDeletions(&d, original).Encode)
	})
	if err != nil {
		return nil, err
	}

	write.DescribeFiles(&d, t, sealed)
	d.ColumnBytes = nil
	for _, column := range file.ColumnBytes { // readers pair these by position with the columns of the receipt
		d.ColumnBytes = append(d.ColumnBytes, catalog.ColumnBytes{Column: column.Column})
	}
	return &catalog.CommitDelivery{
		Delivery: d, Segments: sealed.Segments, Force: true, Expect: t.Version,
		StartedAt: k.writer.Snapshot().StartTime(time.Now(), time.Since(started)),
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

// receiptOfDeletions describes the delivery d of kept tombstones. Of the file's receipt it keeps only the file's name,
// and the notation, which a retype needs.
func (k *Comparer) receiptOfDeletions(d *catalog.Delivery, file *receipt.Receipt) *receipt.Receipt {
	r := k.writer.Receipts().Summary(d)
	r.KeepsDeletions = true
	r.FileName = file.FileName
	r.Dialect = file.Dialect
	r.DecimalDeclared = file.DecimalDeclared
	r.Mapping = file.Mapping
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

// endDeletions adds the command that removes a delivery of kept tombstones.
func (o *Outcome) endDeletions(kept *catalog.Delivery) {
	o.deletions = append(o.deletions, &catalog.RevertDelivery{Delivery: kept.ID, At: time.Now().UnixMicro()})
}

// takeDeletionsBack separates from the staying deliveries the kept tombstones of files that return, since those files
// bring their own.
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

// DescribeRevert adds to the receipt of a reverted file what has become of the statements that had changed it.
func DescribeRevert(r *receipt.Receipt, before, after *catalog.Snapshot, file *catalog.Delivery) {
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
			r.Aftermath = append(r.Aftermath, fmt.Sprintf("the DELETE of %s also applies if a file repeats %s; to end "+
				"it for this file, have a steward revert delivery %s",
				plural.Count(kept.Deleted, "row"), plural.Pick(kept.Deleted, "it", "them"), kept.ID))
		}
	}
	if updated > 0 {
		r.Aftermath = append(r.Aftermath, fmt.Sprintf("the UPDATE of %s has left with the file; if it applies to "+
			"other files too, run the statement again", plural.Count(updated, "row")))
	}
}
