package sorting

import (
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// mergeOp is a k-way merge of sorted sources, using a binary heap ordered by each source's current row.
type mergeOp struct {
	sources []operator.Operator
	order   rowOrder
	fields  []batch.Field
	size    int
	stats   *operator.Counters

	heap   []*cursor
	opened bool
	out    batch.Batch
}

// cursor is one source's current row.
type cursor struct {
	in      operator.Operator
	b       *batch.Batch
	row     int
	key     normalKey
	scratch []byte
}

// NewMerge merges sources that are each sorted by keys, into batches of at most size rows.
func NewMerge(
	sources []operator.Operator, fields []batch.Field, keys []fragment.SortKey, size int, stats *operator.Counters,
) operator.Operator {
	return newMergeOp(sources, fields, newOrder(keys, len(fields)), size, stats)
}

func newMergeOp(
	sources []operator.Operator, fields []batch.Field, o rowOrder, size int, stats *operator.Counters,
) *mergeOp {
	return &mergeOp{sources: sources, order: o, fields: fields, size: size, stats: stats}
}

func (m *mergeOp) Next(ctx context.Context) (*batch.Batch, error) {
	if err := m.open(ctx); err != nil || len(m.heap) == 0 {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}

	cols := newBuilders(m.fields, m.size)
	n := 0
	for ; n < m.size && len(m.heap) > 0 && !(n%sizeCheckRows == sizeCheckRows-1 && batchTooLarge(cols)); n++ {
		c := m.heap[0]
		for i := range cols {
			cols[i].Row(c.b.Cols[i], c.row)
		}
		if err := m.advance(ctx, c); err != nil {
			return nil, err
		}
	}

	m.out = batch.Batch{Len: n, Cols: operator.FinishAll(cols)}
	m.stats.CountOutput(&m.out)
	return &m.out, nil
}

// The output of a merge is not reserved from the grant, so batches of wide rows are cut short.
const (
	sizeCheckRows = 32
	maxMergeBytes = 16 << 20
)

func batchTooLarge(cols []*batch.Builder) bool {
	n := int64(0)
	for _, c := range cols {
		n += c.MemBytes()
	}
	return n > maxMergeBytes
}

func (m *mergeOp) open(ctx context.Context) error {
	if m.opened {
		return nil
	}

	m.opened = true
	for _, in := range m.sources {
		c := &cursor{in: in, row: -1}
		ok, err := m.step(ctx, c)
		if err != nil {
			return err
		}
		if ok {
			m.heap = append(m.heap, c)
		}
	}

	for i := len(m.heap)/2 - 1; i >= 0; i-- {
		m.siftDown(i)
	}
	return nil
}

// step moves a cursor to its next row.
func (m *mergeOp) step(ctx context.Context, c *cursor) (bool, error) {
	if c.row++; c.b == nil || c.row >= c.b.Len {
		b, err := c.in.Next(ctx)
		if b == nil || err != nil {
			return false, err
		}
		c.b, c.row = b.Compact(), 0
	}
	c.key, c.scratch = m.order.key(c.b, c.row, c.scratch)
	return true, nil
}

func (m *mergeOp) advance(ctx context.Context, c *cursor) error {
	ok, err := m.step(ctx, c)
	if err != nil {
		return err
	}
	if !ok {
		last := len(m.heap) - 1
		m.heap[0] = m.heap[last]
		m.heap = m.heap[:last]
	}
	m.siftDown(0)
	return nil
}

func (m *mergeOp) less(a, b *cursor) bool {
	if c := a.key.compare(&b.key); c != 0 {
		return c < 0
	}
	return m.order.compare(a.b, a.row, b.b, b.row) < 0
}

func (m *mergeOp) siftDown(i int) {
	for {
		child := 2*i + 1
		if child >= len(m.heap) {
			return
		}
		if child+1 < len(m.heap) && m.less(m.heap[child+1], m.heap[child]) {
			child++
		}
		if !m.less(m.heap[child], m.heap[i]) {
			return
		}
		m.heap[i], m.heap[child] = m.heap[child], m.heap[i]
		i = child
	}
}
