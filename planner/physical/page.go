package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// minDeepOffset is the number of skipped rows from which copying them costs more than a second scan.
const minDeepOffset = 1 << 14

// pickPage plans a deep page of a filtered scan p, for a sort by position. A scan of only the filter's columns finds
// the positions of the page, and a semi join with those then reads its rows. It returns the sort that is left.
func (b *builder) pickPage(p subplan, n *logical.Sort, s *fragment.Scan) (subplan, *logical.Sort, error) {
	scan := byPosition(n)
	if b.opts.NoTopN || b.opts.NoSecondScan || n.Offset < max(minDeepOffset, n.Count) || s.Output == 1 ||
		!expr.Infallible(s.Filter) { // a warning would count twice
		return p, n, nil
	}

	// With the same predicate and limit, both scans number the same segments alike.
	narrow, first := *scan, *n
	narrow.Columns, narrow.Output = slices.Concat([]uint32{schema.RowPositionID}, scan.Columns), 1
	for _, cond := range []*expr.Expr{&narrow.Filter, &narrow.RowFilter} {
		if *cond != nil {
			*cond = expr.Remap(*cond, func(c int) int { return c + 1 })
		}
	}
	first.Input, first.Keys = &narrow, []logical.SortKey{{Column: 0}}
	positions, err := b.planSort(&first)
	if err != nil {
		return p, n, err
	}

	b.plan.ScansTwice = true
	own := logical.ColumnRefs(scan)[n.Keys[0].Column]
	same, err := expr.NewCall("=", own, expr.Remap(own, func(int) int { return s.Output }))
	rest := *n
	rest.Offset = 0
	return b.hashJoin(fragment.SemiJoin, p, positions, positions.rows, same, s.Output), &rest, err
}

// clipScan makes a scan without a filter return only the rows that a sort by position keeps, or as few more as the
// catalog's row counts allow. It returns the sort with the offset that is left.
func clipScan(n *logical.Sort, s *fragment.Scan) *logical.Sort {
	rest := *n
	for len(s.Segments) > 1 && s.Segments[0].LiveRows() <= rest.Offset {
		rest.Offset -= s.Segments[0].LiveRows()
		s.Segments, s.Ordinal = s.Segments[1:], s.Ordinal[1:]
	}

	position := &expr.Column{Index: n.Keys[0].Column, Name: s.Fields()[n.Keys[0].Column].Name, Typ: schema.TypeInt64}
	var conds []expr.Expr
	clip := func(op string, skipped int64) bool {
		at, ok := positionAfter(s, skipped)
		if ok {
			operands := []expr.Expr{position, &expr.Literal{Value: schema.IntValue(position.Typ, at)}}
			conds = append(conds, &expr.Call{Name: op, Operands: operands, Typ: schema.TypeBoolean})
		}
		return ok
	}
	if n.Count > smallTopN { // a smaller limit soon bounds the scan by itself
		clip("<", rest.Offset+n.Count)
	}
	if rest.Offset > 0 && clip(">=", rest.Offset) {
		rest.Offset = 0
	}
	if conds != nil {
		s.Filter = logical.And(conds...)
	}
	return &rest
}

// positionAfter returns the position of the live row that follows so many. It is unknown among superseded rows.
func positionAfter(s *fragment.Scan, rows int64) (position int64, ok bool) {
	for i := range s.Segments {
		live := s.Segments[i].LiveRows()
		if rows < live {
			return schema.RowPosition(int64(s.Ordinal[i]), rows), live == s.Segments[i].Rows
		}
		rows -= live
	}
	return 0, false
}
