package mirror_test

import (
	"maps"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/schema"
)

// identified returns a cluster with one delivery, and its identity.
func identified(t *testing.T) (*cluster, string) {
	c, id := newCluster(t), schema.NewID()
	c.propose(&catalog.SetIdentity{Catalog: id})
	c.load("H1", "2025-01", 0, 30)
	return c, id.String()
}

func TestSecondClusterIsRefusedOnEveryServer(t *testing.T) {
	objecttest.EachServer(t, func(t *testing.T, endpoint, bucket string) {
		ctx, s := t.Context(), objecttest.ServerStore(t, endpoint, bucket, "mirror")
		first, firstID := identified(t)
		m, stop := first.run(mirror.Config{Objects: s, Owner: firstID})
		first.wait(m)
		stop()

		second, id := identified(t)
		intruder := func() *mirror.Mirror {
			return mirror.New(quick(mirror.Config{Objects: s, Owner: id, Catalog: second, Source: second.store}))
		}
		refused := func(what string, act func() error) {
			before := listing(t, s, "")
			if err := act(); err == nil || !strings.Contains(err.Error(), "another catalog ("+firstID) {
				t.Fatalf("%s: %v", what, err)
			}
			if after := listing(t, s, ""); !maps.Equal(before, after) {
				t.Fatalf("%s: %v became %v", what, before, after)
			}
		}

		refused("run", func() error { return intruder().Run(ctx) })
		refused("stage", func() error { return intruder().Stage(ctx, second.seal("H2", "2025-01", 0, 5)) })
		restoreAndCompare(t, first, s)

		if err := s.Delete(ctx, "catalog/owner"); err != nil {
			t.Fatal(err)
		}
		refused("without the owner object", func() error { return intruder().Run(ctx) })
	})
}

func TestSimultaneousClaimsHaveOneWinner(t *testing.T) {
	endpoint, bucket := objecttest.Mock(t, objecttest.IgnoreConditions)
	s := objecttest.ServerStore(t, endpoint, bucket, "mirror")

	var winners atomic.Int32
	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() {
			m := mirror.New(mirror.Config{Objects: s, Catalog: catalogtest.New(), Owner: strconv.Itoa(i)})
			if m.Claim(t.Context()) != nil {
				return
			}
			winners.Add(1)
			if notes := m.Status().Notes; len(notes) != 1 || !strings.Contains(notes[0], "no conditional writes") {
				t.Errorf("notes: %q", notes)
			}
		})
	}

	if wg.Wait(); winners.Load() != 1 {
		t.Fatalf("%d winners", winners.Load())
	}
}
