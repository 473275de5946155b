package scatter

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// shuffleWriter partitions rows and encodes each partition into frames.
type shuffleWriter struct {
	buf         *exchangeBuffer
	frames      *batch.FrameWriter
	partition   int // of the frame being written
	pending     []batchBuilder
	coders      []textCoder    // by column
	flat        []batch.Vector // scratch, by column
	partitioner *partitioner
}

func (buf *exchangeBuffer) newWriter() *shuffleWriter {
	wayExchange.Hit()
	buf.writers++
	pending := *builderPool.Get().(*[]batchBuilder)
	pending = slices.Grow(pending[:0], buf.partitions)[:buf.partitions]
	l := &shuffleWriter{
		buf:         buf,
		pending:     pending,
		coders:      make([]textCoder, len(buf.fields)),
		flat:        make([]batch.Vector, len(buf.fields)),
		partitioner: buf.newPartitioner(),
	}
	l.frames = batch.NewFrameWriter(l, buf.fields).WithoutBufferReuse()
	return l
}

func (w *shuffleWriter) writeBatch(b *batch.Batch) error {
	if w.buf.partitions == 1 && (b.NumSelected() >= frameRows/2 || len(b.Cols) == 0) {
		return w.frames.Write(b)
	}

	b = w.normalizeEncodings(b)
	rowBytes := 0
	for _, v := range b.Cols {
		rowBytes += v.TextBytes() / max(b.Len, 1)
	}
	for p, rows := range w.partitioner.split(b) {
		if err := w.writeRows(p, b, rows, rowBytes); err != nil {
			return err
		}
	}
	return nil
}

const (
	// frameTextBytes is about the size of its texts at which a frame ends early. A task fills one frame for each
	// partition, so the 400 partitions of 100 nodes hold at most 100 MiB of texts.
	frameTextBytes = 256 << 10
	// ownFrameBytes is the size from which a row is a frame of its own, which saves a copy.
	ownFrameBytes = 16 << 10
)

func (w *shuffleWriter) writeRows(p int, b *batch.Batch, rows []int32, rowBytes int) error {
	if rowBytes >= ownFrameBytes {
		err := w.flush(p)
		w.partition = p
		for k := 0; err == nil && k < len(rows); k++ {
			err = w.frames.Write(b.Slice(int(rows[k]), int(rows[k])+1))
		}
		return err
	}

	if len(rows) == 0 {
		return nil
	}
	if w.pending[p].endsBefore(b, len(rows)) {
		if err := w.flush(p); err != nil {
			return err
		}
	}
	w.pending[p].appendRows(b, rows)
	if n := w.pending[p].rows; n < frameRows && n*rowBytes < frameTextBytes {
		return nil
	}
	return w.flush(p)
}

// normalizeEncodings makes every column flat, numbered, or coded by its textCoder, until the next call.
func (w *shuffleWriter) normalizeEncodings(b *batch.Batch) *batch.Batch {
	b = b.Compact()
	out := &batch.Batch{Len: b.Len, Cols: make([]*batch.Vector, len(b.Cols))}
	for i, v := range b.Cols {
		switch coded := w.coders[i].encode(v); {
		case coded != nil:
			out.Cols[i] = coded
		case v.Enc == batch.Numbered:
			out.Cols[i] = v
		case v.Enc == batch.Dict:
			flat := *v.Dict.Values.GatherInto(&w.flat[i], v.Codes[:v.Len])
			flat.Type, flat.Valid = v.Type, v.Valid
			out.Cols[i] = &flat
		default:
			out.Cols[i] = v.Flatten()
		}
	}
	return out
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
	pending := w.pending
	builderPool.Put(&pending)
	return nil
}

// Write stores one frame and takes ownership of its bytes.
func (w *shuffleWriter) Write(frame []byte) (int, error) {
	o, n := w.buf, int64(len(frame))
	o.storeMu.Lock()
	defer o.storeMu.Unlock()
	x := extent{size: n}
	if o.tryReserve(n) {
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
