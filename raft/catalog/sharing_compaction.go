package catalog

import (
	"slices"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/schema"
)

// A merged file tells rows apart by one delivery ID. It can therefore mix parts only if their sets of versions are
// equal or disjoint. [A, B] and [B] are entangled: a revert to A needs the first without the second. That ends when A
// is purged.

// versionSets collects the sets of versions of some parts.
type versionSets struct {
	of        map[schema.ID][]schema.ID
	entangled map[schema.ID]bool
}

func (v *versionSets) add(set []schema.ID) {
	if v.of == nil {
		v.of, v.entangled = map[schema.ID][]schema.ID{}, map[schema.ID]bool{}
	}
	for _, id := range set {
		if known := v.of[id]; known != nil && !slices.Equal(known, set) {
			v.entangled[id] = true
		}
		v.of[id] = set
	}
}

// eachVersionSet visits the parts of one group. A set is sorted, and has a purged version only if it has no other.
func (s *state) eachVersionSet(k entryKey, partition uint32, visit func(set []schema.ID, rows int64)) {
	e, _ := btree.Get(&s.entries, k)
	offset, _ := btree.Get(&s.groups, groupKey{partition, k.seq})
	group := groupAt(e.blob, offset)
	eachSegment(&group, func(seg *schema.Segment) {
		for versions := range withAliases(partsOf(seg, e.blob)) {
			var set []schema.ID
			for _, v := range versions {
				if len(versions) == 1 || !s.isPurged(v.Delivery) {
					set = append(set, v.Delivery)
				}
			}
			slices.SortFunc(set, func(a, b schema.ID) int { return idKey(a).Compare(idKey(b)) })
			visit(set, versions[0].Rows)
		}
	})
}

// withoutEntangled leaves out those groups of lenders that cannot be merged with the others yet, and those without
// live rows, which go when their versions are purged.
func (s *state) withoutEntangled(groups []SegmentGroup, keys []entryKey, partition uint32) (free []SegmentGroup) {
	var all versionSets
	for _, k := range keys {
		s.eachVersionSet(k, partition, func(set []schema.ID, _ int64) { all.add(set) })
	}

	for i, k := range keys {
		stays := !groups[i].Compaction && groups[i].Live.Segments == 0
		s.eachVersionSet(k, partition, func(set []schema.ID, _ int64) {
			stays = stays || len(set) > 1 && slices.ContainsFunc(set, func(id schema.ID) bool {
				return all.entangled[id]
			})
		})
		if !stays {
			free = append(free, groups[i])
		}
	}
	return free
}
