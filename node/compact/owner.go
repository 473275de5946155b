package compact

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// Ownership assigns each partition to one node for compaction. The candidates are the live nodes that should store at
// least half of the input bytes, or all live nodes if none does; rendezvous hashing picks one. Nodes thus agree without
// coordination, and the next candidate takes over from a failed or drained owner. A brief disagreement only wastes
// work, since the catalog accepts just the first result.
type Ownership struct {
	Self    string                           // this node's id
	Live    func() []string                  // live, non-draining storage nodes; may include Self
	Holders func(segment schema.ID) []string // where a segment should be
}

// owner returns the node that should merge groups, or "" if no node is live.
func (t *Ownership) owner(
	snap *catalog.Snapshot, table uint32, partition []schema.Value, groups []catalog.SegmentGroup,
) string {
	live := t.Live()
	localBytes, total := map[string]int64{}, int64(0)
	key := schema.PartitionKey(partition)
	for _, s := range groups {
		for seg := range snap.SegmentsOf(s.Entry) {
			if seg.Removed != 0 || schema.PartitionKey(seg.Partition) != key {
				continue
			}
			total += seg.Bytes
			for _, id := range t.Holders(seg.ID) {
				localBytes[id] += seg.Bytes
			}
		}
	}

	candidates := slices.DeleteFunc(slices.Clone(live), func(id string) bool { return 2*localBytes[id] < total })
	if len(candidates) == 0 {
		candidates = live
	}
	return rendezvous(candidates, table, key)
}

// rendezvous returns the node with the highest hash for a partition.
func rendezvous(nodes []string, table uint32, partition string) (best string) {
	place := xxh3.HashString(string(binary.BigEndian.AppendUint32(nil, table)) + partition)
	var most uint64
	for _, id := range nodes {
		if h := xxh3.HashStringSeed(id, place); best == "" || h > most || h == most && id < best {
			best, most = id, h
		}
	}
	return best
}

// owns reports whether this node should run the job. Manual compaction runs on the node that received the request.
func (r *pass) owns(
	snap *catalog.Snapshot, table uint32, partition []schema.Value, groups []catalog.SegmentGroup,
) bool {
	t := r.cfg.Ownership
	return t == nil || !r.background || t.owner(snap, table, partition, groups) == t.Self
}

// liveSetKey identifies the set of live nodes. When it changes, even unchanged partitions may have a new owner.
func (c *Compactor) liveSetKey() string {
	if c.cfg.Ownership == nil {
		return ""
	}
	live := slices.Clone(c.cfg.Ownership.Live())
	slices.Sort(live)
	return strings.Join(live, "\n")
}
