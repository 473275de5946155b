// Package throttle slows down the guessing of passwords and codes. A [Limiter] bounds the wrong guesses for an account
// in the whole cluster, and [Lanes] queue the attempts of one client on one node. It runs no goroutines.
package throttle

import (
	"context"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

const (
	freeFailures  = 3 // typing errors cost nothing
	firstPause    = 250 * time.Millisecond
	maxPause      = 4 * time.Second
	failureMemory = 15 * time.Minute
	maxWaiting    = 4 // attempts in a lane that is being slowed down
	maxLaneWait   = 30 * time.Second
	maxLanes      = 50_000
)

// Lanes runs the attempts with the same key one at a time, and pauses between them after repeated failures.
//
// After the fourth failure the next attempt waits 250 ms, then 500 ms, and so on up to 4 s. Attempts are delayed rather
// than refused, so the right password still works while somebody guesses. Parallel guesses gain nothing because they
// share the lane. A success does not reset the count, or a busy legitimate client would clear the way for the guesser.
//
// The zero value is ready for concurrent use.
type Lanes struct {
	mu    sync.Mutex
	lanes map[string]*lane
}

type lane struct {
	turn        chan struct{} // holds a value during an attempt
	attempts    int           // running or waiting
	failures    int
	lastFailure time.Time
}

// Do runs attempt when it is its turn. Every error counts as a failure, or a guesser could hang up whenever the answer
// is not immediate.
func (t *Lanes) Do(ctx context.Context, key string, attempt func() error) error {
	l := t.enter(key)
	if l == nil {
		return errThrottled()
	}
	defer t.leave(key, l)

	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-time.After(maxLaneWait):
		return errThrottled()
	case <-ctx.Done():
		return ctx.Err()
	}

	if pause := t.pause(l); pause > 0 {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return ctx.Err()
		}
	}

	err := attempt()
	if err != nil {
		t.mu.Lock()
		l.failures, l.lastFailure = l.failures+1, time.Now()
		t.mu.Unlock()
	}
	return err
}

// enter joins the lane of a key, or returns nil if it is full.
func (t *Lanes) enter(key string) *lane {
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.lanes[key]
	if l == nil {
		t.makeRoom()
		l = &lane{turn: make(chan struct{}, 1)}
		t.lanes[key] = l
	}

	if time.Since(l.lastFailure) > failureMemory {
		l.failures = 0
	}
	if l.failures > freeFailures && l.attempts >= maxWaiting {
		return nil
	}
	l.attempts++
	return l
}

func (t *Lanes) leave(key string, l *lane) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.attempts--; l.attempts == 0 && l.failures == 0 {
		delete(t.lanes, key)
	}
}

func (t *Lanes) pause(l *lane) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.failures <= freeFailures {
		return 0
	}
	doublings := min(l.failures-freeFailures-1, 10)
	return min(firstPause<<doublings, maxPause) - time.Since(l.lastFailure)
}

// makeRoom forgets an arbitrary idle lane if the table is full. Refusing new keys instead would lock everybody out.
func (t *Lanes) makeRoom() {
	if t.lanes == nil {
		t.lanes = map[string]*lane{}
	}
	for key, l := range t.lanes {
		if len(t.lanes) < maxLanes {
			return
		}
		if l.attempts == 0 {
			delete(t.lanes, key)
		}
	}
}

func errThrottled() error {
	return errs.New(errs.Busy, "too-many-attempts", "too many of your sign-in attempts are waiting").
		WithHint("try again in %s; tokens and open sessions still work", maxPause)
}
