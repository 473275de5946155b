package catalog

import (
	"iter"
	"slices"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
)

// SegmentGroup is the segments of one delivery or compaction in one partition. It is the unit of input to Compact.
type SegmentGroup struct {
	Entry      schema.ID
	Compaction bool
	Live, Dead GroupSize // segments with and without live rows
	Stale      int       // segments with both live and retired rows
	HasPurged  bool      // some rows belong to purged deliveries and can be dropped
	Cold       bool      // some segments are cold

	Deliveries   int      // with live rows
	Periods      []string // of those deliveries, in order
	Sources      []string // likewise
	MixesPeriods bool     // a segment has live rows of several periods
}

// GroupSize sums a set of segments.
type GroupSize struct {
	Segments    int
	Rows, Bytes int64
}

func (z *GroupSize) add(seg *schema.Segment) {
	z.Segments++
	z.Rows += seg.Rows
	z.Bytes += seg.Bytes
}

// SegmentGroups lists the groups, oldest first, of each partition that changed after the given index. Only mixed groups
// are unpacked.
func (s *Snapshot) SegmentGroups(table uint32, after uint64) iter.Seq2[[]schema.Value, []SegmentGroup] {
	return func(yield func([]schema.Value, []SegmentGroup) bool) {
		if _, ok := s.TableByID(table); !ok {
			return
		}
		btree.Ascend(&s.state.partitions, partitionKey{table: table}, func(k partitionKey, p partition) bool {
			if k.table != table {
				return false
			}
			if p.changed <= after || packed.IsShelf(k.values) {
				return true
			}
			list := s.groupsIn(table, p.number)
			return len(list) == 0 || yield(packed.PartitionValues(k.values, nil), list)
		})
	}
}

// SegmentGroupsOf lists the groups of one partition, oldest first.
func (s *Snapshot) SegmentGroupsOf(table uint32, partition []schema.Value) []SegmentGroup {
	p, ok := btree.Get(&s.state.partitions, partitionKey{table, packed.PartitionKey(partition)})
	if _, exists := s.TableByID(table); !ok || !exists {
		return nil
	}
	return s.groupsIn(table, p.number)
}

func (s *Snapshot) groupsIn(table, number uint32) (list []SegmentGroup) {
	var keys []entryKey
	lent := false
	btree.Ascend(&s.state.groups, groupKey{partition: number}, func(g groupKey, offset uint32) bool {
		if g.partition != number {
			return false
		}
		k := entryKey{table, g.seq}
		e, _ := btree.Get(&s.state.entries, k)
		if life, ok := s.resolver().interval(k, &e); ok && (life.removed == 0 || e.lendsGroup(offset)) &&
			!(e.hasCompacted && s.resolver().isCompacted(g)) {
			list = append(list, s.describeGroup(&e, offset))
			keys = append(keys, k)
			lent = lent || e.lendsGroup(offset)
		}
		return true
	})
	if lent {
		return s.state.withoutEntangled(list, keys, number)
	}
	return list
}

func (s *Snapshot) describeGroup(e *entry, offset uint32) SegmentGroup {
	owner := ownerOf(e.blob)
	out := SegmentGroup{Entry: owner.Delivery, Compaction: e.compaction}
	_, out.Cold = s.ColdMark(out.Entry)
	group := groupAt(e.blob, offset)
	if !group.Mixed {
		out.Live = GroupSize{group.Segments, group.Rows, group.Bytes}
		out.Deliveries, out.Periods = 1, []string{owner.Period}
		out.Sources = []string{owner.Source}
		return out
	}

	deliveries := map[schema.ID]bool{}
	eachSegment(&group, func(seg *schema.Segment) {
		seg.Parts = s.resolver().resolveParts(seg.Parts)
		for _, p := range seg.Parts {
			out.HasPurged = out.HasPurged || !p.Live && s.state.isPurged(p.Delivery)
			if p.Live {
				deliveries[p.Delivery] = true
				out.Periods = append(out.Periods, p.Period)
				out.Sources = append(out.Sources, p.Source)
			}
		}

		periods, anyLive := seg.VirtualBound(schema.VirtualPeriodID)
		if !anyLive {
			out.Dead.add(seg)
			return
		}
		out.Live.add(seg)
		out.Stale += int(boolByte(seg.HasRetiredRows()))
		out.MixesPeriods = out.MixesPeriods || periods.Min.S != periods.Max.S
	})
	slices.Sort(out.Periods)
	out.Deliveries, out.Periods = len(deliveries), slices.Compact(out.Periods)
	slices.Sort(out.Sources)
	out.Sources = slices.Compact(out.Sources)
	return out
}

func (s *state) isPurged(id schema.ID) bool {
	k, ok := btree.Get(&s.ids, idKey(id))
	if !ok {
		return false
	}
	e, _ := btree.Get(&s.entries, k)
	return e.purged
}
