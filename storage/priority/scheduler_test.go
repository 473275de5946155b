package priority

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type query struct {
	user    string
	heavy   bool
	workers int
}

// batchesOf runs queries for a second of simulated time, on four processors. A batch takes a millisecond.
func batchesOf(t *testing.T, queries ...query) (byUser map[string]*atomic.Int64) {
	byUser = map[string]*atomic.Int64{}
	for _, q := range queries {
		byUser[q.user] = &atomic.Int64{}
	}
	synctest.Test(t, func(t *testing.T) {
		s := NewScheduler(4)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var running sync.WaitGroup
		for _, q := range queries {
			ticket := s.NewTicket(q.user)
			defer ticket.Close()
			if q.heavy {
				ticket.MakeHeavy()
			}
			for range q.workers {
				running.Go(func() {
					time.Sleep(time.Microsecond) // so that no batch ends exactly with a round
					for w := (Worker{Ticket: ticket}); ctx.Err() == nil && w.AwaitTurn(ctx) == nil; {
						time.Sleep(time.Millisecond + time.Microsecond)
						byUser[q.user].Add(1)
					}
				})
			}
		}
		running.Wait()
	})
	return byUser
}

func TestProcessorsAreShared(t *testing.T) {
	many, one := query{"many", true, 8}, query{"one", true, 8}
	for name, c := range map[string]struct {
		queries []query
		want    map[string]int64
	}{
		"alone":            {[]query{one}, map[string]int64{"one": 8000}},
		"among users":      {[]query{many, many, many, one}, map[string]int64{"many": 4000, "one": 4000}},
		"with a small one": {[]query{one, {"small", false, 1}}, map[string]int64{"one": 3000, "small": 1000}},
		"none starves":     {[]query{one, {"small", false, 9}}, map[string]int64{"one": 2000, "small": 9000}},
	} {
		for user, batches := range batchesOf(t, c.queries...) {
			if got, want := batches.Load(), c.want[user]; got < want*9/10 || got > want*11/10 {
				t.Errorf("%s: %q has computed %d batches, want about %d", name, user, got, want)
			}
		}
	}
}

func TestPauseHoldsWorkers(t *testing.T) {
	w := Worker{Ticket: NewScheduler(1).NewTicket("a")}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	resume := w.Ticket.Pause()
	if w.AwaitTurn(ended) == nil {
		t.Error("a paused worker has a turn")
	}
	resume()
	if err := w.AwaitTurn(t.Context()); err != nil {
		t.Error(err)
	}
}
