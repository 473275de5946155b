package repair_test

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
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

// silentMirror never responds.
type silentMirror struct{ calls atomic.Int64 }

func (m *silentMirror) Fetch(ctx context.Context, _ *schema.Segment, _ io.Writer) error {
	m.calls.Add(1)
	<-ctx.Done()
	return ctx.Err()
}

func (m *silentMirror) FetchFile(ctx context.Context, _ uint32, _ schema.ID, _ string, w io.Writer) error {
	return m.Fetch(ctx, nil, w)
}

// After a load with ack=local, the holders look for its files before the loading node has reported them.
func TestSilentMirrorHoldsUpNoFetch(t *testing.T) {
	mirror := &silentMirror{}
	inWorld(t, 3, 0, nil, func(t *testing.T, w *world) {
		w.config = func(c *repair.Config) { c.Mirror = mirror }
		for _, n := range w.nodes {
			n.halt(false)
			n.start()
		}

		for _, hangsBriefly := range []bool{false, true} {
			time.Sleep(time.Minute)
			loader := w.nodes["n3"]
			w.do(func() { loader.paused = hangsBriefly })
			if err := w.load(loader, 20, false); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
			w.do(func() { loader.paused = false })

			w.settle()
			if asked := mirror.calls.Load() > 0; asked != hangsBriefly {
				t.Errorf("the loading node hung: %t; the mirror was asked: %t", hangsBriefly, asked)
			}
		}
	})
}

// downMirror is a store that is down. Its fetches retry for ever, and its reads of ranges give up.
type downMirror struct{ *silentMirror }

func (downMirror) IsCold(*schema.Segment) bool { return false }

func (downMirror) Ranges(*schema.Segment) storage.RangeReader {
	return func(context.Context, []byte, int64) error {
		return errs.New(errs.Unavailable, "store-unavailable", "down")
	}
}

func TestLastResortReportsAStoreThatIsDown(t *testing.T) {
	inWorld(t, 3, 0, nil, func(t *testing.T, w *world) {
		w.config = func(c *repair.Config) { c.Mirror = downMirror{&silentMirror{}} }
		n := w.nodes["n1"]
		n.halt(false)
		n.start()

		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		err := n.repair.Fetch(ctx, &schema.Segment{ID: schema.NewID(), Table: 1, Bytes: 10}, io.Discard)
		if !errs.Is(err, errs.Unavailable) || ctx.Err() != nil {
			t.Errorf("a segment that no node has: %v", err)
		}
	})
}
