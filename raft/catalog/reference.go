package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/schema"
)

// replacesList reports whether c is a new version of a reference table. It supersedes every live delivery, in any slot.
func (c *CommitDelivery) replacesList(t *schema.Table) bool {
	return c.Replace && !c.Delivery.Named && t.Reference
}

// liveEntries returns a table's live deliveries, oldest first.
func (s *state) liveEntries(table uint32) (keys []entryKey) {
	btree.Ascend(&s.entries, entryKey{table: table}, func(k entryKey, e entry) bool {
		if k.table == table && !e.compaction && e.removed == 0 {
			keys = append(keys, k)
		}
		return k.table == table
	})
	return keys
}

// isWholeList reports whether a table holds just the rows of a live delivery, as they were loaded, and its corrections.
func (s *state) isWholeList(d *Delivery) bool {
	for _, k := range s.liveEntries(d.Table) {
		if _, live := s.mustGet(k); !live.Changed.IsZero() || live.ID != d.ID && live.Amends.IsZero() {
			return false
		}
	}
	return true
}
