package sink

import (
	"context"
	"slices"
	"sort"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// partitionSplitter splits a sorted stream at partition boundaries.
type partitionSplitter struct {
	layout *sortLayout
	it     *extsort.Iterator
	cur    *batch.Batch
	pos    int
	ended  bool
}

// peek returns the batch that contains the next row, or nil at the end.
func (c *partitionSplitter) peek(ctx context.Context) (*batch.Batch, error) {
	for !c.ended && (c.cur == nil || c.pos == c.cur.Len) {
		b, err := c.it.Next(ctx)
		if err != nil {
			return nil, err
		}
		c.cur, c.pos, c.ended = b, 0, b == nil
	}
	return c.cur, nil
}

// next returns the next rows of a partition, or nil at its end. A partition's rows are contiguous, so binary search
// finds the boundary.
func (c *partitionSplitter) next(ctx context.Context, values []schema.Value) (*batch.Batch, error) {
	b, err := c.peek(ctx)
	if err != nil || b == nil {
		return nil, err
	}

	lo, n := c.pos, b.Len-c.pos
	isBeyond := func(i int) bool { return !slices.Equal(c.layout.partitionOf(b, lo+i), values) }
	if isBeyond(n - 1) {
		n = sort.Search(n, isBeyond)
	}
	if n == 0 {
		return nil, nil
	}

	c.pos += n
	stored := batch.Batch{Len: b.Len, Cols: b.Cols[:c.layout.stored]}
	return stored.Slice(lo, lo+n), nil
}

// PartitionCounter checks the partition limit without writing anything.
type PartitionCounter struct {
	layout *sortLayout
	seen   map[string]bool
}

// NewPartitionCounter returns a counter for the partitions of t.
func NewPartitionCounter(t *schema.Table) *PartitionCounter {
	return &PartitionCounter{newSortLayout(t), map[string]bool{}}
}

// Exceeded reports whether the rows touch more than MaxPartitions.
func (p *PartitionCounter) Exceeded() bool { return len(p.seen) > MaxPartitions }

// Add counts the partitions of a batch.
func (p *PartitionCounter) Add(b *batch.Batch) {
	if len(p.layout.parts) == 0 || p.Exceeded() {
		return
	}

	b = p.layout.extend(b)
	var last []schema.Value
	for row := range b.Len {
		if values := p.layout.partitionOf(b, row); !slices.Equal(values, last) {
			p.seen[p.layout.table.PartitionPath(values)] = true
			last = values
		}
	}
}

// TooManyPartitions returns the error for a delivery that exceeds MaxPartitions.
func TooManyPartitions(t *schema.Table) error {
	return errs.New(errs.Limit, "too-many-partitions", "the upload touches more than %d partitions of table %q",
		MaxPartitions, t.Name).
		WithHint("split the file, or partition the table more coarsely")
}
