package catalog_test

import (
	"testing"

	"github.com/assaydb/assay/raft/catalog"
)

// retyping returns a command that rewrites one delivery and amends the rewrite with ten rows.
func retyping(table uint32, n, of int) *catalog.RetypeColumn {
	c := &catalog.RetypeColumn{Rows: *changing(table, n, of, 0), Table: labs("labs")}
	c.Rows.Change.Kind = catalog.RetypeKind
	c.Amendments = []catalog.CommitDelivery{*amending(table, n+5, n+1)}
	return c
}

func TestRetypeColumnIsAtomic(t *testing.T) {
	m := withTable(t)
	apply(t, m, commit(1, 10, "H1", "2025-01", 9*day))
	before := m.Snapshot().StateHash()

	for name, spoil := range map[string]func(*catalog.RetypeColumn){
		"a delivery without a rewrite": func(c *catalog.RetypeColumn) { c.Rows.Rewrites, c.Amendments = nil, nil },
		"an amendment of the original": func(c *catalog.RetypeColumn) { c.Amendments[0].Delivery.Amends = id(10) },
		"an unbalanced amendment":      func(c *catalog.RetypeColumn) { c.Amendments[0].Delivery.Accepted++ },
		"another table version":        func(c *catalog.RetypeColumn) { c.Rows.Expect++ },
	} {
		c := retyping(1, 70, 10)
		spoil(c)
		if _, err := m.Apply(catalog.Encode(c)); err == nil || m.Snapshot().StateHash() != before {
			t.Errorf("%s changed the catalog: %v", name, err)
		}
	}

	res := apply(t, m, retyping(1, 70, 10))
	if now, earlier := rowsAt(t, m, 0), rowsAt(t, m, 1); now != 20 || earlier != 10 || res.Table.Version != 2 {
		t.Errorf("%d rows now and %d before, at version %d", now, earlier, res.Table.Version)
	}
}
