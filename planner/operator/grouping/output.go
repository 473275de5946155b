package grouping

import (
	"sync"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
)

// groupOutput is one worker's cursor over finished tables. It emits batches of results or partial states.
type groupOutput struct {
	table    *aggTable
	pos      int
	selected []int32 // the groups to emit, unless all is set
	all      bool
	pruner   groupPruner
	rare     rareGroups
	ids      []int32
	scratch  logScratch
	spare    *aggTable // the previous partition's table
}

func (o *groupOutput) startTable(a *aggNode, t *aggTable) (err error) {
	o.table, o.pos = t, 0
	o.selected, o.all, err = o.pruner.prune(a, t)
	return err
}

func (o *groupOutput) releaseTable() {
	if o.table != nil {
		o.table.release()
		if o.table.layout != nil {
			o.spare = o.table
		}
	}
	o.table = nil
}

// nextGroups returns at most one batch of group IDs.
func (o *groupOutput) nextGroups(limit int) []int32 {
	left := len(o.selected) - o.pos
	if o.all {
		left = o.table.numGroups() - o.pos
	}
	if left <= 0 {
		return nil
	}

	n := o.table.groupsPerBatch(left, limit)
	o.pos += n
	if !o.all {
		return o.selected[o.pos-n : o.pos]
	}

	o.ids = o.ids[:0]
	for g := o.pos - n; g < o.pos; g++ {
		o.ids = append(o.ids, int32(g))
	}
	return o.ids
}

func (o *groupOutput) nextBatch(a *aggNode) (*batch.Batch, error) {
	if o.table == nil {
		return nil, nil
	}

	ids := o.nextGroups(a.rt.Env.Debug.BatchRows)
	if len(ids) == 0 {
		return nil, nil
	}

	cols, err := o.table.outputColumns(ids)
	if err != nil {
		return nil, err
	}
	return &batch.Batch{Cols: cols, Len: len(ids)}, nil
}

// mergedOutput is the cursor over a table of all groups. The workers take its batches in turn, so that the operators
// above run in parallel.
type mergedOutput struct {
	mu      sync.Mutex
	waiting *aggTable // until the first batch
	out     groupOutput
}

func (m *mergedOutput) nextBatch(a *aggNode) (b *batch.Batch, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := m.waiting; t != nil {
		m.waiting, err = nil, m.out.startTable(a, t)
	}
	if err == nil {
		b, err = m.out.nextBatch(a)
	}
	if b == nil {
		m.out.releaseTable()
	}
	return b, err
}

// newPartitionTable returns an empty table for partition p. Partitions are of similar size, so it reuses the key
// storage of the previous one, and allocates its states at once.
func (o *groupOutput) newPartitionTable(tables *logTables, p int) (*aggTable, error) {
	t, err := tables.newTable(p)
	if spare := o.spare; err == nil && spare != nil && spare.layout == t.layout {
		t.keys = spare.keys
		t.keys.(groupkey.RowTable).Reset(p)
		t.growStates(spare.groups + spare.groups/16)
	}
	o.spare = nil
	return t, err
}
