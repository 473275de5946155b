package join

import (
	"context"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
)

// SharedTables lets the tasks of one stage build each broadcast side once on a node. It is safe for concurrent use, and
// a nil one shares nothing.
type SharedTables struct {
	memory  *operator.Grant
	byStage map[int]*sharedTable // by the stage that is broadcast; never modified

	mu       sync.Mutex
	reserved int64
	released bool
}

type sharedTable struct {
	owner    *SharedTables
	building chan struct{} // holds a token while a task builds or adopts the table
	table    *hashTable    // guarded by that token
}

// NewSharedTables charges the tables to memory. Every task must receive the same rows from the listed stages.
func NewSharedTables(memory *operator.Grant, broadcasts []int) *SharedTables {
	s := &SharedTables{memory: memory, byStage: map[int]*sharedTable{}}
	for _, stage := range broadcasts {
		s.byStage[stage] = &sharedTable{owner: s, building: make(chan struct{}, 1)}
	}
	return s
}

// Release returns the memory of the tables. Tasks that still run can go on probing them.
func (s *SharedTables) Release() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.memory.Release(s.reserved)
	s.reserved = 0
	s.released = true
}

// tableOf returns nil unless a join's build side is computed from one broadcast alone.
func (s *SharedTables) tableOf(n *fragment.HashJoin) *sharedTable {
	leaf := n.Build
	for len(leaf.Inputs()) == 1 {
		leaf = leaf.Inputs()[0]
	}
	in, receives := leaf.(*fragment.Receive)
	if s == nil || !receives || n.Colocated {
		return nil
	}
	return s.byStage[in.Stage]
}

// adoptOrBuild is buildTable for a shared table. If the task that builds it fails, is canceled or must spill, the next
// task tries for itself. A coordinator that expects a spill sends each node only one task.
func (j *hashJoin) adoptOrBuild(ctx context.Context) ([]*collector, error) {
	select {
	case j.shared.building <- struct{}{}:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	defer func() { <-j.shared.building }()

	if j.shared.table != nil {
		j.table = j.shared.table
		j.publishKeys()
		return nil, nil
	}

	parts, err := j.buildTable(ctx)
	if err == nil {
		err = j.rt.Err() // a canceled task may have skipped steps, such as sorting
	}
	if err == nil && j.spilled == nil {
		j.shared.takeOver(j)
	}
	return parts, err
}

// takeOver moves a complete table, and its reservation, out of the fragment that built it.
func (t *sharedTable) takeOver(j *hashJoin) {
	s := t.owner
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.released {
		return
	}
	bytes := j.stats.Reserved.Load()
	j.rt.Release(j.stats, bytes)
	s.memory.Force(bytes)
	s.reserved += bytes
	t.table = j.table
}
