package prefetch

import (
	"cmp"
	"context"
)

const (
	objectGapBytes   = 128 << 10 // costs about as much CPU time as a request
	objectSlackBytes = 8 << 10   // may be wasted in any request

	// MaxRequestBytes bounds the ranges that are joined into one request. One connection carries it in about 200 ms.
	MaxRequestBytes = 16 << 20
)

// Object is a file for which each read is a request with a long wait.
type Object struct {
	Pool  *Pool
	Fetch func(ctx context.Context, p []byte, offset int64) (int, error) // like ReadAt

	Context context.Context // of ReadAt; optional
}

// ReadAt implements io.ReaderAt.
func (o *Object) ReadAt(p []byte, offset int64) (int, error) {
	return o.read(cmp.Or(o.Context, context.Background()), p, offset)
}

// Close implements io.Closer.
func (*Object) Close() error { return nil }

// plan lets gaps add at most half to a request. Otherwise one page of each narrow column would fetch the row group.
func (o *Object) plan(ranges []Range) []Range {
	return coalesce(ranges, o.largest(), func(gap, wanted, wasted int64) bool {
		return gap <= objectGapBytes && wasted <= wanted/2+objectSlackBytes
	})
}

func (o *Object) window() int64 { return o.Pool.window() }

func (o *Object) largest() int64 { return min(max(o.Pool.bytes/8, spanBytes), MaxRequestBytes) }

func (o *Object) fetch(ctx context.Context, p []byte, offset int64) int {
	n, _ := o.Fetch(ctx, p, offset) // the read on demand reports the error, if it lasts
	return n
}

func (o *Object) read(ctx context.Context, p []byte, offset int64) (int, error) {
	return o.Fetch(ctx, p, offset)
}
