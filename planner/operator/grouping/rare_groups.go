package grouping

import (
	"math/bits"
	"slices"
	"sort"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// rareGroups drops the logged rows of groups that are too small for HAVING COUNT(*) > 1, or for the groups that ORDER
// BY COUNT(*) DESC LIMIT 10 has found in earlier partitions. Such groups are never built.
//
// It counts a partition's rows by some bits of their keys' hashes. A group has at most as many rows as its counter, so
// collisions keep needless rows but never lose any. Each worker has its own.
type rareGroups struct {
	counters []uint32
	skip     int // partitions to let pass, after one that lost few rows
}

const (
	// countersPerGroup is the number of counters for each group that could have enough rows.
	countersPerGroup = 16
	maxCounterBits   = 18
	// maxMinRows is more rows than are worth asking for, and leaves a counter room for all rows of a partition.
	maxMinRows = 1 << 30
	// fruitlessSkip is how many partitions pass after one that lost under a quarter of its rows.
	fruitlessSkip = 8
)

// findRareGroups sets what minGroupRows needs, unless a dropped group could have raised an error.
func (a *aggNode) findRareGroups() {
	l, fallible := a.demand, func(s aggregate.Spec) bool { return !s.Infallible() }
	if l == nil || a.isFinal() || a.rt.Env.Debug.KeepRareGroups || slices.ContainsFunc(a.specs, fallible) ||
		l.having != nil && !expr.Infallible(l.having) {
		return
	}

	isCount := func(c int) bool { return c >= len(a.keyTypes) && a.specs[c-len(a.keyTypes)].Name == "count" }
	a.mostFrequent = l.top != nil && l.top.keys[0].Desc && isCount(l.top.keys[0].Column)
	if l.having == nil {
		return
	}
	a.havingRows = sort.Search(maxMinRows, func(rows int) bool { // no count of a group exceeds its rows
		counts := schema.Bound{
			Min: schema.IntValue(schema.TypeInt64, 0), Max: schema.IntValue(schema.TypeInt64, int64(rows)),
		}
		bound := func(c int) (schema.Bound, bool) { return counts, isCount(c) }
		return expr.Prune(l.having, a.rt.ExprEnv.Zone, bound, 1) != expr.None
	})
}

// minGroupRows returns the number of rows below which a group is certain not to be emitted.
func (a *aggNode) minGroupRows() uint32 {
	rows := int64(a.havingRows)
	if a.mostFrequent {
		rows = max(rows, min(a.demand.top.bound.Load(), maxMinRows))
	}
	return uint32(rows)
}

// drop removes rows from partition p of the logs. t must hold all groups of the partition that have other rows.
func (r *rareGroups) drop(t *aggTable, logs []*rowLog, p int) {
	minRows, rows, mask := t.agg.minGroupRows(), 0, ^uint32(0)
	for _, l := range logs {
		whole, _ := l.whole.size(p)
		inRuns, _ := l.runArgs.size(p)
		if rows += whole + inRuns; inRuns > 0 {
			mask &^= startsRun
		}
	}
	if minRows < 2 || rows <= t.groups || rows >= maxMinRows {
		return
	}
	if r.skip > 0 {
		r.skip--
		return
	}

	wayRareGroups.Hit()
	wanted := countersPerGroup * (rows/int(minRows) + t.groups)
	partitionShift := logs[0].tables.shift - 32 // the bits of a tag from there on are the same in all rows
	width := min(uint(bits.Len(uint(wanted))), maxCounterBits, partitionShift)
	r.counters = accum.Resize(r.counters, 1<<width)
	clear(r.counters)
	mask &= uint32(len(r.counters) - 1)
	for _, tag := range t.tags() {
		r.counters[tag&mask] = minRows
	}
	for _, l := range logs {
		l.whole.count(p, r.counters, mask)
		l.runArgs.count(p, r.counters, mask)
	}

	kept := 0
	for _, l := range logs {
		kept += l.whole.keep(p, r.counters, mask, minRows) + l.runArgs.keep(p, r.counters, mask, minRows)
		l.runKeys.keep(p, r.counters, mask, minRows)
	}
	if 4*kept > 3*rows {
		r.skip = fruitlessSkip
	}
}

// tags returns, for each group of a partition's table, the upper half of the first word of its logged rows.
func (t *aggTable) tags() []uint32 {
	if keyRange := t.layout.Dense; keyRange != nil {
		return keyRange.OffsetsOf(t.keys)
	}
	return t.agg.keys.Hashes(t.keys)
}

// count adds each row of partition p to the counter of its tag.
func (l *packedRows) count(p int, counters []uint32, mask uint32) {
	width := l.layout.Width
	for _, chunk := range l.parts[p].chunks {
		for at := 0; at < len(chunk); at += width {
			counters[uint32(chunk[at]>>32)&mask]++
		}
	}
}

// keep removes the rows of partition p whose counter is below minRows, and returns how many are left.
func (l *packedRows) keep(p int, counters []uint32, mask, minRows uint32) (kept int) {
	var list [len(pooledChunk{})]int32
	part, width := &l.parts[p], l.layout.Width
	chunks := part.chunks[:0]
	for _, chunk := range part.chunks {
		n := listFrequent(list[:], chunk, width, counters, mask, minRows)
		if kept += n; n == 0 {
			recycle(chunk)
			continue
		}
		copyRows(chunk, chunk, width, list[:n])
		chunks = append(chunks, chunk[:n*width])
	}
	part.chunks = chunks
	return kept
}

// listFrequent does not branch on the counters, which are unpredictable.
func listFrequent(list []int32, rows []uint64, width int, counters []uint32, mask, minRows uint32) (n int) {
	for k, at := int32(0), 0; at < len(rows); k, at = k+1, at+width {
		list[n] = k
		n += int((minRows - 1 - counters[uint32(rows[at]>>32)&mask]) >> 31)
	}
	return n
}
