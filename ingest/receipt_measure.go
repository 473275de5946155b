package ingest

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// measure returns the receipt of a load of the live rows in some segments, and the stored bytes of their columns. It
// takes a segment's figures from its statistics where those still apply, and reads the others.
func (ld *load) measure(
	ctx context.Context, t *schema.Table, segments []schema.Segment,
) (*Receipt, map[uint32]int64, error) {
	totals, sizes := sink.NewTotals(t), map[uint32]int64{}
	files := map[string]*segment.StatsFile{}
	segments = schema.WithoutTombstones(segments)
	readAll := true
	for i := range segments {
		seg := &segments[i]
		name := seg.Delivery.String() + seg.StatsFile()
		if _, tried := files[name]; !tried {
			files[name], _ = ld.loader.cfg.Store.Stats(ctx, seg) // the rows stand in for them
		}
		info, sameColumns := statisticsOf(files[name], seg.ID, t)
		for _, c := range info.Columns {
			sizes[c.Column] += c.Bytes * seg.LiveRows() / max(seg.Rows, 1)
		}

		if sameColumns && len(seg.Parts) == 1 {
			readAll = false
			totals.AddStatistics(info)
			seg.Bounds = info.Bounds()
			continue
		}
		bounds, err := ld.loader.measureRows(ctx, t, *seg, totals)
		if err != nil && !loss.Confirmed(err) { // lost rows must not keep others from changing
			return nil, nil, err
		}
		seg.Bounds = bounds
	}

	r := ld.newReceipt(&infer.Target{Table: t}, totals)
	r.addSegments(segments, t)
	for i := 0; i < len(r.Columns) && !readAll; i++ {
		r.Columns[i].Codes = nil
	}
	return r, sizes, nil
}

// statisticsOf finds a segment in a file, which may be nil, and reports whether its columns still have their types.
func statisticsOf(file *segment.StatsFile, id schema.ID, t *schema.Table) (_ *segment.Info, current bool) {
	widened := func(c schema.Column) bool {
		at := t.ColumnByID(c.ID)
		return at >= 0 && t.Columns[at].Type != c.Type
	}
	for i := 0; file != nil && i < len(file.Segments); i++ {
		if file.Segments[i].ID == id {
			return &file.Segments[i].Info, !slices.ContainsFunc(file.Columns, widened)
		}
	}
	return &segment.Info{}, false
}

// measureRows adds a segment's live rows to totals, and returns the bounds of their numbers.
func (l *Loader) measureRows(
	ctx context.Context, t *schema.Table, seg schema.Segment, totals *sink.Totals,
) ([]schema.Bound, error) {
	bounds := emptyBounds(t)
	return bounds, l.scanRows(ctx, t, []schema.Segment{seg}, func(rows storage.Stream) error {
		for rows = totals.Track(rows); ; {
			b, err := rows(ctx)
			if b == nil {
				return err
			}
			widenBounds(bounds, b)
		}
	})
}

func emptyBounds(t *schema.Table) []schema.Bound {
	bounds := make([]schema.Bound, len(t.Columns))
	for i, c := range t.Columns {
		bounds[i] = schema.Bound{Column: c.ID, Min: schema.NullValue(c.Type), Max: schema.NullValue(c.Type)}
	}
	return bounds
}

// widenBounds makes the bounds of the numeric columns hold a batch.
func widenBounds(bounds []schema.Bound, b *batch.Batch) {
	for i := range bounds {
		if bounds[i].Min.Type.IsNumeric() {
			widenBound(&bounds[i], b.Cols[i])
		}
	}
}

func widenBound(b *schema.Bound, column *batch.Vector) {
	for row := range column.Len {
		v := column.Value(row)
		if !v.Null && (b.Min.Null || v.Compare(b.Min) < 0) {
			b.Min = v
		}
		if !v.Null && (b.Max.Null || v.Compare(b.Max) > 0) {
			b.Max = v
		}
	}
}

// keepCodes takes from an earlier receipt the codes that measure could not tell, for the next period's comparison.
func (r *Receipt) keepCodes(was *Receipt) {
	for i := range r.Columns {
		for _, c := range was.Columns {
			if now := &r.Columns[i]; c.Name == now.Name && c.Type == now.Type && now.Codes == nil {
				now.Codes = c.Codes
			}
		}
	}
}

// followSegments takes the counts and the segments from the catalog, if those have changed without the receipt.
func (r *Receipt) followSegments(snap *catalog.Snapshot, d *catalog.Delivery) {
	if !d.Borrows && !d.Moved && d.Patched == 0 {
		return
	}
	r.Accepted, r.Deleted = d.Accepted, d.Deleted
	r.Excluded, r.Segments = d.Excluded, []ReceiptSegment{}
	for _, s := range schema.WithoutTombstones(RowsOf(snap, d.ID)) {
		r.Segments = append(r.Segments, ReceiptSegment{ID: s.ID, Rows: s.LiveRows(), Bytes: s.Bytes, SHA256: s.SHA256})
	}
}

// RowsOf is catalog.Snapshot.RowsOf for a delivery that may be held.
func RowsOf(snap *catalog.Snapshot, id schema.ID) []schema.Segment {
	if _, committed := snap.Delivery(id); committed {
		return snap.RowsOf(id)
	}
	h, held := snap.Held(id)
	if !held {
		return nil
	}
	for i := range h.Segments {
		seg, d := &h.Segments[i], &h.Delivery
		seg.Table, seg.Delivery = d.Table, d.ID
		seg.Parts = []schema.Part{{Delivery: d.ID, Source: d.Source, Period: d.Period, Rows: seg.Rows, Live: true}}
	}
	return h.Segments
}
