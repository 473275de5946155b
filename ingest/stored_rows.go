package ingest

import (
	"cmp"
	"context"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// readRows passes some columns of the live rows in some segments to consume, in batches without a selection.
func (l *Loader) readRows(
	ctx context.Context, t *schema.Table, columns []uint32, segments []schema.Segment, consume func(*batch.Batch),
) error {
	if len(segments) == 0 {
		return nil
	}
	running, err := l.cfg.Store.Scan(ctx, &scan.Request{
		Table: t, Columns: columns, Output: len(columns), Segments: segments,
	})
	if err != nil {
		return err
	}

	for reader := running.Reader(); ; {
		b, err := reader.Next(ctx)
		if b == nil || err != nil {
			return cmp.Or(err, running.Close())
		}
		consume(b.Compact())
	}
}

// liveSegments returns the segments that hold a live delivery's rows, until they have enough.
func liveSegments(snap *catalog.Snapshot, d *catalog.Delivery, enough int64) (segments []schema.Segment) {
	if now, ok := snap.Delivery(d.ID); !ok || now.Removed != 0 {
		return nil
	}
	for _, s := range schema.WithoutTombstones(snap.RowsOf(d.ID)) {
		enough -= s.LiveRows()
		if segments = append(segments, s); enough <= 0 {
			break
		}
	}
	return segments
}

// scanRows passes all columns of the live rows in some segments to consume, followed by any virtual ones.
func (l *Loader) scanRows(
	ctx context.Context, t *schema.Table, segments []schema.Segment, consume func(storage.Stream) error,
	virtual ...uint32,
) error {
	if len(segments) == 0 {
		return consume(noRows)
	}
	req := &scan.Request{Table: t, Segments: segments, Output: len(t.Columns) + len(virtual)}
	for _, c := range t.Columns {
		req.Columns = append(req.Columns, c.ID)
	}
	req.Columns = append(req.Columns, virtual...)

	running, err := l.cfg.Store.Scan(ctx, req)
	if err != nil {
		return err
	}
	return cmp.Or(consume(running.Reader().Next), running.Close())
}

func noRows(context.Context) (*batch.Batch, error) { return nil, nil }
