package physical

import (
	"time"

	"github.com/assaydb/assay/planner/fragment"
)

// CPU costs in nanoseconds, from the upper end of LabBench's service times (bench/SCALE.md). Their sum decides whether
// a query is distributed.
const (
	byteWork  = 2   // read and decode a compressed byte
	rowWork   = 3   // group or probe a row
	groupWork = 40  // group a row among many groups
	buildWork = 100 // insert a build row
	sortWork  = 100 // sort a row in a full sort
)

// manyGroups is the group count at which a hash table outgrows the CPU cache.
const manyGroups = 1 << 15

// addWork adds a per-row cost to the plan's estimate.
func (b *builder) addWork(rows, perRow int64) {
	b.plan.work += time.Duration(min(saturatingMul(max(rows, 0), perRow), int64(time.Hour)))
}

// sampledSegments is the number of segments that column statistics are based on.
const sampledSegments = 32

// maxGroups estimates an upper bound on the group count. Statistics cover only a sample of the segments, so distinct
// counts are scaled up linearly.
func (b *builder) maxGroups(in fragment.Node, keys []int, rows int64) int64 {
	upper := guessGroups(rows, len(keys))
	known := b.distinctGroups(in, keys) * float64(max(1, b.plan.Segments/sampledSegments))
	if known == 0 || known >= float64(upper) {
		return upper
	}
	return int64(known)
}

// addGroupingWork adds the cost of an aggregation. It reads statistics only if they could affect distribution.
func (b *builder) addGroupingWork(in fragment.Node, keys []int, rows int64) {
	if b.opts.Nodes > 1 && guessGroups(rows, len(keys)) >= manyGroups && b.maxGroups(in, keys, rows) >= manyGroups {
		b.addWork(rows, groupWork)
		return
	}
	b.addWork(rows, rowWork)
}
