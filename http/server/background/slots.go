package background

import (
	"context"
	"slices"
	"sync"
)

// slots is a semaphore that no user can fill: a user gets another slot only while holding fewer than are free. Of 8
// slots, the first user gets at most 4 and the second 2, which leaves some for whoever comes next. A freed slot goes to
// the waiting user who holds the fewest. It is safe for concurrent use.
type slots struct {
	mu      sync.Mutex
	free    int
	held    map[string]int // by user
	waiters []*slotWaiter  // oldest first
}

type slotWaiter struct {
	user    string
	granted chan struct{}
}

func newSlots(n int) *slots { return &slots{free: n, held: map[string]int{}} }

// acquire waits for a slot. Unless it fails, the caller must call release.
func (s *slots) acquire(ctx context.Context, user string) error {
	w := &slotWaiter{user: user, granted: make(chan struct{})}
	s.mu.Lock()
	s.waiters = append(s.waiters, w)
	s.dispatch()
	s.mu.Unlock()

	select {
	case <-w.granted:
		return nil
	case <-ctx.Done():
	}

	s.mu.Lock()
	waiting := s.remove(w)
	s.mu.Unlock()
	if !waiting { // granted while we were giving up
		s.release(user)
	}
	return ctx.Err()
}

func (s *slots) release(user string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.free++
	if s.held[user]--; s.held[user] == 0 {
		delete(s.held, user)
	}
	s.dispatch()
}

// dispatch grants all the slots that it may. The caller holds mu.
func (s *slots) dispatch() {
	for len(s.waiters) > 0 {
		w := slices.MinFunc(s.waiters, func(a, b *slotWaiter) int { return s.held[a.user] - s.held[b.user] })
		if s.held[w.user] >= s.free {
			return
		}
		s.remove(w)
		s.free--
		s.held[w.user]++
		close(w.granted)
	}
}

// remove reports whether w was still waiting. The caller holds mu.
func (s *slots) remove(w *slotWaiter) bool {
	i := slices.Index(s.waiters, w)
	if i >= 0 {
		s.waiters = slices.Delete(s.waiters, i, i+1)
	}
	return i >= 0
}
