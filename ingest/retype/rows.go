package retype

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// eachChunk calls fn with the rebuilt cells of one delivery.
func (p *Plan) eachChunk(ctx context.Context, fn func(*csvscan.Chunk)) error {
	columns := slices.DeleteFunc([]int{p.column, p.comparator, p.text}, func(i int) bool { return i < 0 })
	var ids []uint32
	for _, i := range columns {
		ids = append(ids, p.old.Columns[i].ID)
	}

	vectors, first := make([]*batch.Vector, len(p.old.Columns)), int64(1)
	return p.rows.Read(ctx, p.old, ids, p.Segments, func(b *batch.Batch) {
		for k, i := range columns {
			vectors[i] = b.Cols[k]
		}
		fn(p.cells(vectors, first, p.zone))
		first += int64(b.Len)
	})
}

// cells rebuilds a batch's cells as one-field records, numbered from first. The chunk is valid until the next call.
func (p *Plan) cells(vectors []*batch.Vector, first int64, zone *time.Location) *csvscan.Chunk {
	ch, values := &p.chunk, vectors[p.column]
	*ch = csvscan.Chunk{Data: ch.Data[:0], Fields: ch.Fields[:0], Records: ch.Records[:0], High: true}
	appendCompanion := func(column, row int) {
		if column >= 0 && !vectors[column].IsNull(row) {
			ch.Data = append(ch.Data, vectors[column].Bytes(row)...)
		}
	}

	p.chunkTexts = 0
	for row := range values.Len {
		start := len(ch.Data)
		if values.IsNull(row) {
			if appendCompanion(p.text, row); len(ch.Data) > start {
				p.chunkTexts++
			}
		} else {
			appendCompanion(p.comparator, row)
			ch.Data = p.appendValue(ch.Data, values.Value(row), zone)
		}

		end := len(ch.Data)
		emptyString := start == end && !values.IsNull(row)
		ch.Fields = append(ch.Fields, csvscan.NewField(start, end, emptyString))
		ch.Records = append(ch.Records, csvscan.Record{
			Line:   first + int64(row),
			Start:  uint32(start),
			End:    uint32(end),
			First:  uint32(row),
			Fields: 1,
		})
	}
	return ch
}

// appendValue formats a value without the padding that would keep it out of a narrower type.
func (p *Plan) appendValue(dst []byte, v schema.Value, zone *time.Location) []byte {
	switch {
	case v.Type.Kind == schema.Date && p.to.Kind == schema.Timestamp:
		return startOfDay(time.Unix(v.I*24*60*60, 0).UTC(), zone).UTC().AppendFormat(dst, time.RFC3339)
	case v.Type.Kind == schema.Timestamp && p.to.Kind == schema.Timestamp:
		return time.UnixMicro(v.I).UTC().AppendFormat(dst, time.RFC3339Nano) // the zone is for cells kept as text
	case v.Type.Kind == schema.Timestamp && p.to.Kind == schema.Date:
		if local := time.UnixMicro(v.I).In(zone); local.Equal(startOfDay(local, zone)) {
			return local.AppendFormat(dst, time.DateOnly)
		}
	}

	dst = v.AppendText(dst)
	switch {
	case v.Type.Kind == schema.Decimal && v.Type.Scale > 0 && p.to.IsNumeric():
		return bytes.TrimSuffix(bytes.TrimRight(dst, "0"), []byte("."))
	case v.Type.Kind == schema.Timestamp && p.to.Kind == schema.Date:
		return bytes.TrimSuffix(dst, []byte(" 00:00:00"))
	}
	return dst
}

// startOfDay returns the first instant in a zone that has the date of day. Some zones skip midnight in spring.
func startOfDay(day time.Time, zone *time.Location) time.Time {
	start := time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone)
	if start.Day() != day.Day() {
		_, start = start.ZoneBounds()
	}
	return start
}

// Rewrite passes an examined delivery's rows to write, with the columns of def, a result of Table.
func (p *Plan) Rewrite(
	ctx context.Context, delivery schema.ID, def *schema.Table, write func(storage.Stream) error,
) error {
	converter := convert.NewConverter(p.conversion, nil, nil)
	outputs := p.outputNames()
	var lines []uint32
	if def.KeepsLines() {
		lines = append(lines, schema.RowLineID)
	}

	return p.rows.Stream(ctx, p.old, p.Segments, func(next storage.Stream) error {
		return write(func(ctx context.Context) (*batch.Batch, error) {
			b, err := next(ctx)
			if b == nil || err != nil {
				return nil, err
			}

			b = b.Compact()
			converted := converter.Convert(p.cells(b.Cols, 1, p.zone), nil).Batch
			if converted.Len != b.Len {
				return nil, fmt.Errorf("BUG: delivery %s converts differently than when it was examined", delivery)
			}

			out := &batch.Batch{Len: b.Len}
			for _, c := range def.Columns {
				if i := p.old.ColumnByID(c.ID); i >= 0 {
					out.Cols = append(out.Cols, b.Cols[i])
				} else {
					out.Cols = append(out.Cols, converted.Cols[slices.Index(outputs, c.Name)])
				}
			}
			out.Cols = append(out.Cols, b.Cols[len(p.old.Columns):]...)
			return out, nil
		})
	}, lines...)
}
