package grouping

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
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
		rows += l.keysIn(p)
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
	for p := range l.tables.parts {
		if _, err := l.flush(p); err != nil {
			return err
		}
	}
	if l.spilled.files != nil {
		l.spilled = spilledRows{ended: true}
	}
	return nil
}

// flush aggregates partition p of the log and returns the number of new groups. If its table exceeds the grant, all
// tables are spilled.
func (l *rowLog) flush(p int) (created int, err error) {
	if !l.holds(p) {
		return 0, nil
	}
	for _, rows := range l.stores() {
		_, bytes := rows.size(p)
		rows.bytes -= bytes
	}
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
	known, rows := part.table.groups, l.keysIn(p)
	if err := l.flushInto(part.table, p, &l.scratch); err != nil {
		return 0, false, err
	}
	s := &l.spilled
	s.flushedRows, s.newGroups = rows, part.table.groups-known
	s.groupBytes = part.table.memBytes() / int64(max(part.table.groups, 1))
	s.hasDivisible = slices.ContainsFunc(part.table.states, isDivisible)
	return s.newGroups, part.table.tryReserve(), nil
}

// flushInto aggregates the rows of partition p into t and removes them from the log. Different partitions may be
// flushed concurrently, each with its own scratch.
func (l *rowLog) flushInto(t *aggTable, p int, scratch *logScratch) error {
	keys, whole := t.keys.(groupkey.RowTable), l.whole.take(p)
	aggregate := func(chunks [][]uint64) error {
		return l.whole.aggregate(t, chunks, &whole.texts, scratch, func(groups []int32, rows []uint64) {
			keys.InternRows(groups, rows, l.whole.layout.Width, &whole.texts)
		})
	}
	if err := l.eachSpilled(p, aggregate); err != nil {
		return err
	}
	if err := aggregate(whole.chunks); err != nil {
		return err
	}

	runs, groupOf := l.runKeys.take(p), scratch.runGroups[:0]
	for _, rows := range runs.chunks {
		known, width := len(groupOf), l.runKeys.layout.Width
		groupOf = accum.Grow(groupOf, known+len(rows)/width)
		keys.InternRows(groupOf[known:], rows, width, &runs.texts)
		recycle(rows)
	}
	scratch.runGroups = groupOf
	t.growTo(keys.Len())

	args, last, width := l.runArgs.take(p), -1, l.runArgs.layout.Width
	return l.runArgs.aggregate(t, args.chunks, &args.texts, scratch, func(groups []int32, rows []uint64) {
		run := last
		for k := range groups {
			run += int(rows[k*width] >> 32 & startsRun)
			groups[k] = groupOf[run]
		}
		last = run
	})
}

// aggregate updates t with the arguments in some chunks. assign finds the groups of the rows of each chunk in turn.
func (l *packedRows) aggregate(
	t *aggTable, all [][]uint64, texts *intern.Arena, scratch *logScratch, assign func(groups []int32, rows []uint64),
) error {
	for chunks := range slices.Chunk(all, batch.MaxRows/2/(l.chunkWords/l.layout.Width)) {
		b := scratch.emptyBatch(t.agg)
		for _, rows := range chunks {
			n := len(rows) / l.layout.Width
			assign(scratch.gids[b.Len:][:n], rows)
			for i, c := range t.agg.arguments {
				l.layout.UnpackArgument(b.Cols[c], i, rows, texts)
			}
			b.Len += n
			recycle(rows)
		}
		if err := t.updateStates(b, accum.Rows{Len: b.Len, Groups: scratch.gids[:b.Len]}); err != nil {
			return err
		}
	}
	return nil
}

// logScratch holds one goroutine's buffers for turning logged rows back into columns.
type logScratch struct {
	frame     spill.Buffer
	gids      []int32
	runGroups []int32
	cols      []*batch.Vector // by input ordinal; nil unless an argument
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
	n := int64(4*(cap(s.gids)+cap(s.runGroups))) + s.frame.Bytes()
	for _, v := range s.cols {
		if v != nil {
			n += v.MemBytes()
		}
	}
	return n
}
