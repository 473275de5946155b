package join

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// rangeIndex finds the few rows of a large group that can satisfy the inequalities of a join condition. It views a
// build row as an interval, which must start by one value of the probe row and end no sooner than another:
//
//	day BETWEEN b.admitted AND b.discharged     start admitted, end discharged
//	b.time BETWEEN time AND time + 30           start and end are both b.time
//	diagnosis LIKE b.pattern                    the first and last text with the pattern's prefix
//
// The rows of each group are sorted by start, so the candidates end where the starts exceed the one value. They begin
// where the latest end so far reaches the other. The condition still tests every candidate.
type rangeIndex struct {
	inequalities
	reserved      int64
	starts, reach []uint64 // ranks, by row of the arranged table
	ends          endTree  // nil if no interval ends before an earlier one
}

// From these sizes of a build row's group, on average, searching beats testing all pairs. A table of bands, such as
// reference ranges by age, is sorted in no time and leaves one candidate.
const (
	minRangeRows = 24
	minBandRows  = 3
	maxBands     = 1 << 15 // rows of such a table
)

// rankOf maps a value of a flat vector, which is not NULL, to a rank.
type rankOf func(v *batch.Vector, row int) uint64

// ofPattern returns the rank of the first or, with all bits of fill set, the last text that a pattern could match.
func ofPattern(fill uint64) rankOf {
	return func(v *batch.Vector, row int) uint64 {
		prefix := v.Bytes(row)
		if i := bytes.IndexAny(prefix, `%_\`); i >= 0 {
			prefix = prefix[:i]
		}
		return sortkey.Text(prefix) | fill>>(8*len(prefix))
	}
}

func readsOnly(e expr.Expr, from, to int) bool {
	columns := expr.Columns(e)
	return len(columns) > 0 && slices.Min(columns) >= from && slices.Max(columns) < to
}

// indexRanges gives a table a rangeIndex if that pays, there is memory, and the operands can be computed for all rows.
// It sorts each group within order, as returned by listGroups.
func (j *hashJoin) indexRanges(t *hashTable, order []int32) error {
	if j.node.Cond == nil || j.rt.Env.Debug.NoRangeIndex {
		return nil
	}
	x := &rangeIndex{inequalities: findInequalities(j.node.Cond, len(j.probe.Fields), j.rt.ExprEnv.Zone)}
	first, last := cmp.Or(x.start.build, x.end.build), cmp.Or(x.end.build, x.start.build)
	const bytesWhileSorting = 32
	bytesPerRow, intervals := int64(16), x.start.op == "like" || first != nil && !expr.Equal(first, last)
	if intervals {
		bytesPerRow += 10 // for the endTree
	}
	least := int64(minRangeRows)
	if t.rows <= maxBands && x.start.build != nil && x.end.build != nil {
		least = minBandRows
	}
	need := int64(t.rows) * (bytesPerRow + bytesWhileSorting)
	if first == nil || !t.hasGroupsOf(least) || !j.rt.ReserveHeadroom(j.stats, need) {
		return nil
	}
	defer j.rt.Release(j.stats, int64(t.rows)*bytesWhileSorting)

	var ofStart, ofEnd rankOf
	if x.start.op == "like" {
		ofStart, ofEnd = ofPattern(0), ofPattern(math.MaxUint64)
	}
	starts := j.rankRows(t, first, ofStart, nullRank(!x.start.buildOpen))
	ends := j.rankRows(t, last, ofEnd, nullRank(x.end.buildOpen))
	if starts == nil || ends == nil {
		j.rt.Release(j.stats, int64(t.rows)*bytesPerRow)
		return nil
	}

	wayJoinRanges.Hit()
	x.reserved = int64(t.rows) * bytesPerRow
	rows, workers := int(t.groupStart[t.groups]), max(j.rt.Env.Parallelism, 1)
	x.starts, x.reach, t.ranges = make([]uint64, rows), make([]uint64, rows), x
	err := j.rt.Parallel(workers, func(w int) error {
		from, _ := slices.BinarySearch(t.groupStart, int32(rows*w/workers))
		to, _ := slices.BinarySearch(t.groupStart, int32(rows*(w+1)/workers))
		x.sortGroups(order, t.groupStart[from:to+1], starts, ends)
		return nil
	})
	if err == nil && intervals {
		arranged := starts[:rows] // no longer needed
		for i, row := range order[:rows] {
			arranged[i] = ends[row]
		}
		if !slices.Equal(arranged, x.reach) {
			wayJoinEnds.Hit()
			x.ends = newEndTree(arranged)
		}
	}
	return err
}

func (t *hashTable) hasGroupsOf(rows int64) bool {
	pairs := int64(0)
	for g := 1; g < len(t.groupStart); g++ {
		n := int64(t.groupStart[g] - t.groupStart[g-1])
		pairs += n * n
	}
	return pairs >= rows*int64(t.rows)
}

// rankRows returns the ranks of an expression in all rows of a table, or nil if it fails in one.
func (j *hashJoin) rankRows(t *hashTable, e expr.Expr, of rankOf, null uint64) []uint64 {
	r, ranks := j.newRanker(e), make([]uint64, t.rows)
	for lo, b := range t.batches(expr.Columns(e)) {
		if !r.rank(ranks[lo:], b, of, null) {
			return nil
		}
	}
	return ranks
}

// sortGroups sorts the groups between consecutive offsets. starts and ends are by build row.
func (x *rangeIndex) sortGroups(rows, offsets []int32, starts, ends []uint64) {
	type entry struct {
		start uint64
		row   int32
	}
	var entries []entry
	for g := 1; g < len(offsets); g++ {
		entries = slices.Grow(entries[:0], int(offsets[g]-offsets[g-1]))
		for _, row := range rows[offsets[g-1]:offsets[g]] {
			entries = append(entries, entry{starts[row], row})
		}
		slices.SortFunc(entries, func(a, b entry) int { return cmp.Compare(a.start, b.start) })

		reach := uint64(0)
		for i, e := range entries {
			at := int(offsets[g-1]) + i
			reach = max(reach, ends[e.row])
			rows[at], x.starts[at], x.reach[at] = e.row, e.start, reach
		}
	}
}

// countedRows is the size of a group up to which counting, which has no branches to mispredict, beats searching.
const countedRows = 16

// narrow returns the part of a group that can start by one rank and end no sooner than another.
func (x *rangeIndex) narrow(s rowSpan, startBy, endFrom uint64) rowSpan {
	starts, reaches, before, upTo := x.starts[s.from:s.to], x.reach[s.from:s.to], 0, 0
	if len(starts) <= countedRows {
		for i, reach := range reaches {
			before, upTo = before+int(bit(reach < endFrom)), upTo+int(bit(starts[i] <= startBy))
		}
	} else {
		before, _ = slices.BinarySearch(reaches, endFrom)
		if upTo = len(starts); startBy < math.MaxUint64 {
			upTo, _ = slices.BinarySearch(starts, startBy+1)
		}
	}
	return rowSpan{s.from + int32(before), s.from + int32(max(before, upTo))}
}

// ranker computes the ranks of an expression. It raises no warnings, since the join's condition computes it again.
type ranker struct{ program *expr.Program }

func (j *hashJoin) newRanker(e expr.Expr) ranker {
	if e == nil {
		return ranker{}
	}
	env := j.rt.ExprEnv
	env.Warnings = nil
	p, _ := expr.Compile(e, &env) // the condition has been compiled
	return ranker{p}
}

// eval returns nil if there is no expression or it fails.
func (r ranker) eval(b *batch.Batch) *batch.Vector {
	if r.program == nil {
		return nil
	}
	v, err := r.program.Eval(b)
	if err != nil {
		return nil
	}
	return v
}

// rank writes the ranks of the selected rows to dst, by row. of is nil for those of the values themselves. It returns
// false where eval returns nil.
func (r ranker) rank(dst []uint64, b *batch.Batch, of rankOf, null uint64) bool {
	v := r.eval(b)
	if v == nil {
		return false
	}

	v, rows := v.Flatten(), b.Sel
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}
	if of == nil && v.Valid == nil && v.Type.Class() == schema.ClassInt64 {
		flip := sortkey.Int64(0, v.Type.Kind == schema.Uint64)
		for _, row := range rows {
			dst[row] = uint64(v.I[row]) ^ flip
		}
		return true
	}

	if of == nil {
		of = sortkey.Rank
	}
	for _, row := range rows {
		if dst[row] = null; !v.IsNull(int(row)) {
			dst[row] = of(v, int(row))
		}
	}
	return true
}

// rangeProbe holds what a prober searches a rangeIndex for.
type rangeProbe struct {
	start, end       ranker
	startBy, endFrom []uint64 // by probe row
}

// load computes the ranks for a batch. Without one, all rows of a group are candidates.
func (p *rangeProbe) load(b *batch.Batch, x *rangeIndex) {
	p.startBy, p.endFrom = accum.Resize(p.startBy, b.Len), accum.Resize(p.endFrom, b.Len)
	if p.start.rank(p.startBy, b, nil, nullRank(x.start.probeOpen)) {
		shiftRanks(p.startBy, x.start.shift)
	} else {
		kernel.Fill(p.startBy, math.MaxUint64)
	}
	if p.end.rank(p.endFrom, b, nil, nullRank(!x.end.probeOpen)) {
		shiftRanks(p.endFrom, x.end.shift)
	} else {
		clear(p.endFrom)
	}
}
