package scatter

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// maxInlineRows is the largest task output that is sent to the coordinator instead of being buffered.
	maxInlineRows = batch.MaxRows
	// frameRows is the target number of rows per frame.
	frameRows = batch.MaxRows / 2
	// holdbackBytes bounds a query's memory for the rows of incomplete tasks. The excess spills.
	holdbackBytes = 64 << 20
)

// exchangeBuffer holds the output of one fragment. A small output stays in its original batches. A larger one is
// hash-partitioned and encoded into frames, which spill to a file once the memory grant is used up. The buffer is
// immutable after fill.
type exchangeBuffer struct {
	fields     []batch.Field
	keys       []int
	partitions int
	grant      *operator.Grant
	dir        string
	// transient marks a buffer that keeps its original batches for as long as the grant allows.
	transient bool

	batches  []*batch.Batch
	frames   [][]extent // by partition; nil while the output is small
	rows     int64
	bytes    int64
	reserved int64
	file     *os.File
	fileSize int64
	closed   bool
}

// extent is one frame, either in memory or as a range of the spill file.
type extent struct {
	b        []byte
	at, size int64
}

// fill reads a stream to its end.
func (buf *exchangeBuffer) fill(ctx context.Context, in operator.Stream) error {
	var w *shuffleWriter
	for {
		b, err := in.Next(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			break
		}

		buf.rows += int64(b.NumSelected())
		if w == nil {
			if own := operator.Retain(in, b); buf.tryRetain(own) {
				buf.batches = append(buf.batches, own)
				continue
			}
		}
		if w == nil {
			w = buf.newWriter()
			retained := buf.reserved
			for _, x := range buf.batches {
				if err := w.writeBatch(x); err != nil {
					return err
				}
			}
			buf.batches = nil
			buf.grant.Release(retained)
			buf.reserved -= retained
		}

		if err := w.writeBatch(b); err != nil {
			return err
		}
	}

	if w == nil {
		return nil
	}
	return w.finish()
}

// tryRetain reports whether b can be stored without encoding, and reserves memory for it if required.
func (buf *exchangeBuffer) tryRetain(b *batch.Batch) bool {
	if !buf.transient {
		return buf.rows <= maxInlineRows
	}
	n := b.MemBytes()
	if !buf.grant.Reserve(n) {
		return false
	}
	buf.reserved += n
	return true
}

// shuffleWriter partitions rows and encodes each partition into frames.
type shuffleWriter struct {
	buf         *exchangeBuffer
	frames      *batch.FrameWriter
	partition   int // of the frame being written
	pending     []batchBuilder
	partitioner partitioner
}

func (buf *exchangeBuffer) newWriter() *shuffleWriter {
	wayExchange.Hit()
	buf.frames = make([][]extent, buf.partitions)
	l := &shuffleWriter{
		buf:         buf,
		pending:     make([]batchBuilder, buf.partitions),
		partitioner: partitioner{keys: buf.keys, partitions: buf.partitions},
	}
	l.frames = batch.NewFrameWriter(l, buf.fields).WithoutBufferReuse()
	return l
}

func (w *shuffleWriter) writeBatch(b *batch.Batch) error {
	if w.buf.partitions == 1 && (b.NumSelected() >= frameRows/2 || len(b.Cols) == 0) {
		return w.frames.Write(b)
	}

	b = normalizeEncodings(b)
	for p, rows := range w.partitioner.split(b) {
		if len(rows) == 0 {
			continue
		}
		w.pending[p].appendRows(b, rows)
		if w.pending[p].rows >= frameRows {
			if err := w.flush(p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *shuffleWriter) flush(p int) error {
	if w.pending[p].rows == 0 {
		return nil
	}
	w.partition = p
	return w.frames.Write(w.pending[p].finishBatch())
}

func (w *shuffleWriter) finish() error {
	for p := range w.pending {
		if err := w.flush(p); err != nil {
			return err
		}
	}
	return nil
}

// Write stores one frame and takes ownership of its bytes.
func (w *shuffleWriter) Write(frame []byte) (int, error) {
	o, n := w.buf, int64(len(frame))
	x := extent{size: n}
	if o.grant.Reserve(n) {
		o.reserved += n
		x.b = frame
	} else {
		if err := o.spill(frame); err != nil {
			return 0, err
		}
		x.at = o.fileSize - n
	}

	o.bytes += n
	o.frames[w.partition] = append(o.frames[w.partition], x)
	return len(frame), nil
}

func (buf *exchangeBuffer) spill(frame []byte) error {
	wayExchangeSpill.Hit()
	if buf.file == nil {
		if buf.dir == "" {
			return errs.New(errs.Limit, "memory-limit-exceeded",
				"an exchange buffer does not fit in the query's memory, and this node has no spill directory")
		}
		f, err := os.CreateTemp(buf.dir, "spill-kept-*")
		if err != nil {
			return fmt.Errorf("create spill file: %w", err)
		}
		buf.file = f
	}

	if _, err := buf.file.WriteAt(frame, buf.fileSize); err != nil {
		return fmt.Errorf("write spill file: %w", err)
	}
	buf.fileSize += int64(len(frame))
	return nil
}

// release frees the memory and removes the spill file. A concurrent reader of the file gets an error.
func (buf *exchangeBuffer) release() error {
	if buf.closed {
		return nil
	}
	buf.closed = true
	buf.grant.Release(buf.reserved)
	if buf.file == nil {
		return nil
	}
	return errors.Join(buf.file.Close(), os.Remove(buf.file.Name()))
}
