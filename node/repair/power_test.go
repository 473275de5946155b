package repair_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/storagetest"
)

// TestPowerCutAtEveryStep cuts the power of a node before each call to its disk while it is filled and then gives
// everything away. Whatever it finds when it comes back, the cluster ends up whole.
func TestPowerCutAtEveryStep(t *testing.T) {
	step := 3
	if testing.Short() {
		step = 17
	}

	for at, more := 1, true; more; at += step {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, uint64(at), 3)
			defer w.close()
			for _, id := range []string{"n1", "n2"} {
				if err := w.load(w.nodes[id], 3, true); err != nil {
					t.Fatal(err)
				}
			}

			w.settle()
			n := w.nodes["n3"]
			n.halt(false)
			n.wipe()
			n.start()
			n.disk.FailAt(at, storagetest.ErrPower, true)
			time.Sleep(2 * time.Minute)
			w.setState("n3", catalog.MemberDraining)
			time.Sleep(5 * time.Minute)
			more = n.disk.Calls() >= at
			if !more {
				t.Logf("%d calls", n.disk.Calls())
			}

			n.halt(true)
			n.start()
			w.settle()
			w.setState("n3", "")
			w.settle()
		})
	}
}
