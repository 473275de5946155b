package repair_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/node/repair"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// inWorld runs a test in a cluster that holds some files.
func inWorld(t *testing.T, nodes, deliveries int, change func(*repair.Config), test func(t *testing.T, w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 7, 0)
		defer w.close()
		w.config = change
		for i := range nodes {
			w.join(fmt.Sprintf("n%d", i+1))
		}

		time.Sleep(time.Second)
		for i := range deliveries {
			if err := w.load(w.nodes[fmt.Sprintf("n%d", 1+i%nodes)], 3, true); err != nil {
				t.Fatal(err)
			}
		}
		w.settle()
		test(t, w)
	})
}

func (f *file) segment() *schema.Segment {
	return &schema.Segment{ID: f.Segment, Table: f.Table, Delivery: f.Delivery, Bytes: f.Bytes, SHA256: f.SHA256}
}

// damage turns a bit of a node's copy. Its size stays.
func (w *world) damage(n *node, f *file) {
	path := fmt.Sprintf("/data/segments/%d/%s/%s", f.Table, f.Delivery, f.Name())
	bad := bytes.Clone(f.body)
	bad[len(bad)/2] ^= 1
	if err := n.disk.Remove(path); err != nil {
		w.t.Fatal(err)
	}

	out, err := n.disk.Create(path)
	if err == nil {
		_, err = out.Write(bad)
	}
	if err == nil {
		err = out.Close()
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// TestDamagedCopyIsRefusedAndMended gives a reader the choice between a damaged copy and a sound one.
func TestDamagedCopyIsRefusedAndMended(t *testing.T) {
	inWorld(t, 4, 3, nil, func(t *testing.T, w *world) {
		f := &w.files[0]
		var bad, reader *node
		for _, n := range w.nodes {
			if n.store.HasReplica(f.Replica) {
				bad = n
			} else {
				reader = n
			}
		}

		w.damage(bad, f)
		damaged := func() bool {
			body, err := bad.store.OpenReplica(f.Replica)
			if err != nil {
				return true // being replaced
			}
			defer body.Close()
			raw, err := io.ReadAll(body)
			return err != nil || !bytes.Equal(raw, f.body)
		}
		for tries := 0; damaged(); tries++ { // sources are asked in a random order
			if err := reader.store.Ensure(t.Context(), f.segment()); err != nil {
				t.Fatal(err)
			}
			synctest.Wait() // until the damaged copy is replaced, the reader has one of the two sound ones
			if err := reader.store.DropReplica(t.Context(), f.Replica); err != nil {
				t.Fatal(err)
			}
			if time.Sleep(time.Second); tries == 100 {
				t.Fatal("the damaged copy stays as it is")
			}
		}
		w.settle()
	})
}

// TestPausedHolderIsReplaced stops one node without closing its connections: a load goes on and is on two nodes.
func TestPausedHolderIsReplaced(t *testing.T) {
	inWorld(t, 3, 1, nil, func(t *testing.T, w *world) {
		w.nodes["n2"].set(func() { w.nodes["n2"].paused = true })
		began := time.Now()
		if err := w.load(w.nodes["n1"], 6, true); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took > 7*5*time.Second {
			t.Errorf("a load of seven files took %v", took)
		}
		w.nodes["n2"].set(func() { w.nodes["n2"].paused = false })
		w.settle()
	})
}

func TestLoadFailsWithoutASecondNode(t *testing.T) {
	inWorld(t, 3, 0, nil, func(t *testing.T, w *world) {
		w.nodes["n2"].halt(false)
		w.nodes["n3"].halt(false)
		err := w.load(w.nodes["n1"], 1, true)
		if e := errs.As(err); e == nil || e.Code != "no-second-node" || !strings.Contains(e.Error(), "ack=local") {
			t.Fatalf("%v", err)
		}
		if err := w.load(w.nodes["n1"], 1, false); err != nil {
			t.Fatal(err)
		}
		w.nodes["n2"].start()
		w.nodes["n3"].start()
		w.settle()
	})
}

// TestCacheKeepsWhatWasUsedLast reads through a node that holds nothing by the rule.
func TestCacheKeepsWhatWasUsedLast(t *testing.T) {
	inWorld(t, 3, 6, func(c *repair.Config) {
		if c.Node[0] == 'q' {
			c.Cache = func(int64) int64 { return 8000 }
		}
	}, func(t *testing.T, w *world) {
		req := w.join("q1")
		time.Sleep(time.Second)
		var read []*file
		for i := range w.files {
			f := &w.files[i]
			if f.Segment.IsZero() {
				continue
			}
			read = append(read, f)
			if err := req.store.Ensure(t.Context(), f.segment()); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
		}

		time.Sleep(5 * time.Minute)
		var confirmed int64
		for i, f := range read {
			has := req.store.HasReplica(f.Replica)
			if has {
				confirmed += f.Bytes
			}
			if i > 0 && req.store.HasReplica(read[i-1].Replica) && !has {
				t.Errorf("file %d went before file %d, which was used earlier", i, i-1)
			}
		}

		if confirmed == 0 || confirmed > 8000 {
			t.Errorf("%d bytes are kept of 8000", confirmed)
		}

		for _, f := range w.files {
			if n := w.copies(&f.Replica); n < 2 {
				t.Errorf("%s is on %d nodes", &f.Replica, n)
			}
		}
	})
}

// TestDrainEndsWhenAllHasMoved watches what is left while a slow cluster takes over.
func TestDrainEndsWhenAllHasMoved(t *testing.T) {
	inWorld(t, 4, 10, func(c *repair.Config) { c.Bandwidth, c.Parallel = 2000, 1 }, func(t *testing.T, w *world) {
		leaving := w.nodes["n3"]
		w.setState("n3", catalog.MemberDraining)
		index := w.log.Snapshot().Index()
		var seen []int64
		for range 3600 {
			left, err := w.nodes["n1"].repair.Remaining(t.Context(), "n3", index)
			if err != nil {
				t.Fatal(err)
			}
			if seen = append(seen, left.Files); left.None() {
				break
			}
			time.Sleep(time.Second)
		}

		if seen[0] == 0 || seen[len(seen)-1] != 0 ||
			!slices.IsSortedFunc(seen, func(a, b int64) int { return int(b - a) }) {
			t.Fatalf("files left: %v", seen)
		}

		leaving.halt(false)
		w.do(func() { leaving.gone = true })
		for _, f := range w.files {
			if n := w.copies(&f.Replica); n < 2 {
				t.Fatalf("%s is on %d nodes after the drain", &f.Replica, n)
			}
		}
		w.apply(&catalog.RemoveMember{ID: "n3"})
		w.settle()
	})
}

func TestDrainWaitsForNoFileThatIsPurgedMeanwhile(t *testing.T) {
	inWorld(t, 3, 10, func(*repair.Config) {}, func(t *testing.T, w *world) {
		w.nodes["n1"].halt(false)
		w.setState("n3", catalog.MemberDraining)
		isDrained := func() bool {
			time.Sleep(time.Minute)
			left, err := w.nodes["n2"].repair.Remaining(t.Context(), "n3", w.log.Snapshot().Index())
			if err != nil {
				t.Fatal(err)
			}
			return left.None()
		}
		if isDrained() {
			t.Fatal("the drain ended although n1 lacks files")
		}

		w.apply(&catalog.DropTable{Name: w.table.Name, At: time.Now().UnixMicro()})
		w.apply(&catalog.PurgeExpired{Now: time.Now().AddDate(1, 0, 0).UnixMicro()})
		w.nodes["n1"].start()
		if !isDrained() {
			t.Error("the drain waits for files that nobody will fetch")
		}
	})
}

func TestPlanOfARemoval(t *testing.T) {
	room := int64(1 << 30)
	inWorld(t, 3, 8, func(c *repair.Config) { c.Free = func() int64 { return room } }, func(t *testing.T, w *world) {
		time.Sleep(time.Minute)
		p := w.nodes["n1"].repair.Plan("n2")
		if want := int64(len(onNode(w.place(), "n2"))); p.Copies.Files != want || !p.Fits || p.Replicas != 2 ||
			p.SoleCopies.Files != 0 || len(p.Targets) != 2 {
			t.Errorf("%+v, want %d copies", p, want)
		}

		w.nodes["n3"].halt(false)
		p = w.nodes["n1"].repair.Plan("n2")
		if p.SoleCopies.Files == 0 || p.Lost != p.SoleCopies || len(p.Examples) == 0 {
			t.Errorf("with n3 down: %+v", p)
		}
		if err := w.load(w.nodes["n2"], 1, false); err != nil {
			t.Fatal(err)
		}
		if p = w.nodes["n1"].repair.Plan("n2"); p.Lost.Files == 0 {
			t.Errorf("a file that was loaded only just is taken to be everywhere: %+v", p)
		}

		room = 10
		w.nodes["n3"].start()
		if err := w.load(w.nodes["n1"], 1, true); err != nil {
			t.Fatal(err)
		}

		time.Sleep(time.Minute)
		if p = w.nodes["n1"].repair.Plan("n2"); p.Fits {
			t.Errorf("ten bytes are room enough: %+v", p)
		}
	})
}

// TestPurgedFilesAreNotHandedOver deletes a delivery's files everywhere while a drained node keeps them in its cache,
// as upkeep does after retention.
func TestPurgedFilesAreNotHandedOver(t *testing.T) {
	withCache := func(c *repair.Config) { c.Cache = func(int64) int64 { return 1 << 20 } }
	inWorld(t, 3, 0, withCache, func(t *testing.T, w *world) {
		n := w.nodes["n1"]
		if err := w.load(n, 5, true); err != nil {
			t.Fatal(err)
		}

		w.setState("n1", catalog.MemberDraining)
		index := w.log.Snapshot().Index()
		time.Sleep(time.Minute)
		if left, err := n.repair.Remaining(t.Context(), "n1", index); err != nil || !left.None() ||
			n.repair.Status().Surplus.Files != 6 {
			t.Fatalf("%+v, %v, %+v", left, err, n.repair.Status())
		}

		for _, m := range w.nodes {
			if err := m.store.RemoveDelivery(w.table.ID, w.files[0].Delivery); err != nil {
				t.Fatal(err)
			}
		}

		if left, err := n.repair.Remaining(t.Context(), "n1", index); err != nil || !left.None() {
			t.Errorf("%+v, %v", left, err)
		}
	})
}

// TestView compares where queries are sent with where segments are, while a node is being filled.
func TestView(t *testing.T) {
	inWorld(t, 4, 10, func(c *repair.Config) { c.Bandwidth, c.Parallel = 1000, 1 }, func(t *testing.T, w *world) {
		w.nodes["n2"].halt(false)
		w.nodes["n2"].wipe()
		w.nodes["n2"].start()
		if err := w.load(w.nodes["n4"], 5, false); err != nil {
			t.Fatal(err)
		}

		right, wrong := 0, 0
		nodes := []string{"n1", "n2", "n3", "n4"}
		for range 60 {
			time.Sleep(time.Second)
			view := w.nodes["n1"].repair.View(nodes)
			for i := range w.files {
				f := &w.files[i]
				if f.Segment.IsZero() {
					continue
				}
				at := view.Holders(f.segment(), nil)
				for k, id := range nodes {
					if slices.Contains(at, k) == w.nodes[id].store.HasReplica(f.Replica) {
						right++
					} else {
						wrong++
					}
				}
			}
		}

		if wrong*50 > right { // news travel for a moment
			t.Errorf("%d times right and %d times wrong", right, wrong)
		}
		w.settle()
	})
}

func TestEnsureReplicated(t *testing.T) {
	inWorld(t, 3, 0, func(c *repair.Config) { c.Bandwidth = 1 }, func(t *testing.T, w *world) {
		n := w.nodes["n1"]
		if err := w.load(n, 4, false); err != nil {
			t.Fatal(err)
		}

		var files []storage.Replica
		for _, f := range w.files {
			files = append(files, f.Replica)
		}

		if err := n.repair.EnsureReplicated(context.Background(), files); err != nil {
			t.Fatal(err)
		}

		for _, c := range files {
			if w.copies(&c) < 2 {
				t.Errorf("%s is on one node", &c)
			}
		}
	})
}
