package consensus_test

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
)

// A deposed leader whose log was compacted right up to its uncommitted tail has no entry that the new leader could
// match. It must still catch up, although the new leader has no newer snapshot to send.
func TestLogOfUncommittedEntriesOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, func(_ string, c *consensus.Config) { c.TrailingLogs = 2 })
		for i := range 3 {
			w.start(fmt.Sprintf("n%d", i))
		}

		w.voters(3)
		old := w.leader()
		w.put(old, "first")
		w.agree()
		for _, id := range w.up() {
			if err := w.log(id).Compact(seconds(10)); err != nil {
				t.Fatal(err)
			}
		}

		w.put(old, "second")
		w.isolate(old)
		var proposals sync.WaitGroup
		for range 8 {
			proposals.Go(func() {
				lost := &catalog.PutMember{Member: catalog.Member{ID: "lost", Role: catalog.RoleQuery}}
				_, _ = w.log(old).Propose(seconds(1), lost)
			})
		}
		proposals.Wait()
		if err := w.log(old).Compact(seconds(10)); err != nil {
			t.Fatal(err)
		}

		var next string
		w.until("there is no new leader", func() bool {
			next = w.leader()
			return next != "" && next != old
		})
		w.put(next, "third")
		w.heal()
		w.agree()
		w.put(old, "fourth")
		w.agree()
		if _, applied := w.log(old).Snapshot().Member("lost"); applied {
			t.Error("an uncommitted entry was applied")
		}
	})
}
