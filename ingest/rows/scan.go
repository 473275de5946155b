package rows

import (
	"context"
	"io"
	"slices"

	"github.com/assaydb/assay/ingest/dialect"
)

// scan is the scanning goroutine. A trailer is recognizable only at the end of the file, so a chunk stays pending until
// enough records follow it. With a trailer window of 3 and chunks of 900, 2 and 1 records, the first chunk is
// dispatched only when the third has been scanned.
func (r *Reader) scan(ctx context.Context) {
	defer close(r.ordered)
	defer close(r.work)
	defer r.offloader.EndInput()

	var pending []*Chunk
	expectHeader := r.file.HasHeader
	for {
		c := r.acquire(ctx, len(pending))
		if c == nil {
			r.err = context.Cause(ctx)
			return
		}
		if r.err = r.file.Scanner.Next(&c.Chunk); r.err != nil {
			break
		}

		c.skipped = Counts{}
		if expectHeader && len(c.Records) > 0 {
			expectHeader = false
			c.skipped = Counts{Header: 1, Bytes: c.Records[0].Span}
			c.Records = slices.Delete(c.Records, 0, 1)
		}
		for pending = append(pending, c); r.clearOfTrailer(pending); pending = pending[1:] {
			r.dispatch(pending[0])
		}
	}

	if r.err == io.EOF {
		r.removeTrailer(pending)
	}
	for _, c := range pending {
		r.dispatch(c)
	}
}

// acquire returns a chunk to fill, or nil after cancellation. Pending chunks cannot return to the pool, so it allocates
// rather than deadlock if several are pending. That happens only with very long records.
func (r *Reader) acquire(ctx context.Context, pending int) *Chunk {
	if pending > 1 {
		select {
		case c := <-r.free:
			return c
		default:
			return &Chunk{}
		}
	}
	select {
	case <-ctx.Done():
		return nil
	case c := <-r.free:
		return c
	}
}

func (r *Reader) dispatch(c *Chunk) {
	// A worker scans the chunk's bytes again, and would mistake skipped records for data.
	if c.skipped == (Counts{}) && r.offloader.Offload(c) {
		r.offloaded.addChunk(c)
		r.offloadedBytes.Store(r.offloaded.RecordBytes)
		r.release(c)
		return
	}

	c.ready = make(chan struct{})
	if r.converting.Load() {
		r.work <- c
	} else {
		close(c.ready)
	}
	r.ordered <- c
}

// clearOfTrailer reports whether the trailer cannot reach into the first pending chunk.
func (r *Reader) clearOfTrailer(pending []*Chunk) bool {
	if len(pending) == 0 {
		return false
	}
	following := 0
	for _, c := range pending[1:] {
		following += len(c.Records)
	}
	return following >= r.file.TrailerWindow()
}

// removeTrailer removes the trailer's records from the file's last chunks.
func (r *Reader) removeTrailer(last []*Chunk) {
	for _, c := range slices.Backward(last) {
		for n := len(c.Records); n > 0; n-- {
			rec := &c.Records[n-1]
			if len(r.Trailer) == r.file.TrailerWindow() || !r.file.IsTrailer(&c.Chunk, rec) {
				return
			}
			r.Trailer = append(r.Trailer, dialect.NewSkippedLine(rec.Line+r.file.BaseLine, c.Raw(rec)))
			c.skipped.add(Counts{Trailer: 1, Bytes: rec.Span})
			c.Records = c.Records[:n-1]
		}
	}
}
