package sorting

import (
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// mergeOp is a k-way merge of sorted sources, using a binary heap ordered by each source's current row. It first
// decides the order of a batch's rows, and then copies them column by column.
type mergeOp struct {
	sources []operator.Operator
	order   rowOrder
	fields  []batch.Field
	size    int
	stats   *operator.Counters

	heap   []*cursor
	opened bool

	taken           []*cursor // those with rows in the output batch
	picks           []int32   // per output row: an index in taken, and then in the concatenated rows
	joined, ordered []batch.Vector
	out             batch.Batch
}

// cursor is one source's current row.
type cursor struct {
	in      operator.Operator
	b       *batch.Batch // flat
	row     int
	from    int   // rows from here to row are in the output batch
	index   int32 // in mergeOp.taken, if there are such rows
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
	if err := m.refill(ctx); err != nil || len(m.heap) == 0 {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}

	m.pickRows()
	m.copyRows()
	m.stats.CountOutput(&m.out)
	return &m.out, nil
}

// pickRows decides the rows of the next batch. That ends with a source's batch, which its next one would invalidate.
func (m *mergeOp) pickRows() {
	m.taken, m.picks = m.taken[:0], m.picks[:0]
	for n := 1; ; n++ {
		c := m.heap[0]
		if c.row == c.from {
			c.index, m.taken = int32(len(m.taken)), append(m.taken, c)
		}
		m.picks = append(m.picks, c.index)
		if c.row++; c.row == c.b.Len {
			return
		}

		if len(m.heap) > 1 {
			c.key, c.scratch = m.order.key(c.b, c.row, c.scratch)
			m.siftDown(0)
		}
		if n == m.size || n%sizeCheckRows == 0 && m.takenBytes() > maxMergeBytes {
			return
		}
	}
}

// copyRows fills the output with the picked rows. Those of one source are adjacent, so it joins these ranges first.
func (m *mergeOp) copyRows() {
	ranges, next, at := make([]batch.Range, len(m.taken)), make([]int32, len(m.taken)), int32(0)
	for k, c := range m.taken {
		ranges[k].Lo, ranges[k].Hi, next[k] = c.from, c.row, at
		at, c.from = at+int32(c.row-c.from), c.row
	}
	for i, k := range m.picks {
		m.picks[i] = next[k]
		next[k]++
	}

	m.joined, m.ordered = accum.Grow(m.joined, len(m.fields)), accum.Grow(m.ordered, len(m.fields))
	m.out = batch.Batch{Len: len(m.picks), Cols: m.out.Cols[:0]}
	for i, f := range m.fields {
		for k, c := range m.taken {
			ranges[k].Vector = c.b.Cols[i]
		}
		v := batch.ConcatInto(&m.joined[i], f.Type, ranges)
		if len(ranges) > 1 {
			v = v.GatherInto(&m.ordered[i], m.picks)
		}
		m.out.Cols = append(m.out.Cols, v)
	}
}

// The output of a merge is not reserved from the grant, so batches of wide rows are cut short.
const (
	sizeCheckRows = 32
	maxMergeBytes = 16 << 20
)

// takenBytes estimates the size of the picked rows.
func (m *mergeOp) takenBytes() int {
	n := 8 * len(m.fields) * len(m.picks)
	for i, f := range m.fields {
		for k := 0; f.Type.Class() == schema.ClassBytes && k < len(m.taken); k++ {
			c := m.taken[k]
			n += int(c.b.Cols[i].Off[c.row] - c.b.Cols[i].Off[c.from])
		}
	}
	return n
}

// refill reads the first batch of every source or, later, the next one of a source that has run out of rows.
func (m *mergeOp) refill(ctx context.Context) error {
	if m.opened {
		return m.refillFirst(ctx)
	}

	m.opened = true
	for _, in := range m.sources {
		c := &cursor{in: in}
		ok, err := m.read(ctx, c)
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

func (m *mergeOp) refillFirst(ctx context.Context) error {
	if len(m.heap) == 0 || m.heap[0].row < m.heap[0].b.Len {
		return nil
	}
	ok, err := m.read(ctx, m.heap[0])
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

// read moves a cursor to the first row of its source's next batch.
func (m *mergeOp) read(ctx context.Context, c *cursor) (bool, error) {
	b, err := c.in.Next(ctx)
	if b == nil || err != nil {
		return false, err
	}

	b = b.Compact()
	c.b, c.row, c.from = &batch.Batch{Len: b.Len, Cols: make([]*batch.Vector, len(b.Cols))}, 0, 0
	for i, v := range b.Cols {
		c.b.Cols[i] = v.Flatten()
	}
	c.key, c.scratch = m.order.key(c.b, 0, c.scratch)
	return true, nil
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
