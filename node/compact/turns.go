package compact

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// Turns says which node of a cluster compacts a partition: one of the living that should have at least half of what is to be merged, or of
// all where none has; among them the one that rendezvous hashing puts first. So every node answers alike without asking, and when the owner
// is gone or drained the next takes over. Nodes that disagree for a moment do work in vain: the catalog takes the first result alone.
type Turns struct {
	Self    string                           // this node's id
	Live    func() []string                  // members that hold segments, do not drain and seem alive, this one or not
	Holders func(segment schema.ID) []string // where a segment should be
}

// owner returns the node that merges some shares of a partition; "" when nobody lives.
func (t *Turns) owner(snap *catalog.Snapshot, table uint32, partition []schema.Value, shares []catalog.SegmentGroup) string {
	live := t.Live()
	held, total := map[string]int64{}, int64(0)
	key := schema.PartitionKey(partition)
	for _, s := range shares {
		for seg := range snap.SegmentsOf(s.Entry) {
			if seg.Removed != 0 || schema.PartitionKey(seg.Partition) != key {
				continue
			}
			total += seg.Bytes
			for _, id := range t.Holders(seg.ID) {
				held[id] += seg.Bytes
			}
		}
	}
	near := slices.DeleteFunc(slices.Clone(live), func(id string) bool { return 2*held[id] < total })
	if len(near) == 0 {
		near = live
	}
	return first(near, table, key)
}

// first is rendezvous hashing.
func first(nodes []string, table uint32, partition string) (best string) {
	place := xxh3.HashString(string(binary.BigEndian.AppendUint32(nil, table)) + partition)
	var most uint64
	for _, id := range nodes {
		if h := xxh3.HashStringSeed(id, place); best == "" || h > most || h == most && id < best {
			best, most = id, h
		}
	}
	return best
}

// mine reports whether this node is the one to merge. What a person asks for is done where it was asked.
func (r *round) mine(snap *catalog.Snapshot, table uint32, partition []schema.Value, shares []catalog.SegmentGroup) bool {
	t := r.cfg.Turns
	return t == nil || !r.background || t.owner(snap, table, partition, shares) == t.Self
}

// living names who takes turns: when that changes, partitions that did not may have a new owner.
func (c *Compactor) living() string {
	if c.cfg.Turns == nil {
		return ""
	}
	live := slices.Clone(c.cfg.Turns.Live())
	slices.Sort(live)
	return strings.Join(live, "\n")
}
