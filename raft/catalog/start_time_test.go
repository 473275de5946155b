package catalog_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// TestClockAhead: a commit from a node whose clock is nine days ahead does not make the others' loads look old.
func TestClockAhead(t *testing.T) {
	m := withTable(t)
	apply(t, m, commit(1, 10, "H1", "2025-01", 9*day))
	now := time.UnixMicro(0)
	c := commit(1, 11, "H2", "2025-01", now.UnixMicro())
	c.StartedAt = m.Snapshot().StartTime(now, 25*time.Hour)
	refuse(t, m, c, errs.Conflict, "stale-load")
	c.StartedAt = m.Snapshot().StartTime(now, time.Minute)
	apply(t, m, c)
}
