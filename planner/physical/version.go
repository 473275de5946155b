package physical

import (
	"time"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
)

// LastChange returns the catalog index of the last change to a partition that a scan may read. Snapshots of one epoch
// that agree on it have the same rows for the scan. It decodes no segment.
func LastChange(n *logical.Scan, snap *catalog.Snapshot, zone *time.Location) (index uint64) {
	mayMatch := (&builder{snap: snap, zone: zone}).coarseFilter(n, scanPredicate(n))
	visit := func(c *catalog.GroupStats) (descend bool) {
		if c.Segments > 0 || !mayMatch(c) {
			return false
		}
		index = max(index, snap.PartitionChanged(n.Table.ID, c.Partition))
		return len(c.Partition) < len(n.Table.PartitionBy)
	}
	snap.SegmentsWhere(n.Table.ID, visit)(nil) // no group is accepted, so nothing is yielded
	return index
}

// SegmentsDigest identifies the segments that a scan may read, and their live rows. It is finer than LastChange: with
// WHERE _period = '2025-01' it outlasts a load of February into the same partition.
func SegmentsDigest(n *logical.Scan, snap *catalog.Snapshot, zone *time.Location) xxh3.Uint128 {
	var ids []byte
	for s := range (&builder{snap: snap, zone: zone}).candidates(n) {
		ids = append(ids, s.ID[:]...)
		for _, p := range s.Parts {
			if p.Live {
				ids = append(ids, p.Delivery[:]...)
			}
		}
	}
	return xxh3.Hash128(ids)
}
