package prefetch

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/priority"
)

type scanKey struct{}

type scanShare struct {
	ctx    context.Context
	joined sync.Once
}

// ForScan returns a context whose Readers of Objects together get one share of a Pool's memory.
func ForScan(ctx context.Context) context.Context {
	return context.WithValue(ctx, scanKey{}, &scanShare{ctx: ctx})
}

// join counts the scan of a context from its first Reader until it ends.
func (p *Pool) join(ctx context.Context) {
	if s, ok := ctx.Value(scanKey{}).(*scanShare); ok {
		s.joined.Do(func() {
			p.scans.Add(1)
			context.AfterFunc(s.ctx, func() { p.scans.Add(-1) })
		})
	}
}

// window returns what one scan may request ahead. The other half of its share is for the bytes that it decodes.
func (p *Pool) window() int64 { return max(p.bytes/2/max(p.scans.Load(), 1), spanBytes) }

// tryReserve takes memory for a read of the query in ctx.
func (p *Pool) tryReserve(ctx context.Context, bytes int64) bool {
	if priority.Of(ctx).IsHeavy() && !p.hasRoom(bytes+p.smallMemory) {
		return false
	}
	return p.memory.TryAcquire(bytes)
}

type waitKey struct{}

// CountingWaits returns a context whose Readers add to nanos the time that they wait for an Object.
// With nil they count nothing.
func CountingWaits(ctx context.Context, nanos *atomic.Int64) context.Context {
	return context.WithValue(ctx, waitKey{}, nanos)
}

// CountWait adds a wait for an Object that has happened outside a Reader.
func CountWait(ctx context.Context, since time.Time) {
	if nanos, _ := ctx.Value(waitKey{}).(*atomic.Int64); nanos != nil {
		nanos.Add(int64(time.Since(since)))
	}
}

// Uncounted returns a view of a Reader whose waits do not count, for work in the background.
func Uncounted(r Reader) io.ReaderAt {
	if spans, ok := r.(*spanReader); ok {
		return uncounted{spans}
	}
	return r
}

type uncounted struct{ spans *spanReader }

func (u uncounted) ReadAt(p []byte, offset int64) (int, error) { return u.spans.read(p, offset) }
