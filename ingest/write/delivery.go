package write

import (
	"context"
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

// Delivery is a whole delivery whose files are sealed and replicated, but not committed.
type Delivery struct {
	Table    *schema.Table
	Sealed   *storage.Sealed
	Receipt  *receipt.Receipt
	Screened uint64 // see Intake.Screened
}

// WriteDelivery writes rows that need no conversion as a new delivery. complete is called once the rows are verified;
// it finishes the receipt before that is stored, and may add side files.
func (w *Writer) WriteDelivery(
	ctx context.Context, spec Spec, rows storage.Stream, complete func(*receipt.Receipt, *Draft) error,
) (*Delivery, error) {
	d, err := w.Begin(ctx, spec)
	if err != nil {
		return nil, err
	}
	defer d.Abort()

	if err := d.Write(ctx, rows); err != nil {
		return nil, err
	}
	failpoint.Hit("statement/written")
	segments, err := d.Verify(ctx)
	if err != nil {
		return nil, err
	}

	identity := &catalog.Delivery{ID: spec.ID, Source: spec.Source, Period: spec.Period}
	r := receipt.New(identity, &infer.Target{Table: spec.Table}, d.Totals)
	r.AddSegments(segments, spec.Table)
	if err := complete(r, d); err != nil {
		return nil, err
	}
	if err := d.Files.File(receipt.FileName, r.Encode); err != nil {
		return nil, err
	}

	sealed, err := d.Seal(ctx)
	if err != nil {
		return nil, err
	}
	failpoint.Hit("statement/sealed")
	if err := d.Replicate(ctx, sealed); err != nil {
		return nil, err
	}
	return &Delivery{Table: spec.Table, Sealed: sealed, Receipt: r, Screened: d.Screened}, nil
}

// DescribeFiles adds the sizes and checksums of sealed files to the catalog's record of a delivery.
func DescribeFiles(d *catalog.Delivery, table *schema.Table, sealed *storage.Sealed) {
	d.Segments = int32(len(sealed.Segments))
	d.Rows = sealed.Rows
	d.Bytes = sealed.Bytes
	for _, c := range table.Columns {
		d.ColumnBytes = append(d.ColumnBytes, catalog.ColumnBytes{Column: c.ID, Bytes: sealed.ColumnBytes[c.ID]})
	}
	for _, f := range sealed.Files {
		d.Files = append(d.Files, catalog.File{Name: f.Name, Bytes: f.Bytes, SHA256: f.SHA256})
	}
}

// Recheck is the last step before a new delivery is committed. It catches what has changed while the rows were written:
// an erasure has begun, or text has entered a column to which the delivery gives another type.
func (w *Writer) Recheck(ctx context.Context, t *schema.Table, cmd *catalog.CommitDelivery) error {
	if err := w.Receipts().CheckStillUntyped(ctx, cmd.Table); err != nil {
		return err
	}
	return w.screenAgain(ctx, t, cmd)
}

// LogDelivery logs a delivery that has been committed.
func (w *Writer) LogDelivery(r *receipt.Receipt, started time.Time) {
	w.Logger.Info("delivery loaded", "delivery", r.DeliveryID, "table", r.Table, "rows", r.Accepted,
		"rejected", r.Rejected, "bytes", r.BytesIn, "segments", len(r.Segments),
		"elapsed", time.Since(started).Round(time.Millisecond))
}
