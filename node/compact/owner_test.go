package compact_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/node/compact"
	"github.com/assaydb/assay/storage/schema"
)

// TestConcurrentCompactors: two nodes that merge the same partitions at once do each other and the answers no harm.
func TestConcurrentCompactors(t *testing.T) {
	r := filled(t)
	want := r.answers(0)
	var both sync.WaitGroup
	var rivals [2]*compact.Compactor
	for i := range rivals {
		rivals[i] = compact.New(compact.Config{Store: r.store, Catalog: r.log, TempDir: t.TempDir()})
		both.Go(func() {
			if _, err := rivals[i].Table(t.Context(), 1, nil); err != nil {
				t.Error(err)
			}
		})
	}

	both.Wait()
	r.same("after two rivals", r.answers(0), want)
	if r.segments() != 2 {
		t.Errorf("%d segments are left", r.segments())
	}
}

// TestOwnership: in the background each partition is merged by one node, and by another when that is gone.
func TestOwnership(t *testing.T) {
	r := filled(t)
	nodes := []string{"a", "b", "c"}
	var mu sync.Mutex
	live := slices.Clone(nodes)
	jobs := func(c *compact.Compactor) int64 { st := c.Stats(); return st.Jobs + st.Refused }
	var all []*compact.Compactor
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()

	for _, id := range nodes {
		c := compact.New(compact.Config{
			Store: r.store, Catalog: r.log, TempDir: t.TempDir(), Every: time.Millisecond,
			Ownership: &compact.Ownership{
				Self: id, Live: func() []string { mu.Lock(); defer mu.Unlock(); return slices.Clone(live) },
				Holders: func(schema.ID) []string { return []string{"a", "b"} },
			},
		})
		all = append(all, c)
		running.Go(func() { c.Run(ctx, func() bool { return true }) })
	}

	for jobs(all[0])+jobs(all[1]) < 2 {
		time.Sleep(time.Millisecond)
	}

	if jobs(all[2]) != 0 || all[0].Stats().Refused+all[1].Stats().Refused != 0 {
		t.Errorf("%+v, %+v, and %+v, which holds nothing", all[0].Stats(), all[1].Stats(), all[2].Stats())
	}

	mu.Lock()
	live = []string{"c"} // the survivor takes over, even unchanged partitions
	mu.Unlock()
	for i := range 9 {
		r.load("S", fmt.Sprintf("q%d", i), 20+i, 100)
	}

	for jobs(all[2]) < 2 {
		time.Sleep(time.Millisecond)
	}
}
