package grouping

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// tryDefer decides, once, whether to leave all rows in the log until the input ends. If nearly every key is unique,
// tables are larger than the rows and keep being resized. It is cheaper to build, emit and discard one partition's
// table at a time.
func (l *rowLog) tryDefer() (bool, error) {
	a, layout := l.tables.agg, l.tables.layout
	scanRows, grant := maxScanRows(a.node.Input), a.rt.Grant.Limit()
	fits := scanRows > 0 && (grant == 0 || scanRows*int64(8*layout.Width) <= grant/deferredDivisor)
	if l.sampled || layout.Dense != nil || a.rt.Env.Debug.NoLogWaits || !fits {
		return false, nil
	}

	l.sampled = true
	rows, groups := 0, 0
	for p := range samplePartitions {
		for _, chunk := range l.parts[p].chunks {
			rows += len(chunk) / layout.Width
		}
		created, err := l.flush(p)
		if err != nil {
			return false, err
		}
		groups += created
	}
	if 2*groups < rows {
		return false, nil
	}

	wayLogDeferred.Hit()
	l.limit = math.MaxInt64
	return true, nil
}

// flushAll aggregates all logged rows into the partitions' tables.
func (l *rowLog) flushAll() error {
	for p := range l.parts {
		if _, err := l.flush(p); err != nil {
			return err
		}
	}
	return nil
}

// flush aggregates partition p of the log and returns the number of new groups. If its table exceeds the grant, all
// tables are spilled.
func (l *rowLog) flush(p int) (created int, err error) {
	if len(l.parts[p].chunks) == 0 {
		return 0, nil
	}
	l.bytes -= int64(8*l.chunkWords*len(l.parts[p].chunks)) + l.parts[p].texts.Bytes()
	created, fits, err := l.flushShared(p)
	if err != nil || fits {
		return created, err
	}
	return created, l.tables.spillTables(&l.scratch)
}

func (l *rowLog) flushShared(p int) (created int, fits bool, err error) {
	part := &l.tables.parts[p]
	part.mu.Lock()
	defer part.mu.Unlock()

	if part.table == nil {
		if part.table, err = l.tables.newTable(p); err != nil {
			return 0, false, err
		}
	}
	known := part.table.groups
	if err := l.flushInto(part.table, p, &l.scratch); err != nil {
		return 0, false, err
	}
	return part.table.groups - known, part.table.tryReserve(), nil
}

// flushInto aggregates the rows of partition p into t and removes them from the log. Different partitions may be
// flushed concurrently, each with its own scratch.
func (l *rowLog) flushInto(t *aggTable, p int, scratch *logScratch) error {
	part, layout, keys := l.parts[p], l.tables.layout, t.keys.(groupkey.RowTable)
	l.parts[p] = logPart{}

	for chunks := range slices.Chunk(part.chunks, batch.MaxRows/2/(l.chunkWords/layout.Width)) {
		b := scratch.emptyBatch(t.agg)
		for _, rows := range chunks {
			n := len(rows) / layout.Width
			keys.InternRows(scratch.gids[b.Len:][:n], rows, layout.Width, &part.texts)
			for i, c := range t.agg.arguments {
				layout.UnpackArgument(b.Cols[c], i, rows, &part.texts)
			}
			b.Len += n
			if cap(rows) == len(pooledChunk{}) {
				chunkPool.Put((*pooledChunk)(rows[:cap(rows)]))
			}
		}
		if err := t.updateStates(b, accum.Rows{Len: b.Len, Groups: scratch.gids[:b.Len]}); err != nil {
			return err
		}
	}
	return nil
}

// logScratch holds one goroutine's buffers for turning logged rows back into columns.
type logScratch struct {
	frame spill.Buffer
	gids  []int32
	cols  []*batch.Vector // by input ordinal; nil unless an argument
}

func (s *logScratch) emptyBatch(a *aggNode) *batch.Batch {
	if s.cols == nil {
		s.gids, s.cols = make([]int32, batch.MaxRows/2), make([]*batch.Vector, len(a.in.Fields))
	}
	for _, c := range a.arguments {
		v := cmp.Or(s.cols[c], &batch.Vector{})
		s.cols[c] = &batch.Vector{I: v.I[:0], F: v.F[:0], W: v.W[:0], Off: v.Off[:0], Data: v.Data[:0]}
	}
	return &batch.Batch{Cols: s.cols}
}

func (s *logScratch) memBytes() int64 {
	n := int64(4*cap(s.gids)) + s.frame.Bytes()
	for _, v := range s.cols {
		if v != nil {
			n += v.MemBytes()
		}
	}
	return n
}
