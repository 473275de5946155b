package repair_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/placement"
	"github.com/assaydb/assay/storage/schema"
)

// place is where everything belongs.
func (w *world) place() [][]string {
	view := w.log.Snapshot()
	rule := placement.New(view.Members(), view.Replicas())
	var all [][]string
	for _, f := range w.files {
		all = append(all, rule.Holders(f.PlacementKey(), nil))
	}
	return all
}

// moves counts copies that are in one placement and not in another.
func moves(from, to [][]string) (n int64) {
	for i := range to {
		for _, id := range to[i] {
			if !slices.Contains(from[i], id) {
				n++
			}
		}
	}
	return n
}

// TestMovesWhatItMust takes a cluster through its life and counts what moves.
func TestMovesWhatItMust(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3)
		defer w.close()
		for i := range 20 {
			if err := w.load(w.nodes[fmt.Sprintf("n%d", 1+i%3)], 3, i%2 == 0); err != nil {
				t.Fatal(err)
			}
		}

		w.settle()
		step := func(name string, change func()) {
			t.Helper()
			before, fetched := w.place(), w.fetched()
			change()
			w.settle()
			if got, want := w.fetched()-fetched, moves(before, w.place()); got != want {
				t.Errorf("%s: %d copies were fetched, %d had to move", name, got, want)
			}
		}
		step("join", func() { w.join("n4") })
		step("drain", func() { w.setState("n2", catalog.MemberDraining) })
		step("undo", func() { w.setState("n2", "") })
		step("third copies", func() { w.apply(&catalog.SetReplicas{N: 3}) })
		step("two again", func() { w.apply(&catalog.SetReplicas{N: 2}) })
		t.Logf("%d files, %d fetched in all", len(w.files), w.fetched())
		w.nodes["n3"].halt(false)
		w.nodes["n3"].wipe()
		w.nodes["n3"].start()
		w.settle()
		if st := w.nodes["n3"].repair.Status(); st.Fetched.Files != int64(len(onNode(w.place(), "n3"))) ||
			st.Missing.Files != 0 {
			t.Errorf("a wiped node: %+v", st)
		}
	})
}

func onNode(place [][]string, node string) (files []int) {
	for i, holders := range place {
		if slices.Contains(holders, node) {
			files = append(files, i)
		}
	}
	return files
}

// TestRandomLives lets members come, go, crash and lose their disks while the network fails now and then. Whatever
// happens, no copy is dropped that is needed (see disk), and in the end everything is where it belongs.
func TestRandomLives(t *testing.T) {
	seeds := 12
	if testing.Short() {
		seeds = 4
	}

	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, uint64(seed), 4)
				defer w.close()
				for i := range 30 {
					w.do(func() { w.rough = true })
					w.event(i)
					time.Sleep(time.Duration(w.random(20_000)) * time.Millisecond)
				}

				w.do(func() { w.rough = false })
				for _, n := range w.nodes {
					if n.stop == nil && !n.gone {
						n.start()
					}
				}
				w.undrainUntilPlaceable()
				w.settle()
			})
		})
	}
}

// undrainUntilPlaceable takes members back while too few are left for the replicas. Until then the draining ones are
// right to keep theirs.
func (w *world) undrainUntilPlaceable() {
	for _, m := range w.log.Snapshot().Members() {
		view := w.log.Snapshot()
		if rule := placement.New(view.Members(), view.Replicas()); len(rule.Holders(schema.ID{}, nil)) < rule.Wanted() {
			w.t.Logf("too few holders; %s stops draining", m.ID)
			w.setState(m.ID, "")
		}
	}
}

// TestRulesThatChangeMeanwhile drains and takes back members while nodes are far apart in what they have applied: each
// may believe that the others keep what it drops.
func TestRulesThatChangeMeanwhile(t *testing.T) {
	seeds := 6
	if testing.Short() {
		seeds = 2
	}

	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, uint64(seed), 5)
			defer w.close()
			for i := range 8 {
				if err := w.load(w.nodes[fmt.Sprintf("n%d", 1+i%5)], 4, true); err != nil {
					t.Fatal(err)
				}
			}

			w.settle()
			w.do(func() { w.lag, w.trip = 60_000, 5000 })
			for range 100 {
				w.setState(fmt.Sprintf("n%d", 1+w.random(5)), []string{"", "", catalog.MemberDraining}[w.random(3)])
				time.Sleep(time.Duration(w.random(90_000)) * time.Millisecond)
			}

			for i := range 5 {
				w.setState(fmt.Sprintf("n%d", i+1), "")
			}
			w.settle()
		})
	}
}

// event is something that happens to a cluster. At most one node is down or wiped at a time: two copies survive that.
func (w *world) event(i int) {
	n := w.nodes[fmt.Sprintf("n%d", 1+w.random(len(w.nodes)))]
	if n.gone {
		return
	}

	full := true // every node is up and nothing lacks a copy
	for _, m := range w.nodes {
		full = full && (m.gone || m.stop != nil)
	}

	for j := range w.files {
		full = full && w.copies(&w.files[j].Replica) >= 2
	}

	switch kind := w.random(10); {
	case n.stop == nil:
		n.start()
	case kind < 5:
		_ = w.load(n, 1+w.random(4), true) // refused when no other node takes the files
	case kind == 5 && len(w.nodes) < 7:
		w.join(fmt.Sprintf("n%d", len(w.nodes)+1))
	case kind == 6:
		w.setState(n.id, []string{"", catalog.MemberDraining}[i%2])
	case kind == 7 && full:
		n.halt(true)
	case kind == 8 && full && len(w.wiped) == 0:
		n.halt(false)
		n.wipe()
		n.start()
	}
}
