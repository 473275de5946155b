package grouping

import "github.com/assaydb/assay/planner/operator/spill"

// radixMerge merges several tables partition by partition: partitions share no key, so each can be merged by any
// goroutine.
type radixMerge struct {
	agg        *aggNode
	sinks      []*sink
	logs       *logTargets
	bits       int
	parts      [][][]int32 // group IDs by sink and hash partition
	dense      [][][]int32 // group IDs by sink and dense partition
	denseParts int         // number of dense partitions, which follow the hash partitions
}

// manyGroups is the number of groups from which a merge uses as many partitions as a rowLog.
const manyGroups = 1 << 17

// newRadixMerge partitions the workers' tables. Several goroutines will read each of them, so it also absorbs zero
// groups from each, which makes the states complete any deferred work.
func newRadixMerge(a *aggNode, sinks []*sink, logs *logTargets) (*radixMerge, error) {
	wayDenseLogWithHash.HitIf(logs.dense != nil && logs.hashed != nil)
	r := &radixMerge{agg: a, sinks: sinks, logs: logs, bits: spill.FanoutBits}
	idle, err := a.newTable()
	if err != nil {
		return nil, err
	}

	groups := 0
	for _, s := range sinks {
		groups += s.table.numGroups()
	}

	if groups >= manyGroups {
		r.bits = logBits
	}
	if logs.hashed != nil {
		r.bits = logs.hashed.bits
	}

	for _, s := range sinks {
		for _, l := range s.rowLogs() {
			l.free = nil // logging has ended
		}
		parts := s.table.keys.Partition(0, r.bits)
		if logs.dense != nil {
			r.denseParts = len(logs.dense.parts)
			r.dense = append(r.dense, s.table.keys.ExtractDense(logs.dense.layout.Dense, parts))
		}
		r.parts = append(r.parts, parts)
		if err := idle.absorb(s.table, nil); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func (r *radixMerge) numPartitions() int { return 1<<r.bits + r.denseParts }

// mergePartition returns the table of partition p, or nil if it is known to be empty.
func (r *radixMerge) mergePartition(p int, output *groupOutput) (*aggTable, error) {
	if p >= 1<<r.bits {
		return r.finishLogged(r.logs.dense, p-1<<r.bits, r.groupsOf(r.dense, p-1<<r.bits), output)
	}
	if r.logs.hashed != nil {
		return r.finishLogged(r.logs.hashed, p, r.groupsOf(r.parts, p), output)
	}

	wayRadixMerge.Hit()
	out, err := r.agg.newTable()
	if err != nil {
		return nil, err
	}

	for i, s := range r.sinks {
		if err := out.absorb(s.table, r.parts[i][p]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// groupsOf lists each worker's groups in partition p.
func (r *radixMerge) groupsOf(parts [][][]int32, p int) [][]int32 {
	out := make([][]int32, len(r.sinks))
	for i := range r.sinks {
		out[i] = parts[i][p]
	}
	return out
}

// isEmpty reports whether no worker has rows or groups in partition p. Most partitions of a dense range are empty.
func (r *radixMerge) isEmpty(s *logTables, p int, unlogged [][]int32) bool {
	if s.parts[p].table != nil {
		return false
	}
	for i, o := range r.sinks {
		if len(unlogged[i]) > 0 {
			return false
		}
		if l := o.logFor(s); l != nil && len(l.parts[p].open)+len(l.parts[p].chunks) > 0 {
			return false
		}
	}
	return true
}

// finishLogged returns the complete table of partition p, or nil if it is empty. unlogged lists, per worker, the groups
// that were aggregated directly. Different partitions may be finished concurrently.
func (r *radixMerge) finishLogged(s *logTables, p int, unlogged [][]int32, out *groupOutput) (*aggTable, error) {
	if r.isEmpty(s, p, unlogged) {
		return nil, nil
	}

	t := s.parts[p].table
	if t == nil {
		var err error
		if t, err = s.newTable(p); err != nil {
			return nil, err
		}
		t.keys.Reuse(&out.spare)
	}

	s.parts[p].table = nil
	for i, o := range r.sinks {
		if len(unlogged[i]) > 0 {
			if err := t.absorb(o.table, unlogged[i]); err != nil {
				return nil, err
			}
		}
		log := o.logFor(s)
		if log == nil {
			continue
		}
		if err := log.flushInto(t, p, &out.scratch); err != nil {
			return nil, err
		}
	}
	return t, nil
}
