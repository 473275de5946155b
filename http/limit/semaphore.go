// Package limit bounds concurrent work (Semaphore) and open connections (Listener).
//
// Both are safe for concurrent use and start no goroutines.
package limit

import (
	"context"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Semaphore admits a fixed number of callers. Others wait briefly and are then refused.
type Semaphore struct {
	what    string
	permits chan struct{}
	wait    time.Duration
}

// NewSemaphore returns a semaphore with the given capacity. what names the work in error messages.
func NewSemaphore(what string, capacity int, wait time.Duration) *Semaphore {
	return &Semaphore{what: what, permits: make(chan struct{}, capacity), wait: wait}
}

// Acquire waits for a permit. The caller must call release exactly once.
func (s *Semaphore) Acquire(ctx context.Context) (release func(), err error) {
	timeout := time.NewTimer(s.wait)
	defer timeout.Stop()
	select {
	case s.permits <- struct{}{}:
		return func() { <-s.permits }, nil
	case <-ctx.Done():
		return nil, errs.New(errs.Canceled, "canceled", "the request was canceled while queued: %w", ctx.Err())
	case <-timeout.C:
		return nil, errs.New(errs.Busy, "busy", "too many concurrent %s: the limit is %d", s.what, cap(s.permits)).
			WithHint("try again shortly")
	}
}

// Running returns the number of permits in use.
func (s *Semaphore) Running() int { return len(s.permits) }
