package grouping

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// rowLog buffers input rows by partition once a table has outgrown the CPU cache, where every row would miss on the
// slot, the key and each state. When the log is full or the input ends, each partition is flushed into its own table
// (logTables), which then stays in cache for many rows.
//
// For example, 2 million groups of 50 bytes take 100 MB, but each of 256 partitions takes 400 KB.
//
// If the keys of a batch come in runs, as those of an order's results do, each is logged once per run, apart from the
// arguments. A row of those is tagged with the hash of its key, so it lands in the same partition.
type rowLog struct {
	tables           *logTables
	whole            *packedRows // keys and arguments
	runKeys, runArgs *packedRows
	repeats          accum.RepeatFilter
	limit            int64 // of the bytes of all three
	sampled          bool  // tryDefer has decided
	spilled          spilledRows

	cols            []*batch.Vector // scratch, as is the rest
	tags            []uint32
	inside, outside []int32
	scratch         logScratch
}

// startsRun marks the tag of the first row of a run. It replaces a bit of the hash that selects no partition.
const startsRun = 1

const (
	logBits = 8
	// smallScanRows is the scan size up to which a log has only spill.Fanout partitions.
	smallScanRows = 1 << 19
	// smallGrant is the same for the memory, which the first reservations of more tables would fill.
	smallGrant = 64 << 20
	// logBytes is the log size that triggers a flush, unless the grant is small.
	logBytes = 192 << 20
	// logDivisor limits the logs of all workers to this fraction of the grant, deferredDivisor if they are deferred.
	logDivisor, deferredDivisor = 8, 4
	// samplePartitions is the number of partitions that are flushed to measure how often keys repeat.
	samplePartitions = 4
)

func newRowLog(tables *logTables) *rowLog {
	l, debug := &rowLog{tables: tables, limit: logBytes}, &tables.agg.rt.Env.Debug
	if share := tables.agg.workerBytes(); share > 0 {
		l.limit = min(l.limit, max(share/logDivisor, 1<<18))
	}
	if debug.LogGroups > 0 {
		l.limit = min(l.limit, 1<<18) // make tests flush often
	}

	keys, args := tables.layout.Split()
	l.whole = newPackedRows(tables.layout, tables, l.limit/2)
	l.runKeys, l.runArgs = newPackedRows(keys, tables, l.limit/8), newPackedRows(args, tables, l.limit/8)
	l.repeats.Off = debug.KeepRepeats || tables.layout.Dense != nil
	return l
}

func (l *rowLog) stores() [3]*packedRows { return [...]*packedRows{l.whole, l.runKeys, l.runArgs} }

// keysIn returns the number of keys that are logged in partition p.
func (l *rowLog) keysIn(p int) int {
	rows, _ := l.whole.size(p)
	runs, _ := l.runKeys.size(p)
	return rows + runs
}

// addInRange is add for a dense layout. It returns the rows whose key is outside the range, or nil. All keys in the
// range end up in its tables and no others do, so its groups are disjoint from the hashed ones.
func (l *rowLog) addInRange(b *batch.Batch) (rest *batch.Batch, err error) {
	keyRange := l.tables.layout.Dense
	wayIdentifierLog.HitIf(keyRange.HasIdentifiers())
	wayDenseLog.Hit()
	l.tags = accum.Resize(l.tags, b.NumSelected())
	if keyRange.Offsets(l.tags, b.Cols[l.tables.agg.node.Keys[0]], b.Sel) {
		return nil, l.add(b)
	}

	wayDenseLogLeft.Hit()
	wayIdentifierLogLeft.HitIf(keyRange.HasIdentifiers())
	l.inside, l.outside = l.inside[:0], l.outside[:0]
	for k, offset := range l.tags {
		if row := int32(operator.RowAt(b, k)); offset == groupkey.Outside {
			l.outside = append(l.outside, row)
		} else {
			l.tags[len(l.inside)] = offset
			l.inside = append(l.inside, row)
		}
	}
	if len(l.inside) > 0 {
		err = l.add(&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: l.inside})
	}
	return &batch.Batch{Cols: b.Cols, Len: b.Len, Sel: l.outside}, err
}

// add logs the selected rows of b.
func (l *rowLog) add(b *batch.Batch) error {
	if !l.addRuns(b) {
		l.cols = selectColumns(l.cols, b, l.tables.columns)
		l.whole.add(l.cols, b.Sel, b.NumSelected(), l.tags)
	}

	if l.storedBytes() < l.limit {
		return nil
	}
	if deferred, err := l.tryDefer(); deferred || err != nil {
		return err
	}
	return l.makeRoom()
}

func (l *rowLog) storedBytes() int64 { return l.whole.bytes + l.runKeys.bytes + l.runArgs.bytes }

// holds reports whether partition p has rows, in memory or on disk.
func (l *rowLog) holds(p int) bool { return l.keysIn(p) > 0 || l.spilled.has(p) }

// addRuns logs b by runs of equal keys. It returns false if they are too short.
func (l *rowLog) addRuns(b *batch.Batch) bool {
	a, all := l.tables.agg, &accum.Rows{Len: b.NumSelected(), Sel: b.Sel}
	l.cols = selectColumns(l.cols, b, a.node.Keys)
	runs, cols := l.repeats.Drop(all, l.cols)
	if runs == all {
		return false
	}

	wayLogRuns.Hit()
	keys, width := l.runKeys.add(cols, nil, runs.Len, nil), l.runKeys.layout.Width
	if len(a.specs) == 0 {
		return true
	}
	l.tags = accum.Resize(l.tags, all.Len)
	run := -1
	for k, first := range l.repeats.Kept() {
		run += int(first)
		l.tags[k] = uint32(keys[run*width]>>32)&^startsRun | uint32(first)
	}
	l.cols = selectColumns(l.cols, b, a.arguments)
	l.runArgs.add(l.cols, b.Sel, all.Len, l.tags)
	return true
}

func (l *rowLog) memBytes() int64 {
	n := l.repeats.Bytes() + l.scratch.memBytes() + int64(4*(cap(l.tags)+cap(l.inside)+cap(l.outside)))
	for _, rows := range l.stores() {
		n += rows.memBytes()
	}
	return n
}
