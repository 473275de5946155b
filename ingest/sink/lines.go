package sink

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Numbered appends schema.RowLineID to the rows of a stream, in their order, if the table keeps it.
func Numbered(t *schema.Table, next storage.Stream) storage.Stream {
	var line int64
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := next(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		if b = b.Compact(); !t.KeepsLines() {
			return b, nil
		}
		lines := &batch.Vector{Type: schema.TypeInt64, Len: b.Len, I: make([]int64, b.Len)}
		for row := range lines.I {
			lines.I[row] = line
			line++
		}
		return &batch.Batch{Len: b.Len, Cols: append(slices.Clip(b.Cols), lines)}, nil
	}
}

// WithLines returns a batch of a table's columns with a column for the lines, if the table keeps them. The rows of a
// query have none.
func WithLines(t *schema.Table, b *batch.Batch) *batch.Batch {
	out := &batch.Batch{Len: b.Len, Cols: slices.Clip(b.Cols)}
	if t.KeepsLines() && len(b.Cols) == len(t.Columns) {
		out.Cols = append(out.Cols, segment.NoLines(b.Len))
	}
	return out
}
