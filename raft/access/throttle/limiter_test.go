package throttle_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/access/throttle"
)

func TestLimiterCountsParallelGuessesOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := make([]throttle.Limiter, 3)
		for i := range nodes {
			nodes[i].Broadcast = func(_ context.Context, e throttle.Event) throttle.Verdict {
				return max(nodes[(i+1)%3].Apply(e), nodes[(i+2)%3].Apply(e))
			}
		}
		burst := func(name string, outcome error, want int64) {
			t.Helper()
			var checked atomic.Int64
			var clients sync.WaitGroup
			for i := range 60 {
				clients.Go(func() {
					_ = nodes[i%3].Try(t.Context(), throttle.Strangers(name), func(context.Context) error {
						checked.Add(1)
						time.Sleep(50 * time.Millisecond)
						return outcome
					})
				})
			}
			if clients.Wait(); checked.Load() != want {
				t.Fatalf("%d guesses were checked, want %d", checked.Load(), want)
			}
		}

		wrong := errors.New("wrong")
		burst("ada", nil, 60)
		burst("ada", wrong, 10)
		burst("bob", wrong, 10)

		nodes[0] = throttle.Limiter{Broadcast: nodes[0].Broadcast} // a restart
		time.Sleep(4 * time.Minute)
		burst("ADA", nil, 0)
		time.Sleep(time.Minute)
		burst("ada", wrong, 10)
	})
}
