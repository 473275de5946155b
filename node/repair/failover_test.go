package repair_test

import (
	"io"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// Times in these tests are simulated.
func TestFetchPassesOverAHungPeer(t *testing.T) {
	inWorld(t, 3, 10, nil, func(t *testing.T, w *world) {
		n := w.nodes["n1"]
		w.do(func() { w.nodes["n2"].paused = true })
		began, fetched := time.Now(), 0
		for _, f := range w.files {
			if f.Segment.IsZero() || !w.nodes["n3"].store.HasReplica(f.Replica) {
				continue
			}
			if err := n.repair.Fetch(t.Context(), f.segment(), io.Discard); err != nil {
				t.Fatal(err)
			}
			fetched++
		}
		if took := time.Since(began); fetched == 0 || took > time.Second {
			t.Errorf("fetched %d segments in %v", fetched, took)
		}
	})
}

func TestFileIsLostOnlyIfEveryPeerResponds(t *testing.T) {
	inWorld(t, 3, 1, nil, func(t *testing.T, w *world) {
		n, f := w.nodes["n1"], w.files[0]
		for _, m := range w.nodes {
			if err := m.store.RemoveDelivery(w.table.ID, f.Delivery); err != nil {
				t.Fatal(err)
			}
		}
		if err := n.repair.Fetch(t.Context(), f.segment(), io.Discard); !errs.Is(err, errs.NotFound) {
			t.Errorf("with all peers up: %v", err)
		}
		w.nodes["n2"].halt(false)
		if err := n.repair.Fetch(t.Context(), f.segment(), io.Discard); !errs.Is(err, errs.Unavailable) {
			t.Errorf("with a peer down: %v", err)
		}
	})
}
