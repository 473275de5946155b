package sorting

import (
	"context"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
)

// sortPolicy decides which rows a sorter retains, and how it stores them.
type sortPolicy interface {
	// candidates returns the selected rows of b that may be needed, in any order. Nil means all rows of b.
	candidates(b *batch.Batch) []int32
	// arrange lists rows (nil means all) in the order in which a chunk stores them, and returns its chunk.starts.
	arrange(b *batch.Batch, rows []int32) (arranged, starts []int32)
	// trim selects the rows to retain from all rows of b, which idx lists in order.
	trim(b *batch.Batch, idx []int32) []int32
	// pruneAt returns the row count at which trimming starts to pay, or 0 if it never removes rows.
	pruneAt() int
	// prune drops the rows that trim would, unless that is not worth its time.
	prune(r *rowBuffer) error
	bytes() int64
}

// sorter holds the rows of one worker since its last spill.
type sorter struct {
	op       *sortOp
	buf      rowBuffer
	runs     []*spill.File
	frameBuf spill.Buffer
	reserved int64
	pruneAt  int // row count that triggers the next prune; 0 for never
	pruned   int // row count after the last one
}

func newSorter(s *sortOp) *sorter {
	policy := s.policy()
	return &sorter{op: s, buf: rowBuffer{fields: s.fields, labels: s.labels, policy: policy}, pruneAt: policy.pruneAt()}
}

func (t *sorter) add(b *batch.Batch) error {
	if b.NumSelected() == 0 {
		return nil
	}
	if rows := t.buf.policy.candidates(b); rows == nil || len(rows) > 0 {
		t.buf.add(b, rows)
	}
	if t.pruneAt > 0 && t.buf.rows >= t.pruneAt {
		if err := t.prune(); err != nil {
			return err
		}
	}

	if t.reserve() {
		return nil
	}
	if before := t.buf.rows; t.pruneAt > 0 && before > 2*t.pruned {
		if err := t.prune(); err != nil || t.pruned <= before/2 && t.reserve() {
			return err
		}
	}
	return t.spill()
}

// sorted removes the buffered rows, and returns them sorted and trimmed.
func (t *sorter) sorted() *batch.Batch {
	b := t.buf.drain()
	return gatherRows(b, t.buf.policy.trim(b, t.op.order.permutation(b)))
}

func (t *sorter) prune() error {
	err := t.buf.policy.prune(&t.buf)
	t.pruned, t.pruneAt = t.buf.rows, max(t.pruneAt, 2*t.buf.rows)
	return err
}

// reserve reserves memory for the rows, their sorting and the sorted copy.
func (t *sorter) reserve() bool {
	n := int64(sortBytesPerRow*t.buf.rows) + 2*t.buf.bytes() + t.buf.policy.bytes()
	want := (n + operator.ReserveStep - 1) / operator.ReserveStep * operator.ReserveStep
	if t.buf.textBytes > maxTextBytes || want > t.reserved && !t.op.rt.Reserve(t.op.stats, want-t.reserved) {
		return false
	}
	t.reserved = max(t.reserved, want)
	return true
}

// spill writes the rows as a sorted run, or to the buckets of a window.
func (t *sorter) spill() error {
	waySortSpill.Hit()
	if t.buf.rows == 0 {
		return nil
	}
	defer func() {
		t.op.rt.Release(t.op.stats, t.reserved)
		t.reserved, t.pruned = 0, 0
	}()
	if t.op.buckets != nil {
		return t.op.buckets.write(&t.buf, &t.frameBuf)
	}

	f, err := t.op.rt.Spill.Create("sort")
	if err != nil {
		return err
	}
	t.op.stats.SpilledFiles.Add(1)
	t.runs = append(t.runs, f)
	return writeFrames(t.op.rt, t.op.stats, f, t.sorted(), &t.frameBuf)
}

// writeFrames appends a batch of any length to a file.
func writeFrames(rt *operator.Runtime, op *operator.Counters, f *spill.File, b *batch.Batch, buf *spill.Buffer) error {
	size := frameRows(b, rt.Env.Debug.BatchRows)
	for lo := 0; lo < b.Len; lo += size {
		if err := rt.Err(); err != nil {
			return err
		}
		n, err := f.Write(b.Slice(lo, min(b.Len, lo+size)), buf)
		if err != nil {
			return err
		}
		op.SpilledBytes.Add(n)
	}
	return nil
}

// frameRows returns the rows per frame of a sorted run: about 256 KiB, since a merge holds one frame of every run.
func frameRows(b *batch.Batch, maxRows int) int {
	rowBytes := b.MemBytes()/int64(max(b.Len, 1)) + 1
	return max(16, min(maxRows, int(256<<10/rowBytes)))
}

// finish returns a reader for each sorted run.
func (t *sorter) finish() ([]operator.Operator, error) {
	var out []operator.Operator
	for _, f := range t.runs {
		r, err := f.Rewind()
		if err != nil {
			return nil, err
		}
		out = append(out, operator.ReadSpill(r))
	}
	if t.buf.rows > 0 {
		out = append(out, &singleBatchOp{b: t.sorted()})
	}
	return out, nil
}

// singleBatchOp emits one batch.
type singleBatchOp struct{ b *batch.Batch }

func (p *singleBatchOp) Next(context.Context) (*batch.Batch, error) {
	b := p.b
	p.b = nil
	return b, nil
}
