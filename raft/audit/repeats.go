package audit

import (
	"context"
	"sync"
	"time"
)

const (
	repeatWindow = 10 * time.Minute
	maxTallies   = 50     // kinds of failure that are told apart in a window
	maxSeen      = 10_000 // successes that are remembered in a window
)

// event is what makes two entries repeats of each other.
type event struct {
	user, action, outcome, code string
	client                      Client
}

// repeats remembers the events of the current window.
type repeats struct {
	mu       sync.Mutex
	seen     map[event]bool
	failures map[event]int64 // how many are not logged yet
}

// RecordRepeating is Record for what happens on every request, or what anybody can cause. In each repeatWindow only
// the first of a kind is logged. Further failures are counted and logged as a summary, so a flood of any size adds
// about 2*maxTallies entries.
func (l *Log) RecordRepeating(ctx context.Context, e Entry, err error) {
	if !l.Active() {
		return
	}
	e.conclude(err)
	if e = l.attribute(ctx, e); l.repeats.first(event{e.User, e.Action, e.Outcome, e.Code, e.Client}) {
		l.queue.add(e)
	}
}

func (r *repeats) first(ev event) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.seen == nil {
		r.seen, r.failures = map[event]bool{}, map[event]int64{}
	}

	if ev.outcome == OK {
		if len(r.seen) >= maxSeen {
			clear(r.seen)
		}
		known := r.seen[ev]
		r.seen[ev] = true
		return !known
	}

	if _, known := r.failures[ev]; !known {
		if len(r.failures) < maxTallies {
			r.failures[ev] = 0
			return true
		}
		ev = event{action: ev.action, outcome: ev.outcome}
	}
	r.failures[ev]++
	return false
}

// summarize ends the window.
func (l *Log) summarize() {
	l.repeats.mu.Lock()
	failures := l.repeats.failures
	l.repeats.seen, l.repeats.failures = nil, nil
	l.repeats.mu.Unlock()

	for ev, n := range failures {
		if n > 0 {
			l.queue.add(Entry{
				User: ev.user, Client: ev.client, Action: ev.action, Outcome: ev.outcome, Code: ev.code, Count: n,
				Policy: l.policy().Version(),
			})
		}
	}
}
