package stored

import (
	"cmp"
	"context"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// Scanner reads segments; *storage.Store implements it.
type Scanner interface {
	Scan(ctx context.Context, req *scan.Request) (scan.Scan, error)
}

// Rows reads the live rows of segments.
type Rows struct {
	Store    Scanner
	Uncached bool // see scan.Request
}

// Read passes the given columns to consume, in batches without a selection. A batch is valid only during the call.
func (r Rows) Read(
	ctx context.Context, t *schema.Table, columns []uint32, segments []schema.Segment, consume func(*batch.Batch),
) error {
	if len(segments) == 0 {
		return nil
	}
	running, err := r.Store.Scan(ctx, &scan.Request{
		Table: t, Columns: columns, Output: len(columns), Segments: segments, Uncached: r.Uncached,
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

// Stream calls consume once, with a stream of all columns of t, followed by the given virtual columns.
func (r Rows) Stream(
	ctx context.Context, t *schema.Table, segments []schema.Segment, consume func(storage.Stream) error,
	virtual ...uint32,
) error {
	if len(segments) == 0 {
		return consume(NoRows)
	}
	req := &scan.Request{Table: t, Segments: segments, Output: len(t.Columns) + len(virtual), Uncached: r.Uncached}
	for _, c := range t.Columns {
		req.Columns = append(req.Columns, c.ID)
	}
	req.Columns = append(req.Columns, virtual...)

	running, err := r.Store.Scan(ctx, req)
	if err != nil {
		return err
	}
	return cmp.Or(consume(running.Reader().Next), running.Close())
}

// NoRows is the empty storage.Stream.
func NoRows(context.Context) (*batch.Batch, error) { return nil, nil }
