package grouping

import (
	"math"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// cachedSlots is the largest direct index that still beats logging.
	cachedSlots = 1 << 18
	// minPredictGroups and minPredictRows are the groups seen and the rows expected below which logging never starts
	// early.
	minPredictGroups = 1 << 12
	minPredictRows   = 1 << 17
)

// shouldLog reports whether there are enough groups for logging to beat direct aggregation. It never does if keys
// arrive in runs, or if a direct index and its states fit the L3 cache.
func (t *aggTable) shouldLog(b *batch.Batch) bool {
	if n := t.agg.rt.Env.Debug.LogGroups; n > 0 {
		return t.groups >= n
	}
	if t.inRuns || t.keys != nil && t.keys.HasIndexWithin(cachedSlots) {
		return false
	}
	return t.groups >= logGroups || t.predictsManyGroups(b)
}

// predictsManyGroups reports whether the table has at least as many groups as uniform draws from logGroups keys would
// have produced by now. Groups created before logging starts must be moved one by one at the end, so starting early
// pays. Numeric keys wait until they have proved either dense or too far apart.
func (t *aggTable) predictsManyGroups(b *batch.Batch) bool {
	if t.groups < minPredictGroups || t.keys == nil ||
		float64(t.groups) < -logGroups*math.Expm1(-float64(t.directRows)/logGroups) {
		return false
	}
	if rows := maxScanRows(t.agg.node.Input); rows > 0 && rows < minPredictRows {
		return false
	}

	v := b.Cols[t.keyOrdinals[0]]
	number := len(t.keyOrdinals) == 1 && (v.Enc == batch.Numbered || v.Type.Class() == schema.ClassInt64) &&
		!t.agg.rt.Env.Debug.NoNumbers
	if !number {
		return true
	}
	keyRange, far := t.findDenseRange(v)
	return keyRange != nil || far
}

func (t *aggTable) findDenseRange(v *batch.Vector) (_ *groupkey.DenseRange, far bool) {
	return t.keys.FindDenseRange(v, maxScanRows(t.agg.node.Input), t.agg.rt.Env.Debug)
}

// canLog reports whether the table's input may be logged.
func (t *aggTable) canLog() bool {
	if t.keys == nil || t.agg.rt.Env.Debug.NoRowLogs ||
		t.agg.node.Mode == fragment.Final && len(t.specs) == 0 {
		return false
	}
	_, ok := t.agg.rowLayout(nil, nil)
	return ok
}

// textSpans chooses the number of words for each key column in a log. The choice affects only speed, so one batch is a
// sufficient sample.
func (t *aggTable) textSpans(b *batch.Batch) []int {
	spans := make([]int, len(t.keyOrdinals))
	for i, c := range t.keyOrdinals {
		spans[i] = 2
		if v := b.Cols[c]; v.Type.Class() == schema.ClassBytes && !t.agg.rt.Env.Debug.NoTextSpans {
			spans[i] = groupkey.TextWords(v.Flatten(), b)
		}
	}
	return spans
}
