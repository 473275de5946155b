package sink

import (
	"context"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MaxPartitions is the maximum number of partitions that one delivery may touch.
const MaxPartitions = 10_000

// Config bounds the external sort.
type Config struct {
	MemoryBytes int64
	Shared      *tempfile.Budget // further memory; may be nil
	TempDir     string
	Serial      bool // sort in the caller's goroutine
}

// NewSorter returns a sort of batches by some of their columns. It must be closed.
func (c Config) NewSorter(types []schema.Type, keys []int) *extsort.Sorter {
	return extsort.New(extsort.Config{
		Types: types, Keys: keys, MemoryBytes: c.MemoryBytes, Shared: c.Shared, Dir: c.TempDir, Serial: c.Serial,
	})
}

// Sorts reports whether Write sorts the rows of a table, and therefore retains the batches.
func Sorts(t *schema.Table) bool { return Defers(t) || len(t.SortBy) > 0 }

// Defers reports whether Write writes no segment of a table before the input has ended.
func Defers(t *schema.Table) bool { return len(t.PartitionBy) > 0 }

// Write writes all batches of a stream into a draft of table t. They may end with the column schema.RowLineID.
func Write(ctx context.Context, cfg Config, draft *storage.Draft, t *schema.Table, next storage.Stream) error {
	if !Sorts(t) {
		return draft.Write(ctx, nil, next)
	}

	layout := newSortLayout(t)
	if !Defers(t) {
		return layout.writeSegments(ctx, cfg, next, draft)
	}

	sorter := cfg.NewSorter(layout.types, layout.keys)
	defer sorter.Close()
	sorted, err := layout.sort(ctx, sorter, next)
	if err != nil {
		return err
	}
	return layout.writePartitions(ctx, sorted, draft)
}

// writeSegments sorts the rows of an unpartitioned table one segment at a time. Files tend to be in order of time, and
// sorting a whole delivery would spread every day over all of its segments.
func (l *sortLayout) writeSegments(ctx context.Context, cfg Config, next storage.Stream, draft *storage.Draft) error {
	input := &cutter{next: next}
	return draft.WriteStreams(ctx, nil, func(yield func(storage.Stream) bool) {
		for more := true; more && !input.ended; {
			sorter, rows := cfg.NewSorter(l.types, l.keys), input.take(draft.SegmentRows())
			var sorted *extsort.Iterator
			more = yield(func(ctx context.Context) (_ *batch.Batch, err error) {
				if sorted == nil {
					if sorted, err = l.sort(ctx, sorter, rows); err != nil {
						return nil, err
					}
				}
				return sorted.Next(ctx)
			})
			sorter.Close()
		}
	})
}

// cutter divides a stream into shorter ones.
type cutter struct {
	next  storage.Stream
	rest  *batch.Batch // what the previous stream left of its last batch
	ended bool
}

// take returns a stream of the next n rows, or of all that remain.
func (c *cutter) take(n int64) storage.Stream {
	return func(ctx context.Context) (b *batch.Batch, err error) {
		if n == 0 {
			return nil, nil
		}
		if b, c.rest = c.rest, nil; b == nil {
			if b, err = c.next(ctx); b == nil || err != nil {
				c.ended = true
				return nil, err
			}
		}

		if int64(b.Len) > n {
			b, c.rest = b.Slice(0, int(n)), b.Slice(int(n), b.Len)
		}
		n -= int64(b.Len)
		return b, nil
	}
}
