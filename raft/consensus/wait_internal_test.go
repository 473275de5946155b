package consensus

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// A stopped Raft still queues about every second request. The bubble fails the test if a goroutine stays behind.
func TestWaitLeavesNoGoroutine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conf := raft.DefaultConfig()
		conf.LocalID, conf.BatchApplyCh, conf.LogOutput = "n0", true, io.Discard
		store := raft.NewInmemStore()
		_, transport := raft.NewInmemTransport("n0")
		r, err := raft.NewRaft(conf, &raft.MockFSM{}, store, store, raft.NewInmemSnapshotStore(), transport)
		if err != nil {
			t.Fatal(err)
		}
		if err := wait(t.Context(), r.Shutdown()); err != nil {
			t.Fatal(err)
		}

		unanswered := 0
		for range 20 {
			for _, f := range []raft.Future{r.Apply(nil, 0), r.Barrier(0), r.VerifyLeader(), r.LeadershipTransfer()} {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				if errors.Is(wait(ctx, f), context.DeadlineExceeded) {
					unanswered++
				}
				cancel()
			}
		}
		if unanswered == 0 {
			t.Error("Raft now answers every request after it has stopped: remove abandonOn")
		}
	})
}
