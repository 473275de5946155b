package grouping

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// logGroups is the number of groups at which logging starts: about what fits the L2 cache.
	logGroups = 1 << 15
	// directBytes is the size of the states at which it starts for keys that index an array. Their cache misses
	// overlap, so a share of the L3 cache will do.
	directBytes = 12 << 20
	// denseBits is the width beyond which a single key is better off in a dense log.
	denseBits = 18
	// minRowsPerGroup is how often hashed codes must repeat to beat a log.
	minRowsPerGroup = 8
	// minRowsPerLookup is the length from which runs of a key spare most cache misses.
	minRowsPerLookup = 3
	// maxUnloggedBytes bounds a table that logsDearly.
	maxUnloggedBytes = 48 << 20
	// minPredictGroups is the number of groups below which logging never starts early.
	minPredictGroups = 1 << 12
	// minLogRows is the scan size below which a log does not pay.
	minLogRows = 1 << 17
	// wideArguments is the number of arguments from which a row is dear to copy.
	wideArguments = 8
)

// shouldLog reports whether there are, or will be, enough groups for logging to beat direct aggregation. Groups created
// before logging starts must be moved at the end, so starting early pays.
func (t *aggTable) shouldLog() bool {
	a := t.agg
	switch debug := &a.rt.Env.Debug; {
	case t.keys == nil || debug.NoRowLogs:
		return false
	case debug.LogGroups > 0:
		return t.groups >= debug.LogGroups
	case t.inRuns || t.groups < minPredictGroups || t.logsDearly():
		return false
	}

	keys := float64(t.maxDirectGroups())
	if width, direct := groupkey.CodeBits(t.keys, logGroups); direct && 1<<width <= int64(keys) {
		return false // the codes allow no more, however fast the groups have come
	}
	rows := maxScanRows(a.node.Input)
	if rows < minLogRows && (rows > 0 || t.groups < logGroups/2) {
		return false
	}
	perWorker := float64(cmp.Or(rows, math.MaxInt32)) * a.in.Stats.Selectivity() / float64(len(a.in.Workers))
	return max(float64(t.groups), t.growth.groupsAfter(perWorker)) >= keys
}

// logsDearly reports whether copying each row would cost more than the cache misses that it saves. A fraction makes a
// wide key. A patient's rows come in runs, and unlike those of an order, most runs find their group.
func (t *aggTable) logsDearly() bool {
	const maxNewGroupsPerRun = 0.6
	recurs := t.rowsPerLookup >= minRowsPerLookup && t.growth.share*float64(t.rowsPerLookup) < maxNewGroupsPerRun
	return (recurs || len(t.agg.arguments) >= wideArguments || slices.Contains(t.agg.keyTypes, schema.TypeBinary)) &&
		t.memBytes() < maxUnloggedBytes && !slices.ContainsFunc(t.states, isDivisible)
}

// hasManyGroups reports whether a lookup may cost more than comparing a key with the one before it.
func (t *aggTable) hasManyGroups() bool {
	return t.keys != nil && t.groups >= cmp.Or(t.agg.rt.Env.Debug.LogGroups/2, minPredictGroups/4)
}

func (t *aggTable) maxDirectGroups() int64 {
	width, direct := groupkey.CodeBits(t.keys, logGroups)
	holistic := slices.ContainsFunc(t.states, isDivisible) // such states are scattered over the heap
	if width == 0 || holistic || width > denseBits && len(t.keyOrdinals) == 1 {
		return logGroups
	}

	stateBytes := t.memBytes() - t.keys.Bytes() - t.logBytes
	groups := directBytes / (stateBytes/int64(t.groups) + 4)
	if !direct { // the workers' tables are merged by hash, which costs more per group than a log does per row
		groups = min(groups/2, maxScanRows(t.agg.node.Input)/int64(len(t.agg.in.Workers))/minRowsPerGroup)
	}
	return max(logGroups, groups)
}
