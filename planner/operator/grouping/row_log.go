package grouping

import (
	"math"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// rowLog buffers input rows by hash partition once a table has outgrown the CPU cache, where every row would miss on
// the slot, the key and each state. Appending to the log is sequential. When the log is full or the input ends, each
// partition is flushed into its own table (logTables), which then stays in cache for many rows.
//
// For example, 2 million groups of 50 bytes take 100 MB, but each of 256 partitions takes 400 KB.
type rowLog struct {
	tables       *logTables
	layout       *groupkey.RowLayout
	packer       *groupkey.RowPacker
	parts        []logPart
	pendingBytes int64      // logged but not yet flushed
	capWords     int64      // capacity of all chunks
	free         [][]uint64 // reusable chunks of chunkRows rows
	limit        int64

	sampled     bool // tryDefer has decided
	deferred    bool // rows stay in the log until the input ends
	flushedRows int
	newGroups   int // groups created by the flushed rows

	shift   uint // turns a row's first word into its partition
	scratch logScratch
}

// logPart holds the rows of one partition and their long texts.
type logPart struct {
	open   []uint64 // the chunk being filled
	chunks [][]uint64
	texts  intern.Arena
}

const (
	logBits = 8
	// smallScanRows is the scan size up to which a log has only spill.Fanout partitions.
	smallScanRows = 1 << 20
	// logGroups is the number of groups at which logging starts: about what fits the L2 cache.
	logGroups = 1 << 15
	// logBytes is the log size that triggers a flush, unless the grant is small.
	logBytes = 48 << 20
	// firstChunkRows sizes a partition's first chunks, chunkRows the later ones, and deferredChunkRows all chunks of a
	// deferred log.
	firstChunkRows    = 64
	chunkRows         = 256
	deferredChunkRows = 1024
)

func newRowLog(tables *logTables) *rowLog {
	l := &rowLog{
		tables: tables,
		layout: tables.layout,
		packer: groupkey.NewRowPacker(tables.layout),
		parts:  make([]logPart, len(tables.parts)),
		limit:  logBytes,
		shift:  uint(64 - tables.bits),
	}
	if f := tables.layout.Dense; f != nil {
		l.shift = 32 + f.Bits
	}

	if grant := tables.agg.rt.Grant.Limit(); grant > 0 {
		l.limit = min(l.limit, max(grant/16, 1<<18))
	}
	if tables.agg.rt.Env.Debug.LogGroups > 0 {
		l.limit = min(l.limit, 1<<18) // make tests flush often
	}
	return l
}

// add logs the selected rows of b. For a dense layout, offsets holds the offsets of their keys.
func (l *rowLog) add(b *batch.Batch, offsets []uint32) error {
	n := b.NumSelected()
	l.packer.Pack(b, n, offsets)
	planes, long := l.packer.Planes()
	width := l.layout.Width
	wayArenaTexts.HitIf(long)
	for i, head := range planes[0] {
		p := &l.parts[head>>l.shift]
		if cap(p.open)-len(p.open) < width {
			l.extend(p)
		}

		end := len(p.open)
		p.open = p.open[:end+width]
		row := p.open[end:]
		for w, plane := range planes {
			row[w] = plane[i]
		}

		if long {
			l.pendingBytes += l.packer.StoreLongTexts(&p.texts, row, operator.RowAt(b, i))
		}
	}

	l.pendingBytes += int64(n * width * 8)
	if l.pendingBytes < l.limit {
		return nil
	}
	if wait, err := l.tryDefer(); wait || err != nil {
		return err
	}
	wayLogFlushed.Hit()
	return l.flushAll()
}

// extend starts a new chunk in a partition.
func (l *rowLog) extend(p *logPart) {
	rows := chunkRows
	if len(p.chunks) < chunkRows/firstChunkRows {
		rows = firstChunkRows
	}
	if l.deferred {
		rows = deferredChunkRows
	}

	p.seal()
	if n := len(l.free); n > 0 && rows == chunkRows {
		p.open, l.free = l.free[n-1][:0], l.free[:n-1]
		return
	}
	p.open = make([]uint64, 0, rows*l.layout.Width)
	l.capWords += int64(cap(p.open))
}

func (p *logPart) seal() {
	if len(p.open) > 0 {
		p.chunks = append(p.chunks, p.open)
	}
	p.open = nil
}

// flushAll aggregates all logged rows into the partitions' tables.
func (l *rowLog) flushAll() error {
	for p := range l.parts {
		if err := l.flush(p); err != nil {
			return err
		}
	}
	l.pendingBytes = 0
	return nil
}

func (l *rowLog) memBytes() int64 {
	n := l.packer.Bytes() + l.scratch.memBytes() + 8*l.capWords
	for p := range l.parts {
		n += l.parts[p].texts.Bytes()
	}
	return n
}

const (
	// samplePartitions is the number of partitions that are flushed to measure how often keys repeat.
	samplePartitions = 8
	// deferredDivisor limits the deferred rows of all workers to this fraction of the grant.
	deferredDivisor = 4
)

// tryDefer decides, once, whether to leave all rows in the log until the input ends. If nearly every key is unique,
// tables are larger than the rows and keep being resized. It is cheaper to build, emit and discard one partition's
// table at a time.
func (l *rowLog) tryDefer() (bool, error) {
	if l.sampled {
		return false, nil
	}

	l.sampled = true
	rt := l.tables.agg.rt
	rows := maxScanRows(l.tables.agg.node.Input)
	grant := rt.Grant.Limit()
	fits := rows > 0 && (grant == 0 || rows*int64(8*l.layout.Width) <= grant/deferredDivisor)
	if l.layout.Dense != nil || rt.Env.Debug.NoLogWaits || !fits {
		return false, nil
	}

	for p := range samplePartitions {
		if err := l.flush(p); err != nil {
			return false, err
		}
	}

	if 2*l.newGroups < l.flushedRows {
		return false, nil
	}

	wayLogDeferred.Hit()
	l.limit, l.deferred = math.MaxInt64, true
	return true, nil
}

// flush aggregates partition p of the log. If its table exceeds the grant, all tables are spilled.
func (l *rowLog) flush(p int) error {
	fits, err := l.flushShared(p)
	if err != nil || fits {
		return err
	}
	return l.tables.spillTables(&l.scratch)
}

func (l *rowLog) flushShared(p int) (fits bool, err error) {
	part := &l.tables.parts[p]
	part.mu.Lock()
	defer part.mu.Unlock()

	if part.table == nil {
		if part.table, err = l.tables.newTable(p); err != nil {
			return false, err
		}
	}

	l.parts[p].seal()
	chunks, known := l.parts[p].chunks, part.table.numGroups()
	for _, c := range chunks {
		l.flushedRows += len(c) / l.layout.Width
	}

	if err := l.flushInto(part.table, p, &l.scratch); err != nil {
		return false, err
	}

	l.newGroups += part.table.numGroups() - known
	l.recycle(chunks)
	return part.table.tryReserve(), nil
}

// flushInto aggregates the rows of partition p into t and removes them from the log. Different partitions may be
// flushed concurrently, each with its own scratch.
func (l *rowLog) flushInto(t *aggTable, p int, scratch *logScratch) error {
	part := &l.parts[p]
	part.seal()
	for at := 0; at < len(part.chunks); {
		from, n := at, 0
		for ; at < len(part.chunks) && n <= batch.MaxRows/2-deferredChunkRows; at++ {
			n += len(part.chunks[at]) / l.layout.Width
		}
		if err := l.flushChunks(t, part.chunks[from:at], &part.texts, scratch); err != nil {
			return err
		}
	}

	part.chunks = nil
	part.texts.Reset()
	return nil
}

func (l *rowLog) flushChunks(t *aggTable, chunks [][]uint64, texts *intern.Arena, scratch *logScratch) error {
	n := 0
	for _, c := range chunks {
		n += len(c) / l.layout.Width
	}

	if cap(scratch.gids) < n {
		scratch.gids = make([]int32, batch.MaxRows)
	}

	gids, at := scratch.gids[:n], 0
	for _, c := range chunks {
		k := len(c) / l.layout.Width
		t.keys.InternRows(gids[at:at+k], c, l.layout.Width, texts)
		at += k
	}

	if t.keys.Len() > t.groups {
		t.growTo(t.keys.Len())
	}

	b := scratch.unpacker.Unpack(l.layout, chunks, n, texts)
	t.gids = gids
	for i, st := range t.states {
		if err := t.updateCall(i, st, b, accum.Rows{Len: n, Groups: gids}); err != nil {
			return err
		}
	}
	t.gids = nil
	return nil
}

// recycle moves the chunks of a flushed partition to the free list.
func (l *rowLog) recycle(chunks [][]uint64) {
	for _, c := range chunks {
		if cap(c) == chunkRows*l.layout.Width {
			l.free = append(l.free, c)
		} else {
			l.capWords -= int64(cap(c))
		}
	}
}
