package prefetch

import (
	"container/list"
	"context"
	"sync"

	"github.com/assaydb/assay/storage/priority"
)

// gate bounds the reads in flight, and gives each free place to the query that has the fewest. Small queries may exceed
// the limit by a quarter, so that they never wait behind heavy ones. It is safe for concurrent use.
type gate struct {
	mu       sync.Mutex
	limit    int
	inFlight int
	heavy    int // of inFlight
	waiting  int
	queries  map[*priority.Ticket]*queryReads
}

type queryReads struct {
	ticket   *priority.Ticket
	inFlight int
	queue    list.List // of *waiter
}

type waiter struct {
	admitted chan struct{}
	isHeavy  bool // when it was admitted
}

func newGate(limit int) *gate {
	return &gate{limit: limit, queries: map[*priority.Ticket]*queryReads{}}
}

// do runs a read when its turn has come, unless ctx ends first.
func (g *gate) do(ctx context.Context, read func()) error {
	w, ticket := &waiter{admitted: make(chan struct{})}, priority.Of(ctx)
	g.mu.Lock()
	q := g.queries[ticket]
	if q == nil {
		q = &queryReads{ticket: ticket}
		g.queries[ticket] = q
	}
	place := q.queue.PushBack(w)
	g.waiting++
	g.admit()
	g.mu.Unlock()

	defer g.leave(q, place)
	select {
	case <-w.admitted:
		read()
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (g *gate) leave(q *queryReads, place *list.Element) {
	g.mu.Lock()
	defer g.mu.Unlock()
	w := place.Value.(*waiter)
	select {
	case <-w.admitted:
		g.count(q, w, -1)
	default:
		q.queue.Remove(place)
		g.waiting--
	}
	if q.inFlight == 0 && q.queue.Len() == 0 {
		delete(g.queries, q.ticket)
	}
	g.admit()
}

// admit fills the free places. mu is held.
func (g *gate) admit() {
	for g.waiting > 0 && g.inFlight < g.limit+g.limit/4 {
		var next *queryReads
		for _, q := range g.queries {
			mayEnter := q.queue.Len() > 0 && (g.heavy < g.limit || !q.ticket.IsHeavy())
			if mayEnter && (next == nil || q.inFlight < next.inFlight) {
				next = q
			}
		}
		if next == nil {
			return
		}

		w := next.queue.Remove(next.queue.Front()).(*waiter)
		w.isHeavy = next.ticket.IsHeavy()
		g.waiting--
		g.count(next, w, 1)
		close(w.admitted)
	}
}

func (g *gate) count(q *queryReads, w *waiter, change int) {
	q.inFlight += change
	g.inFlight += change
	if w.isHeavy {
		g.heavy += change
	}
}

// widen adds a place, if reads wait for one.
func (g *gate) widen(most int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.waiting > 0 && g.limit < most {
		g.limit++
		g.admit()
	}
}

// narrow takes a place away, and reports whether it could.
func (g *gate) narrow(least int) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.limit <= least {
		return false
	}
	g.limit--
	return true
}
