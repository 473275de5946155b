package scatter

import (
	"bytes"
	"context"
	"fmt"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// bufferCursor iterates over a range of partitions in an exchange buffer.
type bufferCursor struct {
	buf                   *exchangeBuffer
	partition, first, end int
	pos                   int
	partitioner           *partitioner
	spilled               bool // the last frame came from the spill file
}

// advance returns either a batch or an encoded frame, and neither at the end.
func (r *bufferCursor) advance() (*batch.Batch, []byte, error) {
	if r.buf.frames == nil {
		b := r.nextBatch()
		return b, nil, nil
	}

	for ; r.partition < r.end; r.partition, r.pos = r.partition+1, 0 {
		if r.pos == len(r.buf.frames[r.partition]) {
			continue
		}

		x := r.buf.frames[r.partition][r.pos]
		r.pos++
		if r.spilled = x.b == nil; !r.spilled {
			return nil, x.b, nil
		}

		x.b = make([]byte, x.size)
		if _, err := r.buf.file.ReadAt(x.b, x.at); err != nil {
			r.buf.readFailed.Store(true)
			return nil, nil, fmt.Errorf("read spill file: %w", err)
		}
		return nil, x.b, nil
	}
	return nil, nil, nil
}

func (r *bufferCursor) nextBatch() *batch.Batch {
	for r.pos < len(r.buf.batches) {
		b := r.buf.batches[r.pos]
		r.pos++
		if r.end-r.first == r.buf.partitions {
			return b
		}
		if r.partitioner == nil {
			r.partitioner = r.buf.newPartitioner()
		}

		var selected []int32
		for _, rows := range r.partitioner.split(b)[r.first:r.end] {
			selected = append(selected, rows...)
		}

		if len(selected) > 0 {
			return (&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: selected}).Compact()
		}
	}
	return nil
}

// bufferStream reads a local exchange buffer.
type bufferStream struct {
	from   *bufferCursor
	fields []batch.Field
}

func (s *bufferStream) Fields() []batch.Field { return s.fields }

func (s *bufferStream) Stats() *operator.Stats { return nil }

func (s *bufferStream) Close() error { return nil }

// Stable implements operator.Lasting.
func (s *bufferStream) Stable() bool { return true }

func (s *bufferStream) Next(context.Context) (*batch.Batch, error) {
	b, frame, err := s.from.advance()
	switch {
	case frame == nil:
		return b, err
	case !s.from.spilled:
		return batch.DecodeFrame(frame, s.fields)
	}
	return batch.NewFrameReader(bytes.NewReader(frame), s.fields).Next()
}
