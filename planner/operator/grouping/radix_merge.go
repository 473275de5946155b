package grouping

import (
	"slices"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
)

// radixMerge merges the workers' tables and logs partition by partition. Partitions share no key, so each can be merged
// by any goroutine. Those of a dense range follow the hash partitions.
type radixMerge struct {
	sinks  []*sink
	logs   *logTargets
	groups [][][]int32 // IDs in the sinks' own tables, by sink and partition
}

// manyGroups is the number of groups from which a merge uses as many partitions as a rowLog.
const manyGroups = 1 << 17

// newRadixMerge partitions the workers' tables. Several goroutines will read each of them, so it also absorbs zero
// groups from each, which makes the states complete any deferred work.
func newRadixMerge(a *aggNode, sinks []*sink, logs *logTargets) (*radixMerge, error) {
	wayDenseLogWithHash.HitIf(logs.dense != nil && logs.hashed != nil)
	if logs.hashed == nil {
		wayRadixMerge.Hit()
		largest := slices.MaxFunc(sinks, func(x, y *sink) int { return x.table.groups - y.table.groups }).table
		bits := spill.FanoutBits
		if largest.groups*len(sinks) >= manyGroups {
			bits = logBits
		}
		logs.hashed = a.newLogTables(a.keys.RowLayout(nil, largest.keys, nil, nil), bits)
	}

	r := &radixMerge{sinks: sinks, logs: logs, groups: make([][][]int32, len(sinks))}
	return r, a.rt.Parallel(len(sinks), func(i int) error {
		r.groups[i] = r.partition(sinks[i].table)
		idle, err := a.newTable()
		if err != nil {
			return err
		}
		return idle.absorb(sinks[i].table, nil)
	})
}

func (r *radixMerge) numPartitions() int {
	if r.logs.dense == nil {
		return len(r.logs.hashed.parts)
	}
	return len(r.logs.hashed.parts) + len(r.logs.dense.parts)
}

// partition lists the groups of a table by partition.
func (r *radixMerge) partition(t *aggTable) [][]int32 {
	if r.logs.dense == nil {
		if packed := t.agg.keys.Packed(t.keys); t.reserve(max(0, packed.Bytes()-t.keys.Bytes())) {
			t.keys = packed
		}
	}

	parts := t.agg.keys.Hashes(t.keys)
	for g := range parts {
		parts[g] >>= r.logs.hashed.shift - 32
	}

	if r.logs.dense != nil {
		keyRange := r.logs.dense.layout.Dense
		for g, offset := range keyRange.OffsetsOf(t.keys) {
			if offset != groupkey.Outside {
				parts[g] = uint32(len(r.logs.hashed.parts)) + offset>>keyRange.Bits
			}
		}
	}
	return listByPartition(parts, r.numPartitions())
}

// listByPartition lists the groups of each of n partitions, given the partition of each group.
func listByPartition(parts []uint32, n int) [][]int32 {
	counts := make([]int, n)
	for _, p := range parts {
		counts[p]++
	}

	lists, all := make([][]int32, n), make([]int32, len(parts))
	for p, count := range counts {
		lists[p], all = all[:0:count], all[count:]
	}
	for g, p := range parts {
		lists[p] = append(lists[p], int32(g))
	}
	return lists
}

// mergePartition returns the complete table of a partition, or nil if it is empty.
func (r *radixMerge) mergePartition(partition int, out *groupOutput) (t *aggTable, err error) {
	tables, p := r.logs.hashed, partition
	if p >= len(tables.parts) {
		tables, p = r.logs.dense, p-len(tables.parts)
	}

	var logs []*rowLog
	groups := 0
	for i, s := range r.sinks {
		if log := s.logFor(tables); log != nil && log.holds(p) {
			logs = append(logs, log)
		}
		groups += len(r.groups[i][partition])
	}

	if t, tables.parts[p].table = tables.parts[p].table, nil; len(logs)+groups == 0 {
		return t, nil
	}
	if t == nil {
		if t, err = out.newPartitionTable(tables, p); err != nil {
			return nil, err
		}
	}
	for i, s := range r.sinks {
		if groups := r.groups[i][partition]; len(groups) > 0 {
			if err := t.absorb(s.table, groups); err != nil {
				return nil, err
			}
		}
	}

	if !hasSpilled(logs, p) {
		out.rare.drop(t, logs, p)
	}
	for _, log := range logs {
		if err := log.flushInto(t, p, &out.scratch); err != nil {
			return nil, err
		}
	}
	return t, nil
}
