package prefetch

import (
	"cmp"
	"context"
	"io"
	"slices"
)

// Range is a part of a file.
type Range struct{ Offset, Bytes int64 }

func (r Range) end() int64 { return r.Offset + r.Bytes }

// Reader is a file that can be told what will be read. It is safe for concurrent use.
type Reader interface {
	io.ReaderAt
	// Start begins to read ranges, each of which the caller will read from front to back. It may reorder the list.
	Start(ranges []Range)
	// Window returns how many bytes should be on their way to hide the latency. More would only take memory.
	Window() int64
	// Stop abandons reads in flight and frees their memory. The end of the Reader's context does the same.
	Stop()
}

// New returns a Reader for r. It prefetches if r is an *Object or comes from Pool.Local.
func New(ctx context.Context, r io.ReaderAt) Reader {
	switch r := r.(type) {
	case *localFile:
		return &spanReader{source: r, pool: r.pool, requests: r.pool.diskReads, parent: ctx}
	case *Object:
		r.Pool.join(ctx)
		return &spanReader{source: r, pool: r.Pool, requests: r.Pool.requests, parent: ctx}
	}
	return plainReader{r}
}

type plainReader struct{ io.ReaderAt }

func (plainReader) Start([]Range) {}
func (plainReader) Window() int64 { return localWindowBytes }
func (plainReader) Stop()         {}

// coalesce sorts ranges and joins neighbors, up to the largest size of a span. worth decides by the gap between them,
// and by the bytes that the result would have wanted and would waste.
func coalesce(ranges []Range, largest int64, worth func(gap, wanted, wasted int64) bool) []Range {
	slices.SortFunc(ranges, func(a, b Range) int { return cmp.Compare(a.Offset, b.Offset) })
	out := ranges[:0]
	var wasted int64 // in the last of out
	for _, r := range ranges {
		if r.Bytes <= 0 {
			continue
		}
		if len(out) > 0 {
			last := &out[len(out)-1]
			gap, joined := max(0, r.Offset-last.end()), max(last.end(), r.end())-last.Offset
			if r.end()-last.Offset <= largest && (gap == 0 || worth(gap, joined-wasted-gap, wasted+gap)) {
				last.Bytes, wasted = joined, wasted+gap
				continue
			}
		}
		out, wasted = append(out, r), 0
	}
	return out
}
