package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
)

// resolver applies the multi-version visibility rules: it turns stored entries into the deliveries and segments that a
// reader at one index sees.
//
// Suppose delivery A is committed at index 3, B supersedes it at 5, and B is reverted at 8. A's entry then has the
// interval [8, open), and its earlier [3, 5) is in state.intervals:
//
//	index  A             B
//	2      unknown       unknown
//	4      live since 3  unknown
//	6      retired at 5  live since 5
//	9      live since 8  retired at 8
//
// Dropping the table closes every open interval. A compaction closes the interval of a group, but not of its delivery.
type resolver struct {
	state *state
	index uint64
}

func (s *Snapshot) resolver() resolver { return resolver{s.state, s.index} }

// interval is the range of indexes [added, removed) during which an entry is live. removed is 0 if it is open.
type interval struct{ added, removed uint64 }

// interval returns the entry's latest live interval that started at or before r.index.
func (r resolver) interval(k entryKey, e *entry) (interval, bool) {
	life := interval{e.added, e.removed}
	if e.added > r.index {
		life = interval{}
		if e.restored {
			life = r.earlierInterval(k)
		}
		if life.added == 0 {
			return life, false
		}
	}

	if end := r.droppedAt(k.table); end != 0 && (life.removed == 0 || life.removed > end) {
		life.removed = end
	}
	if life.removed > r.index {
		life.removed = 0
	}
	return life, true
}

func (r resolver) earlierInterval(k entryKey) (life interval) {
	btree.Descend(&r.state.intervals, intervalKey{k, r.index}, func(sk intervalKey, end uint64) bool {
		if sk.entryKey == k {
			life = interval{sk.added, end}
		}
		return false
	})
	return life
}

// droppedAt returns the index at which the table was dropped, or 0 if it exists at r.index.
func (r resolver) droppedAt(table uint32) uint64 {
	if t, ok := r.state.tables.byID(table, r.index); ok && !t.live(r.index) {
		return t.removed
	}
	return 0
}

// isLive reports whether a delivery is live, without decoding it.
func (r resolver) isLive(id schema.ID) bool {
	k, ok := btree.Get(&r.state.ids, idKey(id))
	if !ok {
		return false
	}
	e, _ := btree.Get(&r.state.entries, k)
	life, visible := r.interval(k, &e)
	return visible && life.removed == 0
}

// isCompacted reports whether a compaction has replaced the group.
func (r resolver) isCompacted(g groupKey) bool {
	f, ok := btree.Get(&r.state.compacted, g)
	return ok && f.at <= r.index
}

// compactedAt returns the index at which an entry's group was compacted, and whether that is visible at r.index.
func (r resolver) compactedAt(k entryKey, partition string) (uint64, bool) {
	p, ok := btree.Get(&r.state.partitions, partitionKey{k.table, partition})
	if !ok {
		return 0, false
	}
	f, ok := btree.Get(&r.state.compacted, groupKey{p.number, k.seq})
	return f.at, ok && f.at <= r.index
}

func (r resolver) delivery(k entryKey) (*Delivery, bool) {
	e, d := r.state.mustGet(k)
	life, ok := r.interval(k, &e)
	if !ok {
		return nil, false
	}

	d = r.state.withLifecycle(d, k, &e, life)
	if e.compaction && e.hasCompacted {
		eachGroup(e.blob, func(group *packed.Group) {
			if at, compacted := r.compactedAt(k, group.Partition); compacted && (d.Removed == 0 || at < d.Removed) {
				d.Removed = at
			}
		})
	}
	return d, true
}

// uncompactedTotals sums the entry's groups that no compaction has replaced, and the segments that it borrows.
func (r resolver) uncompactedTotals(k entryKey, e *entry, d *Delivery) Totals {
	t := r.borrowedTotals(k, d)
	if !e.hasCompacted {
		return t.plus(d.totals(e.blob))
	}

	eachGroup(e.blob, func(group *packed.Group) {
		if _, compacted := r.compactedAt(k, group.Partition); !compacted && !packed.IsShelf(group.Partition) {
			t.Segments += int64(group.Segments)
			t.Rows += group.Rows
			t.Bytes += group.Bytes
		}
	})
	return t
}

// eachLive visits a table's live deliveries and compactions.
func (r resolver) eachLive(table uint32, fn func(entryKey, *entry, *Delivery)) {
	btree.Ascend(&r.state.entries, entryKey{table: table}, func(k entryKey, e entry) bool {
		if k.table != table {
			return false
		}
		if d, ok := r.delivery(k); ok && d.Removed == 0 {
			fn(k, &e, d)
		}
		return true
	})
}

func (r resolver) inSlot(table uint32, probe *Delivery, wanted func(slotTag) bool) (all []*Delivery) {
	for _, k := range r.state.slotEntries(table, probe, wanted) {
		if d, ok := r.delivery(k); ok {
			all = append(all, d)
		}
	}
	return all
}

// amendedBy returns the live amendments of a delivery, oldest first.
func (r resolver) amendedBy(id schema.ID) (all []*Delivery) {
	btree.Ascend(&r.state.amendments, refKey{target: id}, func(k refKey, _ struct{}) bool {
		if k.target != id {
			return false
		}
		if d, ok := r.delivery(k.entryKey); ok && d.Removed == 0 {
			all = append(all, d)
		}
		return true
	})
	return all
}

func (r resolver) segmentsOf(k entryKey, yield func(*schema.Segment) bool) bool {
	e, ok := btree.Get(&r.state.entries, k)
	life, visible := r.interval(k, &e)
	if !ok || !visible {
		return true
	}

	more := true
	eachGroup(e.blob, func(group *packed.Group) {
		groupLife := life
		if at, compacted := r.compactedAt(k, group.Partition); compacted &&
			(groupLife.removed == 0 || at < groupLife.removed) {
			groupLife.removed = at
		}
		more = more && r.unpack(k, &e, groupLife, group, packed.PartitionValues(group.Partition, nil), yield)
	})
	return more
}

// unpack yields the segments of one group.
func (r resolver) unpack(
	k entryKey, e *entry, life interval, g *packed.Group, partition []schema.Value, yield func(*schema.Segment) bool,
) bool {
	owner := ownerOf(e.blob)
	owner.Live = life.removed == 0

	more := true
	must(g.Unpack(func(seg *schema.Segment) bool {
		seg.Table = k.table
		seg.Delivery = owner.Delivery
		seg.Partition = partition
		seg.Added, seg.Removed = life.added, life.removed
		if seg.Parts == nil {
			owner.Rows = seg.Rows
			seg.Parts = []schema.Part{owner}
		} else {
			seg.Parts = r.resolveParts(seg.Parts)
		}
		if e.lends && anyLive(seg.Parts) {
			seg.Removed = 0
			if at, compacted := r.compactedAt(k, g.Partition); compacted {
				seg.Removed = at
			}
		}

		more = yield(seg)
		return more
	}))
	return more
}
