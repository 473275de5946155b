package tables_test

import (
	"testing"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/catalog/catalogtest"
	"github.com/assaydb/assay/raft/tables"
)

// Retention counts from the change, however long the catalog was idle before it.
func TestRetentionStartsAtChange(t *testing.T) {
	for name, change := range map[string]func(tables.Catalog) error{
		"drop": func(cat tables.Catalog) error { return tables.Drop(t.Context(), cat, "labs") },
		"put": func(cat tables.Catalog) error {
			_, err := tables.Put(t.Context(), cat, "labs", &tables.Definition{Columns: columns("a", "b", "c")})
			return err
		},
	} {
		cat, now := catalogtest.New(), time.Now()
		monthAgo := now.AddDate(0, -1, 0).UnixMicro()
		created, err := cat.Propose(t.Context(), &catalog.PutTable{Table: newLabs(t), At: monthAgo})
		if err != nil {
			t.Fatal(err)
		}
		if err := change(cat); err != nil {
			t.Fatal(err)
		}

		for _, days := range []int{1, 8} {
			purge := &catalog.PurgeExpired{Now: now.AddDate(0, 0, days).UnixMicro()}
			if _, err := cat.Propose(t.Context(), purge); err != nil {
				t.Fatal(err)
			}
			if _, err := cat.Snapshot().At(created.Index); (err == nil) != (days == 1) {
				t.Errorf("%s: reading the earlier table on day %d: %v", name, days, err)
			}
		}
	}
}
