package groupcommit

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

// The pause after a failure grows by retryAfter, up to maxRetryAfter.
const (
	retryAfter    = 50 * time.Millisecond
	maxRetryAfter = 500 * time.Millisecond
)

// Batch is what a member commits at once. It is retried until it succeeds.
type Batch interface {
	// AppendTo adds the batch's records to a command, or fails and leaves it alone. Only the first batch of a command
	// may count it in its head: caches of all releases subtract the counts of all heads from the catalog index.
	AppendTo(cmd *catalog.WriteRecords, snap *catalog.Snapshot, first bool) error
	// IsIn reports whether an attempt that seemed to fail has been applied.
	IsIn(snap *catalog.Snapshot) bool
	// Attempted receives the outcome of each attempt. nil means that the batch is committed.
	Attempted(err error)
}

// Member is one source of batches, which are committed in order.
type Member struct {
	writer   *Writer
	work     loop.Work
	next     func() Batch
	requests atomic.Int64 // since next was last called

	// These belong to the writer's goroutine.
	batch   Batch // nil once it is committed
	failed  int   // attempts at it
	retryAt time.Time
}

// Join adds a member, whose failures are reported as work. After each request the writer calls next, which returns nil
// if there is nothing to commit.
func (w *Writer) Join(work loop.Work, next func() Batch) *Member {
	m := &Member{writer: w, work: work, next: next}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.members = append(w.members, m)
	return m
}

// Request says that one more client needs a batch to be part of the next commit. It does not cause one.
func (m *Member) Request() { m.requests.Add(1) }

// Flush causes a commit with a batch of this member. It does not wait.
func (m *Member) Flush() {
	m.requests.CompareAndSwap(0, 1) // a request that flushes counts once
	m.writer.wake()
}

// conclude ends an attempt.
func (m *Member) conclude(ctx context.Context, err error) {
	m.writer.failures.Report(ctx, m.work, err)
	m.batch.Attempted(err)
	if err == nil {
		m.batch, m.failed = nil, 0
		return
	}

	m.failed++
	pause := min(retryAfter*time.Duration(m.failed), maxRetryAfter)
	m.retryAt = time.Now().Add(pause)
	time.AfterFunc(pause, m.writer.wake)
}
