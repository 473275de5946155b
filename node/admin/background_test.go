package admin_test

import (
	"errors"
	"testing"

	"github.com/assaydb/assay/node/admin"
	"github.com/assaydb/assay/storage/loop"
)

func TestEveryNodeShowsTheFailuresOfAll(t *testing.T) {
	_, nodes := newWorld(t, 3, func(id string, c *admin.Config) {
		if id == "n2" {
			c.Failures = &loop.Failures{}
			c.Failures.Report(t.Context(), loop.Compaction, errors.New("no room"))
			c.Failures.Report(t.Context(), loop.Backup, errors.New("from its time as the leader"))
		}
	})
	for _, a := range nodes {
		c := a.Cluster(t.Context())
		if c.State != "degraded" || len(c.Problems) != 1 ||
			c.Problems[0].What != "node n2 cannot finish a compaction (no room)" {
			t.Errorf("%s: %+v", c.State, c.Problems)
		}
	}
}
