package sorting

import (
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// partRows is the approximate minimum size of a part.
const partRows = 4096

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

// next claims and evaluates a part. It returns nil when none is left.
func (p *windowParts) next() (*batch.Batch, error) {
	k := int(p.nextPart.Add(1))
	if k >= len(p.starts) {
		return nil, nil
	}

	w, begin := p.window, time.Now()
	defer func() { w.stats.Nanos.Add(int64(time.Since(begin))) }()
	b := concatChunks(w.in.Fields, p.chunks, func(c chunk) (lo, hi int) {
		return int(c.starts[p.starts[k-1]]), int(c.starts[p.starts[k]])
	})
	ids := make([]int32, b.Len)
	partitions := max(w.identify(p.keys.NewTable(), ids, codesAsNumbers(b), nil).Len(), 1)
	if onlyTotals(w.node) {
		return w.appendTotals(b, ids, partitions)
	}

	list := operator.AllRows(b.Len)
	if l := w.newLeaderboard(); l != nil && partitions*l.size < b.Len {
		list, ids = l.filter(b, list, ids, partitions)
	}

	entries, ends := groupRows(list, ids, partitions)
	id := &batch.Vector{Type: schema.TypeInt64, Len: len(entries), I: make([]int64, len(entries))}
	s, lo := radixSorter{order: w.within(), cols: b.Cols}, int32(0)
	for g, hi := range ends {
		s.sortFrom(entries[lo:hi], 0)
		for ; lo < hi; lo++ {
			id.I[lo] = int64(g)
		}
	}
	return w.evaluate(gatherRows(b, rowsOf(entries)), []*batch.Vector{id})
}

// groupRows orders rows by their partition ID, with a counting sort, and returns the end of each partition.
func groupRows(rows, ids []int32, partitions int) (entries []entry, ends []int32) {
	entries, ends = make([]entry, len(rows)), make([]int32, partitions)
	for _, id := range ids {
		ends[id]++
	}
	at := int32(0)
	for id, n := range ends {
		ends[id], at = at, at+n
	}
	for i, id := range ids {
		entries[ends[id]].row = rows[i]
		ends[id]++
	}
	return entries, ends
}
