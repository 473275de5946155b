package stored

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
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
	return r.Stream(ctx, t, columns, segments, func(next storage.Stream) error {
		for {
			b, err := next(ctx)
			if b == nil || err != nil {
				return err
			}
			consume(b.Compact())
		}
	})
}

// Stream calls consume once, with a stream of the given columns.
func (r Rows) Stream(
	ctx context.Context, t *schema.Table, columns []uint32, segments []schema.Segment,
	consume func(storage.Stream) error,
) error {
	if len(segments) == 0 {
		return consume(NoRows)
	}
	running, err := r.Store.Scan(ctx, &scan.Request{
		Table: t, Columns: columns, Output: len(columns), Segments: segments, Uncached: r.Uncached,
	})
	if err != nil {
		return err
	}
	return cmp.Or(consume(running.Reader().Next), running.Close())
}

// NoRows is the empty storage.Stream.
func NoRows(context.Context) (*batch.Batch, error) { return nil, nil }

// ReadCurrent passes the rows of a live or held delivery that count, or would count, to consume. A batch has a place
// for each column of t, but only the given ordinals are filled.
func (r Rows) ReadCurrent(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery, ordinals []int,
	consume func(*batch.Batch),
) error {
	ordinals = slices.Compact(slices.Sorted(slices.Values(ordinals)))
	var columns []uint32
	for _, at := range ordinals {
		columns = append(columns, t.Columns[at].ID)
	}
	segments := slices.DeleteFunc(slices.Clone(Segments(snap, d.ID)), func(s schema.Segment) bool {
		return s.IsShelved()
	})

	wide := &batch.Batch{Cols: make([]*batch.Vector, len(t.Columns))}
	return r.Read(ctx, t, columns, segments, func(b *batch.Batch) {
		wide.Len = b.Len
		for i, at := range ordinals {
			wide.Cols[at] = b.Cols[i]
		}
		consume(wide)
	})
}
