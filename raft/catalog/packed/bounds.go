package packed

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Limits on the statistics that stay in memory per segment. The full statistics are in side files.
const (
	maxBounds     = 8
	maxBoundBytes = 64
)

// PruningBounds returns the bounds worth keeping in memory: those of partition, sort and temporal columns, with long
// text truncated.
func PruningBounds(t *schema.Table, bounds []schema.Bound) []schema.Bound {
	out := make([]schema.Bound, 0, min(len(bounds), maxBounds))
	for _, b := range bounds {
		if len(out) < maxBounds && usedForPruning(t, b) {
			out = append(out, truncateBound(b))
		}
	}
	return out
}

// LacksBound reports whether a segment has no bound on a column for which PruningBounds would keep one now.
func LacksBound(t *schema.Table, seg *schema.Segment, column uint32) bool {
	_, has := seg.Bound(column)
	return !has && len(seg.Bounds) < maxBounds && usedForPruning(t, schema.Bound{Column: column})
}

func usedForPruning(t *schema.Table, b schema.Bound) bool {
	byColumn := func(p schema.Transform) bool { return p.Column == b.Column }
	i := t.ColumnByID(b.Column)
	return i >= 0 && (t.Columns[i].Type.IsTemporal() || slices.Contains(t.SortBy, b.Column) ||
		slices.ContainsFunc(t.PartitionBy, byColumn)) && !t.Identifies(b.Column)
}

// truncateBound shortens long text. 0xff sorts after every UTF-8 byte, so the truncated maximum remains an upper bound.
func truncateBound(b schema.Bound) schema.Bound {
	if len(b.Min.S) > maxBoundBytes {
		b.Min.S, b.Exact = b.Min.S[:maxBoundBytes], false
	}
	if len(b.Max.S) > maxBoundBytes {
		b.Max.S, b.Exact = b.Max.S[:maxBoundBytes]+"\xff", false
	}
	return b
}

// WidenBounds extends merged to cover seg, dropping the columns for which seg has no bound.
func WidenBounds(merged []schema.Bound, seg *schema.Segment) []schema.Bound {
	n := 0
	for _, b := range merged {
		o, ok := seg.Bound(b.Column)
		if ok && o.Min.Type == b.Min.Type && o.Max.Type == b.Max.Type {
			merged[n] = mergeBound(b, o)
			n++
		}
	}
	return merged[:n]
}

func mergeBound(a, b schema.Bound) schema.Bound {
	a.Nulls += b.Nulls
	a.Exact = a.Exact && b.Exact
	if a.Min.Null || !b.Min.Null && b.Min.Compare(a.Min) < 0 {
		a.Min = b.Min
	}
	if a.Max.Null || !b.Max.Null && b.Max.Compare(a.Max) > 0 {
		a.Max = b.Max
	}
	return a
}
