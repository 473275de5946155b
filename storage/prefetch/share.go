package prefetch

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/assaydb/assay/storage/priority"
)

// smallRequests is how many reads small queries may have in flight beyond those of heavy ones.
const smallRequests = maxRequests / 4

// requestLimit bounds the reads in flight. Heavy queries queue apart, so that a small one never waits behind them.
type requestLimit struct{ all, heavy *semaphore.Weighted }

func newRequestLimit() requestLimit {
	return requestLimit{semaphore.NewWeighted(maxRequests + smallRequests), semaphore.NewWeighted(maxRequests)}
}

// do runs a read when its turn has come, unless ctx ends first.
func (l requestLimit) do(ctx context.Context, read func()) {
	if priority.Of(ctx).IsHeavy() {
		if l.heavy.Acquire(ctx, 1) != nil {
			return
		}
		defer l.heavy.Release(1)
	}
	if l.all.Acquire(ctx, 1) == nil {
		defer l.all.Release(1)
		read()
	}
}

// tryReserve takes memory for a read of the query in ctx.
func (p *Pool) tryReserve(ctx context.Context, bytes int64) bool {
	if priority.Of(ctx).IsHeavy() && !p.hasRoom(bytes+p.smallMemory) {
		return false
	}
	return p.memory.TryAcquire(bytes)
}

type waitKey struct{}

// CountingWaits returns a context whose Readers add to nanos the time that they wait for an Object.
func CountingWaits(ctx context.Context, nanos *atomic.Int64) context.Context {
	return context.WithValue(ctx, waitKey{}, nanos)
}

func countWait(ctx context.Context, since time.Time) {
	if nanos, ok := ctx.Value(waitKey{}).(*atomic.Int64); ok {
		nanos.Add(int64(time.Since(since)))
	}
}
