package scan

import (
	"cmp"
	"math"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// TopN tells a scan that its consumer needs only the first rows in some order. The scan begins where statistics expect
// those rows, and drops what sorts after the consumer's latest bound; the consumer still has to sort.
//
// For ORDER BY x LIMIT 3, a consumer that has seen 4, 7 and 9 sets the bound to 9. Segments, row groups and pages whose
// minimum exceeds 9 are then pruned, and other rows above 9 are dropped before further columns are decoded.
type TopN struct {
	Keys []expr.OrderKey // over Request.Columns; at least one

	bound atomic.Pointer[expr.Expr]
}

// SetBound tells a running scan that it need only return rows that sort before the given values of the keys or, with
// orEqual, not after them. There may be fewer or more values than keys. It is safe for concurrent use.
func (t *TopN) SetBound(values []schema.Value, orEqual bool) {
	n := min(len(values), len(t.Keys))
	cond := expr.SortsBefore(t.Keys[:n], values[:n], orEqual || n < len(values))
	t.bound.Store(&cond)
}

// columnBounds returns the bounds of a requested column in some segment, row group or page.
type columnBounds func(ordinal int) (schema.Bound, bool)

// beyondTopN reports whether statistics show that some consecutive rows of a segment all sort after the bound. A LIMIT
// without ORDER BY sorts by the rows' positions.
func (s *tableScan) beyondTopN(f *segmentFile, first, rows int64, bounds columnBounds) bool {
	if s.top == nil || s.opt.NoPruning {
		return false
	}
	cond := s.top.bound.Load()
	return cond != nil && expr.None == expr.Prune(*cond, s.zone, s.withPositions(f, first, rows, bounds), rows)
}

// withPositions adds the bounds of schema.RowPositionID to those of some consecutive rows of a segment.
func (s *tableScan) withPositions(f *segmentFile, first, rows int64, bounds columnBounds) columnBounds {
	return func(k int) (schema.Bound, bool) {
		if s.columns[k].id != schema.RowPositionID {
			return bounds(k)
		}
		at := func(row int64) schema.Value { return schema.IntValue(schema.TypeInt64, f.position(row)) }
		return schema.Bound{Min: at(first), Max: at(first + rows - 1)}, true
	}
}

// groupBeyondTopN applies to a row group as it leaves the queue; the bound may have tightened since it entered.
func (s *tableScan) groupBeyondTopN(u *workUnit) bool {
	if s.top == nil {
		return false
	}
	rows, bounds := s.unitBounds(u)
	return s.beyondTopN(u.file, u.firstRow, rows, bounds)
}

// readingOrder returns the order in which to read n stretches of rows. With a TopN or Request.Order, those that promise
// the first rows lead; otherwise the latest rows of a table in time order would come last, and each page would beat
// all before it.
//
// The first key that tells the stretches apart decides. For ORDER BY ward, time DESC that is usually the time, since
// every stretch has rows of the first ward.
func (s *tableScan) readingOrder(n int, bounds func(stretch, ordinal int) (schema.Bound, bool)) []int {
	order := make([]int, n)
	for i := range order {
		order[i] = i
	}
	if s.opt.NoPruning || n < 2 {
		return order
	}

	for _, key := range s.order {
		best, leads := bestPrefixes(n, key.Desc, func(i int) (schema.Bound, bool) {
			return s.likelyBound(key.Expr, func(k int) (schema.Bound, bool) { return bounds(i, k) })
		})
		if leads {
			slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(best[a], best[b]) })
			break
		}
	}
	return order
}

// likelyBound returns the bounds of a key or, failing that, of its only column: most functions rise with theirs.
func (s *tableScan) likelyBound(key expr.Expr, bounds columnBounds) (schema.Bound, bool) {
	if _, plain := key.(*expr.Column); !plain {
		if key.Type().Kind == schema.Boolean {
			return schema.Bound{}, false
		}
		if b, ok := expr.BoundOf(key, s.zone, bounds, math.MaxInt64); ok {
			return b, true
		}
	}
	if columns := expr.Columns(key); len(columns) == 1 {
		return bounds(columns[0])
	}
	return schema.Bound{}, false
}

// bestPrefixes returns the sort key prefix of each stretch's first value, or 0 if that is unknown. It reports whether
// they differ by more than chance, taken to be an eighth of the range of all values.
func bestPrefixes(n int, desc bool, bounds func(stretch int) (schema.Bound, bool)) (best []uint64, differ bool) {
	best = make([]uint64, n)
	lowest, highest, worst := uint64(math.MaxUint64), uint64(0), uint64(0)
	for i := range best {
		b, ok := bounds(i)
		if !ok || b.Min.Null || b.Max.Null {
			continue
		}
		lo, hi := sortkey.Prefix(batch.NewConst(b.Min, 1), 0, desc), sortkey.Prefix(batch.NewConst(b.Max, 1), 0, desc)
		best[i] = min(lo, hi)
		lowest, highest, worst = min(lowest, best[i]), max(highest, best[i]), max(worst, lo, hi)
	}
	return best, highest > lowest && highest-lowest > (worst-lowest)/8
}

// topFilter is a reader's compiled copy of the bound of a TopN.
type topFilter struct {
	bound *expr.Expr
	// early runs before the scan's predicate, which it spares nearly all rows. It only compares the first key, and only
	// if that is a column: computing a key for rows that the predicate would drop can cost more than it saves.
	early, late []hintStep

	windows, due int // read so far, and when to look for a new bound
}

// refreshTopN compiles the bound if it has changed, but ever more seldom: a new program must test the dictionaries
// again, and the share of rows within the bound only halves as the rows read double.
func (r *reader) refreshTopN() {
	t := &r.top
	if t.windows++; r.scan.top == nil || t.windows < t.due || r.scan.top.bound.Load() == t.bound {
		return
	}

	wayTopRows.Hit()
	*t = topFilter{bound: r.scan.top.bound.Load(), windows: t.windows, due: t.windows + t.windows/3}
	for i, e := range expr.Conjuncts(*t.bound) {
		if i == 0 && comparesColumns(e) {
			t.early = r.appendHint(t.early, e)
		} else {
			t.late = r.appendHint(t.late, e)
		}
	}
}

// comparesColumns reports whether a condition only tests columns, without computing anything from them.
func comparesColumns(cond expr.Expr) bool {
	if l, ok := cond.(*expr.Logic); ok {
		return !slices.ContainsFunc(l.Operands, func(e expr.Expr) bool { return !comparesColumns(e) })
	}
	return expr.Depth(cond) <= 2
}

// leadsTopN reports whether the first key of a TopN reads a column.
func (s *tableScan) leadsTopN(column int) bool {
	return s.top != nil && slices.Contains(expr.Columns(s.top.Keys[0].Expr), column)
}

// ordersTopN reports whether any key of a TopN reads a column.
func (s *tableScan) ordersTopN(column int) bool {
	return s.top != nil && slices.ContainsFunc(s.top.Keys, func(k expr.OrderKey) bool {
		return slices.Contains(expr.Columns(k.Expr), column)
	})
}

// keysFit reports whether keys read only the first n columns.
func keysFit(keys []expr.OrderKey, n int) bool {
	return !slices.ContainsFunc(keys, func(k expr.OrderKey) bool {
		return slices.ContainsFunc(expr.Columns(k.Expr), func(c int) bool { return c < 0 || c >= n })
	})
}
