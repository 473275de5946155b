// Package fair divides a node's capacity for concurrent work among its users. It starts no goroutines.
package fair

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/access"
)

// Slots is a semaphore that no user can fill: a user gets another slot only while holding fewer than are free. Of 8
// slots, the first user gets at most 4 and the second 2, which leaves some for whoever comes next. A freed slot goes to
// the waiting user who holds the fewest. It is safe for concurrent use.
type Slots struct {
	total int

	mu      sync.Mutex
	free    int
	held    map[string]int // by user
	waiters []*slotWaiter  // oldest first
}

type slotWaiter struct {
	user    string
	granted chan struct{}
}

// NoUser stands for all callers who are not users. They cannot be told apart, so together they may take every slot.
const NoUser = "\x00"

// UserOf returns the user to whom the context's work is charged.
func UserOf(ctx context.Context) string {
	principal, _ := access.PrincipalFrom(ctx)
	return cmp.Or(principal.UserID, NoUser)
}

// NewSlots returns n free slots.
func NewSlots(n int) *Slots { return &Slots{total: n, free: n, held: map[string]int{}} }

// ErrBusy reports that no slot became free in time.
var ErrBusy = errors.New("no slot is free")

// Acquire waits for a slot. Unless it fails, the caller must call Release.
func (s *Slots) Acquire(ctx context.Context, user string) error { return s.wait(ctx, user, nil) }

// AcquireWithin is Acquire with a timeout, which does not apply while a user waits for their own work to end. So a
// client may send as many requests at once as there are slots, although it gets only its share of them.
func (s *Slots) AcquireWithin(ctx context.Context, user string, timeout time.Duration) error {
	ticker := time.NewTicker(timeout)
	defer ticker.Stop()
	return s.wait(ctx, user, ticker.C)
}

func (s *Slots) wait(ctx context.Context, user string, timeouts <-chan time.Time) (err error) {
	w := s.enqueue(user)
	for err == nil {
		select {
		case <-w.granted:
			return nil
		case <-ctx.Done():
			err = ctx.Err()
		case <-timeouts:
			if !s.waitsForOwnWork(w) {
				err = ErrBusy
			}
		}
	}

	s.mu.Lock()
	waiting := s.remove(w)
	s.mu.Unlock()
	if !waiting { // granted while we were giving up
		s.Release(user)
	}
	return err
}

func (s *Slots) enqueue(user string) *slotWaiter {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := &slotWaiter{user: user, granted: make(chan struct{})}
	s.waiters = append(s.waiters, w)
	s.dispatch()
	return w
}

func (s *Slots) waitsForOwnWork(w *slotWaiter) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	ahead := s.held[w.user]
	for _, earlier := range s.waiters[:max(0, slices.Index(s.waiters, w))] {
		if earlier.user == w.user {
			ahead++
		}
	}
	return w.user != NoUser && s.held[w.user] > 0 && ahead < s.total
}

// Free returns the number of slots that nobody holds.
func (s *Slots) Free() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.free
}

// Release returns one of the user's slots.
func (s *Slots) Release(user string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.free++
	if s.held[user]--; s.held[user] == 0 {
		delete(s.held, user)
	}
	s.dispatch()
}

// dispatch grants all the slots that it may. The caller holds mu.
func (s *Slots) dispatch() {
	for s.free > 0 {
		var w *slotWaiter
		for _, next := range s.waiters {
			held := s.held[next.user]
			if (held < s.free || next.user == NoUser) && (w == nil || held < s.held[w.user]) {
				w = next
			}
		}
		if w == nil {
			return
		}

		s.remove(w)
		s.free--
		s.held[w.user]++
		close(w.granted)
	}
}

// remove reports whether w was still waiting. The caller holds mu.
func (s *Slots) remove(w *slotWaiter) bool {
	i := slices.Index(s.waiters, w)
	if i >= 0 {
		s.waiters = slices.Delete(s.waiters, i, i+1)
	}
	return i >= 0
}
