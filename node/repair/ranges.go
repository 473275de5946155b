package repair

import (
	"context"
	"io"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

var _ storage.RangeFetcher = (*Repair)(nil)

// RemoteRanges implements storage.RangeFetcher. With it, a query's task that has moved to a node without its segments
// transfers only the pages that it reads.
func (r *Repair) RemoteRanges(seg *schema.Segment) storage.RangeReader {
	if slices.Contains(r.Holders(seg.ID), r.cfg.Node) {
		return nil // this node needs the whole file anyway
	}
	reader := &rangeReader{repair: r, replica: storage.SegmentReplica(seg)}
	if mirror, hasRanges := r.cfg.Mirror.(storage.ColdStore); hasRanges {
		reader.mirror = mirror.Ranges(seg)
	}
	return reader.read
}

// rangeReader reads ranges of one segment. It stays with a source for as long as that source responds.
type rangeReader struct {
	repair  *Repair
	replica storage.Replica
	mirror  storage.RangeReader    // optional
	last    atomic.Pointer[string] // the source.node that supplied the last range
}

func (r *rangeReader) read(ctx context.Context, p []byte, offset int64) error {
	if len(p) == 0 {
		return nil
	}
	if node := r.last.Load(); node != nil {
		usual := source{repair: r.repair, node: *node, deferred: new([]string)}
		if r.readFrom(ctx, usual, p, offset) == nil {
			return nil
		}
	}

	failed := errNoReplica(&r.replica)
	for s := range r.repair.sources(&r.replica) {
		err := r.readFrom(ctx, s, p, offset)
		switch {
		case err == nil:
			r.last.Store(&s.node)
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case !errs.Is(err, errs.NotFound):
			failed = err
		}
	}
	return errs.New(errs.Corrupt, "segment-lost", "%s is not on this node and could not be fetched: %w",
		&r.replica, failed)
}

func (r *rangeReader) readFrom(ctx context.Context, s source, p []byte, offset int64) error {
	switch {
	case s.node != "":
		d := &download{source: s, c: &r.replica, offset: offset, end: offset + int64(len(p)), size: -1}
		return d.run(ctx, &sliceWriter{p})
	case r.mirror != nil:
		return r.mirror(ctx, p, offset) // gives up by itself on a store that is down
	}
	return errNoReplica(&r.replica)
}

// sliceWriter fills a slice from its start.
type sliceWriter struct{ free []byte }

// Write implements io.Writer.
func (w *sliceWriter) Write(p []byte) (int, error) {
	n := copy(w.free, p)
	w.free = w.free[n:]
	if n < len(p) {
		return n, io.ErrShortBuffer
	}
	return n, nil
}
