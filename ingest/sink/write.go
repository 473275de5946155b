package sink

import (
	"context"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// MaxPartitions is the maximum number of partitions that one delivery may touch.
const MaxPartitions = 10_000

// Config bounds the external sort.
type Config struct {
	MemoryBytes int64
	TempDir     string
	Serial      bool // sort in the caller's goroutine
}

// Sorts reports whether Write sorts the rows of a table. If so, it retains the batches and writes no segment before the
// input has ended.
func Sorts(t *schema.Table) bool { return len(t.PartitionBy) > 0 || len(t.SortBy) > 0 }

// Write writes all batches of a stream into a draft of table t.
func Write(ctx context.Context, cfg Config, draft *storage.Draft, t *schema.Table, next storage.Stream) error {
	if !Sorts(t) {
		return draft.Write(ctx, nil, next)
	}

	layout := newSortLayout(t)
	sorter := extsort.New(extsort.Config{
		Types:       layout.types,
		Keys:        layout.keys,
		MemoryBytes: cfg.MemoryBytes,
		Dir:         cfg.TempDir,
		Serial:      cfg.Serial,
	})
	defer sorter.Close()
	for {
		b, err := next(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			break
		}
		if err := sorter.Add(layout.extend(b)); err != nil {
			return err
		}
	}

	sorted, err := sorter.Sort()
	if err != nil {
		return err
	}
	return layout.writePartitions(ctx, sorted, draft)
}
