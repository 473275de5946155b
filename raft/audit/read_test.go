package audit

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// A query for the newest entries skips the rest of each chain.
func TestSkipNodeEndsOneChain(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		first, second := c.open(Config{Node: "n1"}), c.open(Config{Node: "n2"})
		c.check(c.write(first, 30))
		c.check(c.write(second, 30))
		view, err := first.View(t.Context())
		c.check(err)

		seen := map[string]int{}
		c.check(view.Each(t.Context(), time.Time{}, func(e *Entry) error {
			if seen[e.Node]++; seen[e.Node] == 3 {
				return ErrSkipNode
			}
			return nil
		}))
		if seen["n1"] != 3 || seen["n2"] != 3 {
			t.Errorf("entries read: %v", seen)
		}
	})
}

// restoredCatalog is a catalog whose state came from a backup.
type restoredCatalog struct{ *catalog.Machine }

func (restoredCatalog) Barrier(context.Context) error { return nil }

func (r restoredCatalog) WaitIndex(context.Context, uint64) error { return nil }

func (r restoredCatalog) Propose(_ context.Context, c catalog.Command) (catalog.Result, error) {
	return r.Apply(catalog.Encode(c))
}

func TestRestoredBackupContinuesTheLog(t *testing.T) {
	withCluster(t, func(_ *testing.T, c *cluster) {
		old := c.open(Config{Node: "n1"})
		c.check(c.write(old, 20))
		var saved bytes.Buffer
		c.check(c.Snapshot().Save(&saved))
		c.check(c.write(old, 40))
		time.Sleep(time.Minute) // for the files to be sealed
		before := c.verify(old).Entries

		backup := restoredCatalog{catalog.New()}
		c.check(backup.Load(&saved))
		c.check(backup.Graft(c.Snapshot(), catalog.Graft{Kinds: []string{catalog.AuditKind, catalog.AuditRuleKind}}))
		l := Open(Config{Node: "n1", Catalog: backup, Mirror: c.mirror, FileBytes: testFileBytes})
		defer l.Close()
		c.check(c.write(l, 1))
		c.wantIntact(l, before+1)
	})
}
