package scan

import "slices"

// wantsAnyOf reports whether Request.Rows has any of some consecutive rows of the segment.
func (s *tableScan) wantsAnyOf(first, rows int64) bool {
	return s.req.Rows == nil || s.req.Rows.IntersectsWithInterval(uint64(first), uint64(first+rows))
}

// selectByPosition narrows a selection among rows [lo, hi) of the page to Request.Rows.
func (r *reader) selectByPosition(lo, hi int, sel []int32) []int32 {
	wanted := r.scan.req.Rows
	if wanted == nil {
		return sel
	}
	first, end := uint32(r.firstRow())+uint32(lo), uint32(r.firstRow())+uint32(hi)
	if wanted.CardinalityInRange(uint64(first), uint64(end)) == uint64(hi-lo) {
		return sel
	}
	if sel != nil {
		return slices.DeleteFunc(sel, func(row int32) bool { return !wanted.Contains(first + uint32(row)) })
	}

	r.placed = slices.Grow(r.placed[:0], hi-lo)
	rows := wanted.Iterator()
	for rows.AdvanceIfNeeded(first); rows.HasNext() && rows.PeekNext() < end; {
		r.placed = append(r.placed, int32(rows.Next()-first))
	}
	return r.placed
}
