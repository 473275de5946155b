package mirror_test

import (
	"context"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/object"
)

type distantStore struct{ object.Store }

func (s distantStore) Put(ctx context.Context, key string, body io.ReadSeeker) error {
	time.Sleep(60 * time.Millisecond)
	return s.Store.Put(ctx, key, body)
}

// The audit log commits faster than a distant store takes entries.
func TestBacklogStaysShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := newCluster(t), distantStore{object.NewMemory()}
		m, stop := c.run(mirror.Config{Objects: s})
		defer stop()
		c.load("H1", "2025-01", 0, 7)
		c.wait(m)

		for i := range 500 {
			c.propose(&catalog.WriteRecords{Put: []catalog.Record{{Kind: "audit", Name: "head", Body: fmt.Sprint(i)}}})
			time.Sleep(10 * time.Millisecond)
			if behind := m.Status().LogBehind; behind > 64 {
				t.Fatalf("%d of %d commands are waiting", behind, i)
			}
		}
		c.wait(m)
		restoreAndCompare(t, c, s)
	})
}
