package catalog

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/schema"
)

// groupPosition locates a group in its entry.
type groupPosition struct {
	packed.Position
	entry entryKey
}

// groupsOfSources is groupsOfDeliveries for all deliveries of some sources.
func (s *Snapshot) groupsOfSources(table uint32, sources []string) []groupPosition {
	return s.groupsOfDeliveries(keysNamed(&s.state.bySource, table, sources))
}

// groupsOfDeliveries lists, by partition and age, the groups that may have rows of some deliveries: their own, and
// those of the entries that have merged or lent those rows. It leaves out shelves.
func (s *Snapshot) groupsOfDeliveries(owners []entryKey) (groups []groupPosition) {
	for _, k := range owners {
		owners = append(owners, s.state.hostsOf(k)...)
	}
	slices.SortFunc(owners, entryKey.Compare)

	for _, k := range slices.Compact(owners) {
		e, _ := btree.Get(&s.state.entries, k)
		if life, visible := s.resolver().interval(k, &e); !visible || life.removed != 0 && !e.lends {
			continue
		}
		s.state.decoded.Add(1)
		eachGroup(e.blob, func(g *packed.Group) {
			if !packed.IsShelf(g.Partition) {
				groups = append(groups, groupPosition{packed.Position{Partition: g.Partition, Offset: g.Offset}, k})
			}
		})
	}
	slices.SortFunc(groups, func(a, b groupPosition) int {
		return cmp.Or(strings.Compare(a.Partition, b.Partition), a.entry.Compare(b.entry))
	})
	return groups
}

// SegmentsOfSources is SegmentsWhere for a reader that needs only the rows of some sources. Its cost does not grow with
// the deliveries of other sources. The segments that it yields may hold their rows too.
func (s *Snapshot) SegmentsOfSources(
	table uint32, sources []string, filter func(*GroupStats) bool,
) iter.Seq[*schema.Segment] {
	return s.segmentsIn(table, func() []groupPosition { return s.groupsOfSources(table, sources) }, filter)
}

// SegmentsOfDeliveries is SegmentsOfSources for the rows of some deliveries.
func (s *Snapshot) SegmentsOfDeliveries(
	table uint32, deliveries iter.Seq[schema.ID], filter func(*GroupStats) bool,
) iter.Seq[*schema.Segment] {
	return s.segmentsIn(table, func() []groupPosition {
		var keys []entryKey
		for id := range deliveries {
			if k, ok := btree.Get(&s.state.ids, idKey(id)); ok && k.table == table {
				keys = append(keys, k)
			}
		}
		return s.groupsOfDeliveries(keys)
	}, filter)
}

func (s *Snapshot) segmentsIn(
	table uint32, list func() []groupPosition, filter func(*GroupStats) bool,
) iter.Seq[*schema.Segment] {
	return func(yield func(*schema.Segment) bool) {
		if _, ok := s.TableByID(table); !ok {
			return
		}
		w := segmentWalk{view: s.resolver(), filter: filter, yield: yield}
		isOutdated := w.view.outdatedPartitions(table)

		var p partition
		wanted := false
		groups := list()
		for i, g := range groups {
			if i == 0 || g.Partition != groups[i-1].Partition {
				k := partitionKey{table, g.Partition}
				p, _ = btree.Get(&s.state.partitions, k)
				wanted = !isOutdated(k) && w.enterPartition(k, p)
			}
			if !wanted {
				continue
			}
			if live := w.findGroup(p, g.entry, g.Offset); live != nil && !w.visitGroup(live) {
				return
			}
		}
	}
}

// SegmentGroupsOfSources is SegmentGroupsOf for the groups that may have rows of some sources.
func (s *Snapshot) SegmentGroupsOfSources(table uint32, partition []schema.Value, sources []string) []SegmentGroup {
	key := packed.PartitionKey(partition)
	p, ok := btree.Get(&s.state.partitions, partitionKey{table, key})
	if _, exists := s.TableByID(table); !ok || !exists {
		return nil
	}
	groups := slices.DeleteFunc(s.groupsOfSources(table, sources), func(g groupPosition) bool {
		return g.Partition != key
	})
	return s.describeGroups(p.number, groups)
}
