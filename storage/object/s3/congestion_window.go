package s3

import (
	"context"
	"slices"
	"sync"
)

// congestionWindow limits the requests in flight as TCP does, by additive increase and multiplicative decrease. Nodes
// thus arrive at similar shares of a store without knowing of each other. Requests enter in the order of their arrival.
// The zero value has no limit until it shrinks. It is safe for concurrent use.
type congestionWindow struct {
	mu       sync.Mutex
	limit    float64 // 0 for none
	inFlight int
	round    uint64        // counts the decreases
	queue    []chan uint64 // each receives the round in which it is admitted
}

// acquire waits for room, and returns the round to pass to shrink. Unless it fails, the caller must call release.
func (w *congestionWindow) acquire(ctx context.Context) (round uint64, _ error) {
	admitted := make(chan uint64, 1)
	w.mu.Lock()
	w.queue = append(w.queue, admitted)
	w.admitLocked()
	w.mu.Unlock()

	select {
	case round = <-admitted:
		return round, nil
	case <-ctx.Done():
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if i := slices.Index(w.queue, admitted); i >= 0 {
		w.queue = slices.Delete(w.queue, i, i+1)
	} else { // it was admitted meanwhile
		w.inFlight--
		w.admitLocked()
	}
	return 0, ctx.Err()
}

func (w *congestionWindow) release() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.inFlight--
	w.admitLocked()
}

func (w *congestionWindow) admitLocked() {
	for len(w.queue) > 0 && (w.limit == 0 || w.inFlight < int(w.limit)) {
		w.queue[0] <- w.round
		w.queue = w.queue[1:]
		w.inFlight++
	}
}

func (w *congestionWindow) hasQueue() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.queue) > 0
}

// minSuccessesPerStep keeps a window of one from doubling after each success.
const minSuccessesPerStep = 8

// grow widens the window by one request for each full window that succeeds.
func (w *congestionWindow) grow() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.limit > 0 {
		w.limit += 1 / max(w.limit, minSuccessesPerStep)
	}
}

// shrink halves the window. Requests of the same round met the same overload, so only the first of them counts.
func (w *congestionWindow) shrink(round uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if round == w.round {
		w.limit = max(1, float64(w.inFlight)/2)
		w.round++
	}
}
