package audit

import (
	"slices"
	"sync"
	"time"
)

const (
	groupEntries = 128
	maxGroups    = 256
)

// group is the entries of one catalog command.
type group struct {
	entries   []Entry
	taken     bool // by the writer, so it may not grow
	committed chan struct{}
}

// queue holds the groups that are not committed yet. Entries that arrive during one commit share the next.
type queue struct {
	mu     sync.Mutex
	groups []*group
	lost   int64 // entries for which there was no room
}

// add stamps and queues an entry. It returns nil if there is no room.
func (q *queue) add(e Entry) *group {
	e.clip()
	q.mu.Lock()
	defer q.mu.Unlock()

	if n := len(q.groups); n == 0 || q.groups[n-1].taken || len(q.groups[n-1].entries) >= groupEntries {
		if n == maxGroups {
			q.lost++
			return nil
		}
		q.groups = append(q.groups, &group{committed: make(chan struct{})})
	}

	g := q.groups[len(q.groups)-1]
	e.Time = now()
	g.entries = append(g.entries, e)
	return g
}

func now() time.Time { return time.Now().UTC().Truncate(time.Microsecond) }

// isTaken reports whether the writer has a group.
func (q *queue) isTaken(g *group) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return g.taken
}

// len counts the entries of all groups.
func (q *queue) len() (n int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, g := range q.groups {
		n += len(g.entries)
	}
	return n
}

// last returns the newest group, or nil.
func (q *queue) last() *group {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.groups) == 0 {
		return nil
	}
	return q.groups[len(q.groups)-1]
}

// take returns the oldest group, or nil, and whether more follow. It stays queued until finish.
func (q *queue) take() (g *group, more bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := len(q.groups)
	if n == 0 {
		return nil, false
	}

	if q.lost > 0 {
		gap := Entry{Time: now(), Action: "write audit entries", Outcome: Failed, Code: "queue-full", Count: q.lost}
		q.groups[n-1].entries, q.lost = append(q.groups[n-1].entries, gap), 0
	}
	q.groups[0].taken = true
	return q.groups[0], n > 1
}

// finish marks the oldest group as committed.
func (q *queue) finish() {
	q.mu.Lock()
	defer q.mu.Unlock()
	close(q.groups[0].committed)
	q.groups = slices.Delete(q.groups, 0, 1)
}
