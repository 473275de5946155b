package consensus_test

import (
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/hashicorp/raft"
)

// watchedStore reports entries after storing them.
type watchedStore struct {
	raft.LogStore
	stored func()
}

func (s *watchedStore) StoreLogs(logs []*raft.Log) error {
	defer s.stored()
	return s.LogStore.StoreLogs(logs)
}

// The log starts with the first node as sole voter. If that node returns wiped and is cut off during replay, it must
// not form its own cluster.
func TestWipedNodeDoesNotElectItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var armed atomic.Bool
		var w *world
		w = newWorld(t, func(id string, c *consensus.Config) {
			c.WrapStore = func(inner raft.LogStore) raft.LogStore {
				return &watchedStore{consensus.NoSync(inner), func() {
					if id == "n0" && armed.CompareAndSwap(true, false) {
						w.isolate(id)
					}
				}}
			}
		})
		w.start("n0")
		for i := range 1200 { // more than fit in one request
			if _, err := w.log("n0").Propose(seconds(10), &catalog.SetRetention{Micros: int64(i + 1)}); err != nil {
				t.Fatal(err)
			}
		}

		w.start("n1")
		w.start("n2")
		w.voters(3)
		w.kill("n0")
		if err := os.RemoveAll(filepath.Join(w.dir, "n0")); err != nil {
			t.Fatal(err)
		}

		w.until("nobody leads", func() bool { return w.leader() != "" })
		armed.Store(true)
		w.start("n0")
		onHold := func(when string) {
			t.Helper()
			time.Sleep(20 * time.Second)
			s := w.log("n0").Status()
			if s.LastLog == 0 || s.LastLog > 1200 {
				t.Fatalf("%s: it has %d entries, which shows nothing", when, s.LastLog)
			}
			if w.log("n0").IsLeader() {
				t.Fatalf("%s: a node with %d old entries leads a cluster of its own", when, s.LastLog)
			}
		}
		onHold("cut off")
		w.kill("n0")
		address := w.open("n0")
		onHold("started again")
		w.heal()
		w.join("n0", address)
		w.voters(3)
		w.agree()
		w.until("n0 does not get the leadership", func() bool {
			return w.log("n1").Transfer(seconds(10), "n0") == nil && w.leader() == "n0"
		})
		w.put("n1", "m1")
	})
}
