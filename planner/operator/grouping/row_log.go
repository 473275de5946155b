package grouping

import (
	"sync"
	"unsafe"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// rowLog buffers input rows by partition once a table has outgrown the CPU cache, where every row would miss on the
// slot, the key and each state. When the log is full or the input ends, each partition is flushed into its own table
// (logTables), which then stays in cache for many rows.
//
// For example, 2 million groups of 50 bytes take 100 MB, but each of 256 partitions takes 400 KB.
type rowLog struct {
	tables     *logTables
	packer     *groupkey.RowPacker
	parts      []logPart
	chunkWords int
	bytes      int64 // of the chunks and texts in parts
	limit      int64 // of bytes
	sampled    bool  // tryDefer has decided

	cols            []*batch.Vector // scratch, as is the rest
	offsets         []uint32
	inside, outside []int32
	order, ends     []int32
	scratch         logScratch
}

// logPart holds the rows of one partition and their long texts.
type logPart struct {
	chunks [][]uint64 // of whole rows; only the last has room
	texts  intern.Arena
}

const (
	logBits = 8
	// smallScanRows is the scan size up to which a log has only spill.Fanout partitions.
	smallScanRows = 1 << 19
	// logBytes is the log size that triggers a flush, unless the grant is small.
	logBytes = 192 << 20
	// logDivisor limits the logs of all workers to this fraction of the grant, deferredDivisor if they are deferred.
	logDivisor, deferredDivisor = 8, 4
	// samplePartitions is the number of partitions that are flushed to measure how often keys repeat.
	samplePartitions = 4
)

// A full-sized chunk is reused by later queries, which saves clearing it and most garbage collections.
type pooledChunk [2048]uint64

var chunkPool = sync.Pool{New: func() any { return new(pooledChunk) }}

func newRowLog(tables *logTables) *rowLog {
	l := &rowLog{
		tables: tables,
		packer: groupkey.NewRowPacker(tables.layout),
		parts:  make([]logPart, len(tables.parts)),
		ends:   make([]int32, len(tables.parts)),
		limit:  logBytes,
	}
	if share := tables.agg.workerBytes(); share > 0 {
		l.limit = min(l.limit, max(share/logDivisor, 1<<18))
	}
	if tables.agg.rt.Env.Debug.LogGroups > 0 {
		l.limit = min(l.limit, 1<<18) // make tests flush often
	}
	l.chunkWords = max(tables.layout.Width, min(len(pooledChunk{}), int(l.limit)/16/len(l.parts)))
	return l
}

// addInRange is add for a dense layout. It returns the rows whose key is outside the range, or nil. All keys in the
// range end up in its tables and no others do, so its groups are disjoint from the hashed ones.
func (l *rowLog) addInRange(b *batch.Batch) (rest *batch.Batch, err error) {
	keyRange := l.tables.layout.Dense
	wayIdentifierLog.HitIf(keyRange.HasIdentifiers())
	wayDenseLog.Hit()
	l.offsets = accum.Resize(l.offsets, b.NumSelected())
	if keyRange.Offsets(l.offsets, b.Cols[l.tables.agg.node.Keys[0]], b.Sel) {
		return nil, l.add(b)
	}

	wayDenseLogLeft.Hit()
	wayIdentifierLogLeft.HitIf(keyRange.HasIdentifiers())
	l.inside, l.outside = l.inside[:0], l.outside[:0]
	for k, offset := range l.offsets {
		if row := int32(operator.RowAt(b, k)); offset == groupkey.Outside {
			l.outside = append(l.outside, row)
		} else {
			l.offsets[len(l.inside)] = offset
			l.inside = append(l.inside, row)
		}
	}
	if len(l.inside) > 0 {
		err = l.add(&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: l.inside})
	}
	return &batch.Batch{Cols: b.Cols, Len: b.Len, Sel: l.outside}, err
}

// add logs the selected rows of b. They are sorted by partition first: writing to one place at a time is several times
// faster than to hundreds in turn.
func (l *rowLog) add(b *batch.Batch) error {
	l.cols = selectColumns(l.cols, b, l.tables.columns)
	rows := l.packer.Pack(l.cols, b.Sel, b.NumSelected(), l.offsets)
	wayArenaTexts.HitIf(l.packer.HasLongTexts())

	l.order = accum.Resize(l.order, b.NumSelected())
	sortByPartition(l.order, l.ends, rows, l.tables.layout.Width, l.tables.shift)
	from := int32(0)
	for p, end := range l.ends {
		if end > from {
			l.appendRows(&l.parts[p], rows, l.order[from:end])
		}
		from = end
	}

	if l.bytes < l.limit {
		return nil
	}
	if deferred, err := l.tryDefer(); deferred || err != nil {
		return err
	}
	wayLogFlushed.Hit()
	return l.flushAll()
}

// sortByPartition lists the rows by the top bits of their first word. Those of partition p end at order[ends[p]].
func sortByPartition(order, ends []int32, rows []uint64, width int, shift uint) {
	clear(ends)
	shift %= 64
	for k := range order {
		ends[rows[k*width]>>shift]++
	}

	at := int32(0)
	for p, n := range ends {
		ends[p] = at
		at += n
	}

	for k := range order {
		next := &ends[rows[k*width]>>shift]
		order[*next] = int32(k)
		*next++
	}
}

func (l *rowLog) appendRows(p *logPart, rows []uint64, list []int32) {
	if l.packer.HasLongTexts() {
		l.bytes -= p.texts.Bytes()
		l.packer.StoreLongTexts(list, &p.texts)
		l.bytes += p.texts.Bytes()
	}

	for width := l.tables.layout.Width; len(list) > 0; {
		if len(p.chunks) == 0 || len(p.chunks[len(p.chunks)-1])+width > l.chunkWords {
			p.chunks = append(p.chunks, l.newChunk())
		}
		chunk := &p.chunks[len(p.chunks)-1]
		used := len(*chunk)
		n := min(len(list), (l.chunkWords-used)/width)
		*chunk = (*chunk)[:used+n*width]
		copyRows((*chunk)[used:], rows, width, list[:n])
		list = list[n:]
	}
}

func copyRows(dst, rows []uint64, width int, list []int32) {
	switch width {
	case 1:
		batch.Take(dst, rows, list)
	case 2:
		copyFixed[[2]uint64](dst, rows, width, list)
	case 3:
		copyFixed[[3]uint64](dst, rows, width, list)
	case 4:
		copyFixed[[4]uint64](dst, rows, width, list)
	case 5:
		copyFixed[[5]uint64](dst, rows, width, list)
	case 6:
		copyFixed[[6]uint64](dst, rows, width, list)
	default:
		for i, k := range list {
			copy(dst[i*width:][:width], rows[int(k)*width:])
		}
	}
}

// copyFixed copies short rows as arrays, without a call for each.
func copyFixed[Row any](dst, rows []uint64, width int, list []int32) {
	to := unsafe.Slice((*Row)(unsafe.Pointer(&dst[0])), len(dst)/width)
	from := unsafe.Slice((*Row)(unsafe.Pointer(&rows[0])), len(rows)/width)
	for i, k := range list {
		to[i] = from[k]
	}
}

func (l *rowLog) newChunk() []uint64 {
	l.bytes += int64(8 * l.chunkWords)
	if l.chunkWords == len(pooledChunk{}) {
		return chunkPool.Get().(*pooledChunk)[:0]
	}
	return make([]uint64, 0, l.chunkWords)
}

func (l *rowLog) memBytes() int64 {
	lists := cap(l.offsets) + cap(l.inside) + cap(l.outside) + cap(l.order)
	return l.bytes + l.packer.Bytes() + l.scratch.memBytes() + int64(4*lists)
}
