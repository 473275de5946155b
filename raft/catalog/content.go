package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/schema"
)

// WithBytes returns a table's deliveries with this digest, in any slot and state. It walks the table's whole slot
// index, but decodes only the matches.
func (s *Snapshot) WithBytes(table uint32, sha schema.Digest) (all []*Delivery) {
	probe := &Delivery{SHA256: sha}
	btree.Ascend(&s.state.slots, slotKey{table: table}, func(k slotKey, tag slotTag) bool {
		if k.table == table && tag.mayMatch(probe) {
			if d, ok := s.resolver().delivery(entryKey{table, k.seq}); ok && d.SHA256 == sha {
				all = append(all, d)
			}
		}
		return k.table == table
	})
	return all
}
