package sorting

import (
	"context"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// windowChunkRows is the target number of sorted rows that are evaluated at once.
const windowChunkRows = 8 * batch.MaxRows

// windowChunker splits sorted rows into chunks of whole partitions.
type windowChunker struct {
	window   *windowNode
	in       operator.Operator
	cols     []*batch.Builder
	rows     int
	splitAt  int  // row count at which to look for a partition boundary
	large    bool // the chunk starts with a partition that filled a whole chunk
	done     bool
	reserved int64
}

func newWindowChunker(w *windowNode, in operator.Operator) *windowChunker {
	m := &windowChunker{window: w, in: in}
	m.startChunk(&batch.Batch{}, 0)
	return m
}

// startChunk starts a chunk with the rows of b from the given one onward.
func (m *windowChunker) startChunk(b *batch.Batch, from int) {
	m.cols = m.cols[:0]
	m.rows = b.Len - from
	m.splitAt = windowChunkRows
	m.large = false
	for i, f := range m.window.in.Fields {
		c := batch.NewBuilder(f.Type, 0)
		if b.Len > from {
			c.Append(b.Cols[i].Slice(from, b.Len), nil)
		}
		m.cols = append(m.cols, c)
	}
}

func (m *windowChunker) Next(ctx context.Context) (*batch.Batch, error) {
	for !m.done {
		b, err := m.in.Next(ctx)
		if err != nil {
			return nil, err
		}
		if b == nil {
			m.done = true
			return m.lastChunk()
		}

		for i, c := range m.cols {
			c.Append(b.Cols[i], b.Sel)
		}

		m.rows += b.NumSelected()
		if m.tryReserve() && m.rows < m.splitAt {
			continue
		}
		if out := m.splitChunk(); out != nil {
			return out, nil
		}
		if !m.tryReserve() {
			return nil, m.window.rt.MemoryExceeded("a partition of a window", m.bytes(),
				"partition by more columns, or select fewer rows or columns")
		}
	}
	return nil, nil
}

// lastChunk returns the remaining rows.
func (m *windowChunker) lastChunk() (*batch.Batch, error) {
	if m.rows == 0 {
		return nil, nil
	}
	return &batch.Batch{Len: m.rows, Cols: operator.FinishAll(m.cols)}, nil
}

// splitChunk returns the rows before the last, possibly incomplete, partition, or nil if there are none.
func (m *windowChunker) splitChunk() *batch.Batch {
	b := &batch.Batch{Len: m.rows, Cols: operator.FinishAll(m.cols)}
	same := m.window.order[:len(m.window.node.Partition)]
	at := b.Len - 1
	for at > 0 && same.compare(b, at-1, b, b.Len-1) == 0 {
		at--
	}

	m.startChunk(b, at)
	if at == 0 {
		wayWindowLarge.Hit()
		m.splitAt, m.large = 2*b.Len, true
		return nil
	}
	return b.Slice(0, at)
}

// bytes estimates the memory for the chunk and its results.
func (m *windowChunker) bytes() int64 {
	n := int64(0)
	for _, c := range m.cols {
		n += 3 * c.MemBytes()
	}
	n += int64(m.rows * 16 * len(m.window.node.Calls))
	return (n + operator.ReserveStep - 1) / operator.ReserveStep * operator.ReserveStep
}

func (m *windowChunker) tryReserve() bool {
	w, more := m.window, m.bytes()-m.reserved
	if more <= 0 {
		return true
	}
	ok := w.rt.Reserve(w.stats, more) || m.large && w.rt.Require(w.stats, more, m.reserved)
	if ok {
		m.reserved += more
	}
	return ok
}
