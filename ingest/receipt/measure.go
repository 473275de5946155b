package receipt

import (
	"context"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Measure is New for rows that are already stored in segments. It also returns the stored bytes of each column, by
// column ID. It takes a segment's figures from its statistics file where they still apply, and otherwise reads its
// rows.
func (rd Reader) Measure(
	ctx context.Context, d *catalog.Delivery, t *schema.Table, segments []schema.Segment,
) (*Receipt, map[uint32]int64, error) {
	totals := sink.NewTotals(t)
	sizes := map[uint32]int64{}
	files := map[string]*segment.StatsFile{}
	segments = schema.WithoutTombstones(segments)
	readAll := true
	for i := range segments {
		seg := &segments[i]
		name := seg.Delivery.String() + seg.StatsFile()
		if _, tried := files[name]; !tried {
			files[name], _ = rd.Store.Stats(ctx, seg) // without statistics, the rows are read
		}
		info, sameColumns := files[name].Find(seg.ID, t)
		for _, c := range info.Columns {
			sizes[c.Column] += c.Bytes * seg.LiveRows() / max(seg.Rows, 1)
		}

		if sameColumns && len(seg.Parts) == 1 { // a compacted segment's statistics cover other deliveries too
			readAll = false
			totals.AddStatistics(info)
			seg.Bounds = info.Bounds()
			continue
		}
		bounds, err := rd.measureRows(ctx, t, *seg, totals)
		if err != nil && !loss.Confirmed(err) { // lost rows must not keep others from changing
			return nil, nil, err
		}
		seg.Bounds = bounds
	}

	r := New(d, &infer.Target{Table: t}, totals)
	r.AddSegments(segments, t)
	if !readAll { // statistics list no codes, so the sets would be incomplete
		for i := range r.Columns {
			r.Columns[i].Codes = nil
		}
	}
	return r, sizes, nil
}

// measureRows adds a segment's live rows to totals, and returns the bounds of their numbers.
func (rd Reader) measureRows(
	ctx context.Context, t *schema.Table, seg schema.Segment, totals *sink.Totals,
) ([]schema.Bound, error) {
	bounds := EmptyBounds(t)
	var columns []uint32
	for _, c := range t.Columns {
		columns = append(columns, c.ID)
	}
	reader := stored.Rows{Store: rd.Store}
	return bounds, reader.Stream(ctx, t, columns, []schema.Segment{seg}, func(rows storage.Stream) error {
		for rows = totals.Track(rows); ; {
			b, err := rows(ctx)
			if b == nil {
				return err
			}
			WidenBounds(bounds, b)
		}
	})
}

// EmptyBounds returns a bound without values for each column of t.
func EmptyBounds(t *schema.Table) []schema.Bound {
	bounds := make([]schema.Bound, len(t.Columns))
	for i, c := range t.Columns {
		bounds[i] = schema.Bound{Column: c.ID, Min: schema.NullValue(c.Type), Max: schema.NullValue(c.Type)}
	}
	return bounds
}

// WidenBounds extends the bounds of the numeric columns to the values of a batch.
func WidenBounds(bounds []schema.Bound, b *batch.Batch) {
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
