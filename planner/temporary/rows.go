package temporary

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// New rows collect in a tail of values, to which appending is cheap. A full tail becomes a chunk of columns, which
// takes a fraction of the memory.
const (
	maxTailBytes = 256 << 10
	valueBytes   = 64  // a schema.Value, with its share of the row's header
	vectorBytes  = 256 // a batch.Vector without its data
)

// Rows is the content of a table. Appending to a copy leaves the original as it was. The zero value has no rows.
type Rows struct {
	chunks []*batch.Batch
	tail   [][]schema.Value
	filled []bool // by ordinal: the column has a value in some row

	count, chunkBytes, tailBytes int64
	// first is shared by all versions that arose from one by appending, and so share their chunks.
	first *schema.Value
}

// Len returns the number of rows.
func (r *Rows) Len() int64 { return r.count }

// HasValues reports whether a column is anything but NULL in some row.
func (r *Rows) HasValues(column int) bool {
	return column >= 0 && column < len(r.filled) && r.filled[column]
}

func (r *Rows) bytes() int64 { return r.chunkBytes + r.tailBytes }

// sharedBytes returns how much of r's memory is also that of an earlier version.
func (r *Rows) sharedBytes(earlier *Rows) int64 {
	if r.first != earlier.first {
		return 0
	}
	return earlier.chunkBytes
}

// append takes over a row, which must have the types of columns.
func (r *Rows) append(row []schema.Value, columns []schema.Column) {
	if r.first == nil {
		r.first = new(schema.Value)
	}
	for i := range row {
		r.tailBytes += valueBytes + int64(len(row[i].S))
		if !row[i].Null && !r.HasValues(i) {
			filled := make([]bool, len(columns))
			copy(filled, r.filled)
			filled[i], r.filled = true, filled
		}
	}

	r.tail = append(r.tail, row)
	r.count++
	if r.tailBytes >= maxTailBytes {
		r.seal(columns)
	}
}

func (r *Rows) seal(columns []schema.Column) {
	chunk := &batch.Batch{Len: len(r.tail)}
	for i, c := range columns {
		b := batch.NewBuilder(c.Type, len(r.tail))
		for _, row := range r.tail {
			if i < len(row) {
				b.Value(row[i])
			} else {
				b.Null()
			}
		}
		chunk.Cols = append(chunk.Cols, b.Finish())
	}

	r.chunks = append(r.chunks, chunk)
	r.chunkBytes += chunk.MemBytes() + vectorBytes*int64(len(columns))
	r.tail, r.tailBytes = nil, 0
}

// detach makes sure that appending to r overwrites nothing that a later version has appended.
func (r *Rows) detach() { r.chunks, r.tail = slices.Clip(r.chunks), slices.Clip(r.tail) }

// Feed yields the rows in the order of their insertion. Columns that were added after a row are NULL in it.
func (r Rows) Feed(columns []schema.Column) schema.Feed {
	nulls := make([]schema.Value, len(columns))
	for i, c := range columns {
		nulls[i] = schema.NullValue(c.Type)
	}

	return func(ctx context.Context, yield func([]schema.Value) error) error {
		for _, chunk := range r.chunks {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := feedChunk(chunk, nulls, yield); err != nil {
				return err
			}
		}
		for _, row := range r.tail {
			if err := yield(append(slices.Clip(row), nulls[len(row):]...)); err != nil {
				return err
			}
		}
		return nil
	}
}

func feedChunk(chunk *batch.Batch, nulls []schema.Value, yield func([]schema.Value) error) error {
	cells := slices.Repeat(nulls, chunk.Len)
	for i := range chunk.Len {
		row := cells[i*len(nulls):][:len(nulls):len(nulls)]
		for k, column := range chunk.Cols {
			row[k] = column.Value(i)
		}
		if err := yield(row); err != nil {
			return err
		}
	}
	return nil
}
