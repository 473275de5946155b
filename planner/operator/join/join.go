package join

import (
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
)

// hashJoin is the state shared by the workers of one HashJoin node.
//
// The first worker to be pulled drains the build side, in parallel, into one hashTable that all workers probe. If that
// exceeds the memory grant, both sides are spilled by key hash and the workers join one partition at a time.
type hashJoin struct {
	rt     *operator.Runtime
	node   *fragment.HashJoin
	probe  *operator.Pipe
	build  *operator.Pipe
	fields []batch.Field
	used   []bool // output columns that are read above the join
	stats  *operator.Counters

	filters       []KeyFilter // pushed into the scans of the probe side
	held          []*heldRows // the workers of that side, if the join looks ahead
	retained      []bool      // build columns to store even though no output pair uses them
	storeNullKeys bool        // store build rows with a NULL key too
	marksGroups   bool        // a swapped semi or anti join: a match marks all rows of its group

	shared *sharedTable // set if other tasks have the same build side

	once     sync.Once
	err      error
	table    *hashTable // set if the build side fits in memory
	spilled  *joinSpill // set if it does not
	nextPart atomic.Int64
	spillMu  sync.Mutex
}

// joinSpill holds both sides of a join, partitioned by key hash so that equal keys share a partition.
type joinSpill struct {
	level        int
	build, probe []*spill.File
	hadNullKey   bool // a build row had a NULL key
}
