package rows

import (
	"context"
	"io"
	"slices"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/panics"
)

// scan is the scanning goroutine. A trailer is recognizable only at the end of the file, so a chunk stays pending until
// enough records follow it. With a trailer window of 3 and chunks of 900, 2 and 1 records, the first chunk is
// dispatched only when the third has been scanned.
func (r *Reader) scan(ctx context.Context) {
	defer close(r.ordered)
	defer close(r.work)
	defer panics.Recover(nil, &r.err)

	if r.part != nil {
		r.err = r.replay(ctx)
		return
	}

	pending, err := r.scanChunks(ctx)
	if r.err = err; err == io.EOF {
		r.removeTrailer(pending)
	}
	for _, c := range pending {
		if err := r.dispatch(c); err != nil {
			r.err = err
			return
		}
	}
}

// scanChunks dispatches chunks until the scanner stops, and returns those that are still pending.
func (r *Reader) scanChunks(ctx context.Context) (pending []*Chunk, err error) {
	for {
		c := r.acquire(ctx, len(pending))
		if c == nil {
			return nil, context.Cause(ctx)
		}
		if err := r.file.Scanner.Next(&c.Chunk); err != nil {
			r.release(c)
			return pending, err
		}

		c.skipped = Counts{}
		c.countRemoved(r.normalizer.RemoveHeader(&c.Chunk))
		c.regular = r.normalizer.Regular(&c.Chunk)
		if r.file.Dialect.Trailer == nil { // filler must not hide a trailer, but a declared trailer counts it
			if err := r.removeFiller(c); err != nil {
				return nil, err
			}
		}
		if len(c.Records) == 0 && len(pending) > 0 { // or a long run of blank lines would pile up
			pending[len(pending)-1].skipped.addChunk(c)
			r.release(c)
			continue
		}

		for pending = append(pending, c); r.clearOfTrailer(pending); pending = pending[1:] {
			if err := r.dispatch(pending[0]); err != nil {
				return nil, err
			}
		}
	}
}

func (r *Reader) removeFiller(c *Chunk) error {
	if c.regular {
		return nil
	}
	removed, err := r.normalizer.RemoveFiller(&c.Chunk)
	c.countRemoved(removed)
	return err
}

// acquire returns a chunk to fill, or nil after cancellation. Pending chunks cannot return to the pool, so it allocates
// rather than deadlock if several are pending. That happens only with very long records.
func (r *Reader) acquire(ctx context.Context, pending int) *Chunk {
	if pending > 1 {
		select {
		case c := <-r.free:
			return orNewChunk(c)
		default:
			return orNewChunk(nil)
		}
	}
	select {
	case <-ctx.Done():
		return nil
	case c := <-r.free:
		return orNewChunk(c)
	}
}

func (r *Reader) dispatch(c *Chunk) error {
	if r.file.Dialect.Trailer != nil {
		if err := r.removeFiller(c); err != nil {
			return err
		}
	}
	r.normalizer.Repair(&c.Chunk, c.regular)
	r.file.SplitRanges(&c.Chunk)
	r.file.MergeFields(&c.Chunk)
	r.dispatchRepaired(c)
	return nil
}

func (r *Reader) dispatchRepaired(c *Chunk) {
	if r.wide != nil {
		r.dispatchResults(c)
	} else {
		r.dispatchRecords(c)
	}
}

func (r *Reader) dispatchRecords(c *Chunk) {
	r.results.NormalizeResults(&c.Chunk)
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
	for i, c := range pending {
		n := len(c.Records)
		if r.file.Dialect.Trailer == nil && n > 0 && c.Records[n-1].Span > dialect.MaxTrailerBytes {
			return true
		}
		if i > 0 {
			following += n
		}
	}
	return following >= r.file.TrailerWindow()
}

// trailerLength returns the number of records in the trailer. It begins at the earliest record that is certainly part
// of it, or that follows a blank line which sets it apart from the data.
func (r *Reader) trailerLength(last []*Chunk) (length int) {
	examined, next := 0, int64(0)
	for _, c := range slices.Backward(last) {
		for i, rec := range slices.Backward(c.Records) {
			doubleSpaced := i > 0 && c.Records[i-1].Offset+c.Records[i-1].Span < rec.Offset
			if rec.Offset+rec.Span < next && !doubleSpaced {
				length = examined
			}
			if examined == r.file.TrailerWindow() {
				return length
			}

			examined, next = examined+1, rec.Offset
			switch r.file.TrailerRole(&c.Chunk, &rec) {
			case dialect.NotTrailer:
				return length
			case dialect.Trailer:
				length = examined
			case dialect.SpacedTrailer:
				if i > 0 && len(c.Raw(&c.Records[i-1])) == 0 {
					return examined + 1
				}
				return examined
			}
		}
	}
	return length
}

// removeTrailer removes the trailer's records from the file's last chunks.
func (r *Reader) removeTrailer(last []*Chunk) {
	length := r.trailerLength(last)
	for _, c := range slices.Backward(last) {
		for n := len(c.Records); n > 0 && len(r.Trailer) < length; n-- {
			rec := &c.Records[n-1]
			r.Trailer = append(r.Trailer, dialect.NewSkippedLine(rec.Line+r.file.BaseLine, c.Raw(rec)))
			c.skipped.add(Counts{Trailer: 1, Bytes: rec.Span})
			c.Records = c.Records[:n-1]
		}
	}
}
