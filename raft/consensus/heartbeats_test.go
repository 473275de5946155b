package consensus_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// After a long outage a node catches up as soon as it rejoins, without waiting for the leader's backoff.
func TestReturningNodeCatchesUpPromptly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		for round := range 4 {
			leader := w.leader()
			away := w.up()[0]
			if away == leader {
				away = w.up()[1]
			}

			w.kill(away)
			time.Sleep(time.Duration(30+round) * time.Second)
			w.put(leader, fmt.Sprintf("m%d", round))
			started := time.Now()
			w.start(away)
			w.until(away+" does not catch up", func() bool {
				_, ok := w.log(away).Snapshot().Member(fmt.Sprintf("m%d", round))
				return ok
			})
			if took := time.Since(started); took > 500*time.Millisecond {
				t.Errorf("round %d: %s was there again and waited %v for what it had missed", round, away, took)
			}
		}
	})
}
