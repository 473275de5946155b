package sink

import (
	"context"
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

// values returns the partition of the next row.
func (c *partitionSplitter) values() []schema.Value { return c.at(c.pos) }

func (c *partitionSplitter) at(row int) []schema.Value {
	out := make([]schema.Value, len(c.layout.parts))
	for i, j := range c.layout.parts {
		out[i] = c.cur.Cols[j].Value(row)
	}
	return out
}

func (c *partitionSplitter) same(row int, values []schema.Value) bool {
	for i, v := range c.at(row) {
		if v != values[i] {
			return false
		}
	}
	return true
}

// next returns the next rows of a partition, or nil at its end. A partition's rows are contiguous, so binary search
// finds the boundary.
func (c *partitionSplitter) next(ctx context.Context, values []schema.Value) (*batch.Batch, error) {
	b, err := c.peek(ctx)
	if err != nil || b == nil {
		return nil, err
	}

	lo, n := c.pos, b.Len-c.pos
	if !c.same(b.Len-1, values) {
		n = sort.Search(n, func(i int) bool { return !c.same(lo+i, values) })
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
		values := make([]schema.Value, len(p.layout.parts))
		same := last != nil
		for i, j := range p.layout.parts {
			values[i] = b.Cols[j].Value(row)
			same = same && values[i] == last[i]
		}
		if !same {
			p.seen[p.layout.table.PartitionPath(values)] = true
		}
		last = values
	}
}

// TooManyPartitions returns the error for a delivery that exceeds MaxPartitions.
func TooManyPartitions(t *schema.Table) error {
	return errs.New(errs.Limit, "too-many-partitions", "the upload touches more than %d partitions of table %q",
		MaxPartitions, t.Name).
		WithHint("split the file, or partition the table more coarsely")
}
