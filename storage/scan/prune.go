package scan

import (
	"context"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// match says which rows of a segment, row group or page satisfy the predicate, as far as statistics can tell.
type match uint8

const (
	matchSome match = iota
	matchNone
	matchAll
)

// matchBounds tests the predicate against column bounds. For a column with min 10, max 20 and no NULLs:
//
//	x > 25   matchNone   the rows are pruned
//	x > 15   matchSome   the rows are decoded and filtered
//	x > 5    matchAll    the rows are emitted without evaluating the predicate
func (s *tableScan) matchBounds(rows int64, bound columnBounds) match {
	return s.matchConjuncts(func(i int) expr.Verdict { return expr.Prune(s.filter[i].expr, s.zone, bound, rows) })
}

// matchConjuncts combines the verdicts on the conjuncts of the predicate.
func (s *tableScan) matchConjuncts(test func(conjunct int) expr.Verdict) match {
	if len(s.filter) == 0 {
		return matchAll
	}
	if s.opt.NoPruning {
		return matchSome
	}

	verdict := matchAll
	for i := range s.filter {
		switch test(i) {
		case expr.None:
			return matchNone
		case expr.Some:
			verdict = matchSome
		}
	}
	return verdict
}

// matchSegment uses only the catalog's bounds, so the file need not be open.
func (s *tableScan) matchSegment(f *segmentFile) match {
	if f.seg.LiveRows() == 0 {
		return matchNone // even with NoPruning: its rows are not visible
	}
	bounds := func(k int) (schema.Bound, bool) {
		if b, ok := f.seg.VirtualBound(s.columns[k].id); ok {
			return b, true
		}
		return s.segmentBound(f.seg, k)
	}
	if s.beyondTopN(f, 0, f.seg.Rows, bounds) ||
		s.keysMiss(f.seg.Rows, s.withPositions(f, 0, f.seg.Rows, bounds)) {
		return matchNone
	}
	return s.matchBounds(f.seg.Rows, bounds)
}

// segmentBound returns the catalog's bounds of requested column k.
func (s *tableScan) segmentBound(seg *schema.Segment, k int) (schema.Bound, bool) {
	b, ok := seg.Bound(s.columns[k].id)
	if !ok {
		return b, false
	}
	return castBound(b, s.columns[k].typ)
}

// pruneRowGroups returns the row groups that statistics and bloom filters cannot rule out.
func (s *tableScan) pruneRowGroups(ctx context.Context, f *segmentFile, counts *counters) ([]*workUnit, error) {
	var units []*workUnit
	first := int64(0)
	for g := range f.RowGroups() {
		rows, verdict := f.RowGroupRows(g), matchAll
		if !f.allMatch {
			verdict = s.matchRowGroup(f, g, rows)
		}
		if verdict != matchNone && !f.groupMissesDeliveries(g) && s.wantsAnyOf(first, rows) {
			units = append(units, &workUnit{file: f, group: g, firstRow: first, allMatch: verdict == matchAll})
		}
		first += rows
	}

	units, err := s.pruneByBlooms(ctx, f, units, counts)
	if err != nil {
		return nil, err
	}

	wayGroupPruned.HitIf(len(units) < f.RowGroups())
	counts.groups.Add(int64(f.RowGroups()))
	counts.groupsPruned.Add(int64(f.RowGroups() - len(units)))
	return s.inReadingOrder(units), nil
}

func (s *tableScan) inReadingOrder(units []*workUnit) []*workUnit {
	ordered := make([]*workUnit, 0, len(units))
	for _, i := range s.readingOrder(len(units), func(i, k int) (schema.Bound, bool) {
		u := units[i]
		return s.groupBound(u.file, u.group, k, u.file.RowGroupRows(u.group))
	}) {
		ordered = append(ordered, units[i])
	}
	return ordered
}

func (s *tableScan) matchRowGroup(f *segmentFile, group int, rows int64) match {
	return s.matchBounds(rows, func(k int) (schema.Bound, bool) { return s.groupBound(f, group, k, rows) })
}

// groupBound returns the bounds of requested column k in a row group.
func (s *tableScan) groupBound(f *segmentFile, group, k int, rows int64) (schema.Bound, bool) {
	return s.bound(f, k, rows, func(column int) (boundStats, bool) {
		st := f.Stats(group, column)
		return boundStats{st.Min, st.Max, st.Nulls, st.Exact, st.NaN}, true
	})
}

// boundStats is what chunk and page statistics have in common.
type boundStats struct {
	min, max   schema.Value
	nulls      int64
	exact, nan bool
}

// bound returns the bounds of requested column k in a row group or page, whose statistics come from stats.
func (s *tableScan) bound(
	f *segmentFile, k int, rows int64, stats func(column int) (boundStats, bool),
) (schema.Bound, bool) {
	c := s.columns[k]
	if b, ok := f.seg.VirtualBound(c.id); ok || c.id >= schema.RowPositionID { // internal columns have no bounds
		return b, ok
	}

	column := f.Column(c.id)
	if column < 0 {
		v := f.absentValue(c)
		b := schema.Bound{Column: c.id, Min: v, Max: v, Exact: true}
		if v.Null {
			b.Nulls = rows
		}
		return b, true
	}

	st, ok := stats(column)
	if !ok || st.nan {
		return schema.Bound{}, false
	}
	b := schema.Bound{Column: c.id, Min: st.min, Max: st.max, Nulls: st.nulls, Exact: st.exact, NoNaN: true}
	return castBound(b, c.typ)
}
