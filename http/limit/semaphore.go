// Package limit bounds concurrent work (Semaphore) and open connections (Listener).
//
// Both are safe for concurrent use and start no goroutines.
package limit

import (
	"context"
	"errors"
	"time"

	"github.com/assaydb/assay/raft/access/fair"
	"github.com/assaydb/assay/storage/errs"
)

// Semaphore admits a fixed number of callers, and of each user only a share. Others wait briefly and are then refused.
type Semaphore struct {
	what     string
	capacity int
	slots    *fair.Slots
	wait     time.Duration
}

// NewSemaphore returns a semaphore with the given capacity. what names the work in error messages.
func NewSemaphore(what string, capacity int, wait time.Duration) *Semaphore {
	return &Semaphore{what: what, capacity: capacity, slots: fair.NewSlots(capacity), wait: wait}
}

// Acquire waits for a permit for the context's principal. The caller must call release exactly once.
func (s *Semaphore) Acquire(ctx context.Context) (release func(), err error) {
	user := fair.UserOf(ctx)
	switch err := s.slots.AcquireWithin(ctx, user, s.wait); {
	case err == nil:
		return func() { s.slots.Release(user) }, nil
	case !errors.Is(err, fair.ErrBusy):
		return nil, errs.New(errs.Canceled, "canceled", "the request was canceled while queued: %w", err)
	}

	hint := "try again shortly"
	if user != fair.NoUser {
		hint += "; each user gets a share of the limit"
	}
	return nil, errs.New(errs.Busy, "busy", "too many concurrent %s: the limit is %d", s.what, s.capacity).
		WithHint("%s", hint)
}

// Running returns the number of permits in use.
func (s *Semaphore) Running() int { return s.capacity - s.slots.Free() }
