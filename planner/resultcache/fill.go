package resultcache

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

const (
	maxWaiters = 1024
	// maxStall is how long in all a slow client may hold up the queries that wait for its result.
	maxStall = time.Second
	// vectorBytes is the size of an empty batch.Vector, rounded up.
	vectorBytes = 320
)

// Fill collects the result of a running query.
type Fill[T any] struct {
	cache *Cache[T]
	key   Key
	entry *Entry[T] // nil once stored or abandoned

	waiters atomic.Int32
	done    chan struct{}
	retry   bool // valid after done

	stall   *time.Timer
	paused  time.Time
	stalled time.Duration
}

// Await waits for another query's fill, and reports whether to Get again. If not, the caller should just run its query.
func (f *Fill[T]) Await(ctx context.Context) (retry bool, err error) {
	defer f.waiters.Add(-1)
	if f.waiters.Add(1) > maxWaiters {
		return false, nil
	}
	select {
	case <-f.done:
		return f.retry, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// Pause says that the query waits for its client, until Resume.
func (f *Fill[T]) Pause() {
	if f.entry != nil {
		f.paused = time.Now()
		f.stall = time.AfterFunc(maxStall-f.stalled, func() { f.wake(true) })
	}
}

// Resume says that the query is working again.
func (f *Fill[T]) Resume() {
	if f.stall != nil {
		f.stall.Stop()
		f.stall = nil
		f.stalled += time.Since(f.paused)
	}
}

// Add keeps a copy of the selected rows and returns it, so that a first answer is encoded exactly like later ones. If
// there is no room, it abandons the fill and returns b.
func (f *Fill[T]) Add(b *batch.Batch) *batch.Batch {
	if f.entry == nil {
		return b
	}
	b = b.Compact()
	if !f.cache.grow(f.entry, flatBytes(b)) {
		f.Abandon()
		return b
	}

	// A flat copy pins no dictionary, which may be large and has the values of other rows.
	kept := batch.Batch{Len: b.Len}
	for _, v := range b.Cols {
		column := batch.NewBuilder(v.Type, b.Len)
		column.Append(v, nil)
		kept.Cols = append(kept.Cols, column.Finish())
	}
	f.entry.Batches = append(f.entry.Batches, new(kept))
	return &kept
}

// flatBytes bounds the size of a flat copy. It comes before the copy, because repeated texts can be huge.
func flatBytes(b *batch.Batch) (n int64) {
	for _, v := range b.Cols {
		n += vectorBytes + 9*int64(v.Len)
		switch class := v.Type.Class(); {
		case class == schema.ClassInt128:
			n += 8 * int64(v.Len)
		case class != schema.ClassBytes || v.AllNull():
		case v.Enc == batch.Flat || v.Enc == batch.Dict || v.Enc == batch.Const || v.Enc == batch.Runs:
			for row := range v.Len {
				if !v.IsNull(row) {
					n += int64(len(v.Bytes(row)))
				}
			}
		default: // short texts that are held as numbers
			n += int64(len(v.Flatten().Data))
		}
	}
	return n
}

// Store completes the result. size is the memory that about takes.
func (f *Fill[T]) Store(about T, size int64) {
	if f.entry == nil || !f.cache.grow(f.entry, size) {
		f.Abandon()
		return
	}
	f.entry.About = about
	f.cache.insert(f.entry)
	f.entry = nil
	f.Close()
}

// Abandon says that this query has no result to share, so all that wait for it run by themselves.
func (f *Fill[T]) Abandon() {
	f.wake(false)
	f.Close()
}

// Close ends the fill. If it is incomplete, one of the waiting queries takes over. It may be called twice.
func (f *Fill[T]) Close() {
	f.Resume()
	if f.entry != nil {
		f.cache.Release(f.entry)
		f.entry = nil
	}
	f.wake(true)
}

func (f *Fill[T]) wake(retry bool) {
	f.cache.mu.Lock()
	defer f.cache.mu.Unlock()
	if f.cache.fills[f.key] == f {
		delete(f.cache.fills, f.key)
		f.retry = retry
		close(f.done)
	}
}
