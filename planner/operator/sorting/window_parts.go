package sorting

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/window"
)

// partRows is the approximate minimum size of a part.
const partRows = 12288

// windowParts holds all rows in memory, in chunks that are ordered by bucket. A part is a range of buckets, and so
// consists of whole partitions. It usually fits the CPU cache, and is sorted independently.
type windowParts struct {
	window   *windowNode
	chunks   []chunk
	keys     *groupkey.Keys // of the partition columns after codesAsNumbers
	starts   []int          // the first bucket of each part, and the end of the last
	nextPart atomic.Int64
}

func newWindowParts(w *windowNode, chunks []chunk) *windowParts {
	var ends [1 << bucketBits]int
	for _, c := range chunks {
		for k := range ends {
			ends[k] += int(c.starts[k+1])
		}
	}

	p, taken := &windowParts{window: w, chunks: chunks, starts: []int{0}}, 0
	p.keys = w.newKeys(func(column int) bool { return len(chunks) > 0 && chunks[0].Cols[column].Enc == batch.Dict })
	for k, end := range ends {
		if end-taken >= partRows || end > taken && k == len(ends)-1 {
			p.starts, taken = append(p.starts, k+1), end
		}
	}
	return p
}

// partBuffers is the memory that one worker uses for part after part, which keeps it in the CPU cache.
type partBuffers struct {
	cols            []batch.Vector
	ids, rows, ends []int32
	numbers         [][]int64 // by column
	entries         []entry
	partitions      groupkey.Table
	sorter          radixSorter
	ordered         orderedRows
}

// next claims and evaluates a part. It returns nil when none is left. The result is valid until buf is used again.
func (p *windowParts) next(buf *partBuffers) (*batch.Batch, error) {
	k := int(p.nextPart.Add(1))
	if k >= len(p.starts) {
		return nil, nil
	}

	w, begin := p.window, time.Now()
	defer func() { w.stats.CountTime(begin) }()
	b, partitions := p.load(buf, k)
	if err := w.rt.Err(); err != nil {
		return nil, err
	}
	if onlyTotals(w.node) {
		return w.appendTotals(b, buf.ids, partitions)
	}

	idle := helpers{w.rt, w.rt.Env.Parallelism / (len(p.starts) - 1)}
	if err := p.sort(buf, b, partitions, idle); err != nil {
		return nil, err
	}
	buf.ordered.reset(b, buf.rows)
	if idle.wanted(len(buf.rows)) && w.node.First.By == window.AllRows {
		if err := buf.ordered.copyAhead(w.readColumns(), idle); err != nil {
			return nil, err
		}
	}
	return w.evaluate(&buf.ordered, buf.ends)
}

// load copies part k, counted from 1, and sets buf.ids to the partition of each row.
func (p *windowParts) load(buf *partBuffers, k int) (b *batch.Batch, partitions int) {
	w := p.window
	buf.cols = accum.Grow(buf.cols, len(w.in.Fields))
	b = concatChunks(buf.cols, w.in.Fields, p.chunks, func(c chunk) (lo, hi int) {
		return int(c.starts[p.starts[k-1]]), int(c.starts[p.starts[k]])
	})
	buf.ids = accum.Resize(buf.ids, b.Len)
	coded := buf.codesAsNumbers(b, w.node.Partition)
	keys := &batch.Batch{Cols: columnsAt(coded, w.node.Partition)}
	if len(keys.Cols) > 1 && slices.ContainsFunc(keys.Cols, func(v *batch.Vector) bool { return v.TextBytes() > 0 }) {
		buf.partitions = p.keys.ReusedTable(buf.partitions, keys.Slice(0, min(b.Len, minChunkRows)).Cols)
	} else {
		buf.partitions = p.keys.NewTable()
	}
	return b, max(w.identify(buf.partitions, buf.ids, coded, nil).Len(), 1)
}

// sort sets buf.rows and buf.ends to the partitions of a loaded part, each in order. It may drop rows beyond a limit.
func (p *windowParts) sort(buf *partBuffers, b *batch.Batch, partitions int, idle helpers) error {
	w := p.window
	buf.rows = accum.Resize(buf.rows, b.Len)
	for i := range buf.rows {
		buf.rows[i] = int32(i)
	}
	if l := w.newLeaderboard(); l != nil && partitions*l.size < b.Len {
		buf.rows, buf.ids = l.filter(b, buf.rows, buf.ids, partitions)
	}

	buf.groupRows(partitions)
	buf.sorter.order, buf.sorter.cols, buf.sorter.helpers = w.within(), b.Cols, idle
	lo := int32(0)
	for _, hi := range buf.ends {
		buf.sorter.sortFrom(buf.entries[lo:hi], 0)
		lo = hi
	}
	for i, e := range buf.entries {
		buf.rows[i] = e.row
	}
	return buf.sorter.err
}

// groupRows makes entries of the rows, ordered by their partition ID with a counting sort, and finds the end of each
// partition.
func (buf *partBuffers) groupRows(partitions int) {
	entries, ends := accum.Resize(buf.entries, len(buf.rows)), accum.Resize(buf.ends, partitions)
	if partitions == 1 { // the counters below would each wait for the last
		for i, row := range buf.rows {
			entries[i].row = row
		}
		buf.entries, buf.ends = entries, append(ends[:0], int32(len(entries)))
		return
	}

	clear(ends)
	for _, id := range buf.ids {
		ends[id]++
	}
	at := int32(0)
	for id, n := range ends {
		ends[id], at = at, at+n
	}
	for i, id := range buf.ids {
		entries[ends[id]].row = buf.rows[i]
		ends[id]++
	}
	buf.entries, buf.ends = entries, slices.Compact(ends) // an ID may have no rows
	if buf.ends[0] == 0 {
		buf.ends = buf.ends[1:]
	}
}
