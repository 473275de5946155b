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

// inputs returns the ordinals of the column and of the companions that it has.
func (p *Plan) inputs() []int {
	return slices.DeleteFunc([]int{p.column, p.comparator, p.text}, func(i int) bool { return i < 0 })
}

func (p *Plan) inputIDs() (ids []uint32) {
	for _, i := range p.inputs() {
		ids = append(ids, p.old.Columns[i].ID)
	}
	return ids
}

// eachChunk calls fn with the rebuilt cells of one delivery.
func (p *Plan) eachChunk(ctx context.Context, fn func(*csvscan.Chunk)) error {
	first := int64(1)
	return p.rows.Read(ctx, p.old, p.inputIDs(), p.Segments, func(b *batch.Batch) {
		fn(p.cells(b, first))
		first += int64(b.Len)
	})
}

// cells rebuilds the cells of a batch that begins with the inputs as one-field records, numbered from first. The chunk
// is valid until the next call.
func (p *Plan) cells(b *batch.Batch, first int64) *csvscan.Chunk {
	vectors := make([]*batch.Vector, len(p.old.Columns))
	for k, i := range p.inputs() {
		vectors[i] = b.Cols[k]
	}
	ch, values := &p.chunk, vectors[p.column]
	*ch = csvscan.Chunk{Data: ch.Data[:0], Fields: ch.Fields[:0], Records: ch.Records[:0], High: true}
	appendCompanion := func(column, row int) {
		if column >= 0 && !vectors[column].IsNull(row) {
			ch.Data = append(ch.Data, vectors[column].Bytes(row)...)
		}
	}

	// A value without a sign is printed once, and its other rows point to the same text.
	var printed [][2]int // by code
	if values.Enc == batch.Const && !values.AllNull() {
		values = values.ConstAsDict()
	}
	if values.Enc == batch.Dict && values.Dict.Values.Len <= 4*values.Len {
		printed = make([][2]int, values.Dict.Values.Len)
	}

	p.chunkTexts = 0
	for row := range values.Len {
		start := len(ch.Data)
		var end int
		switch hasSign := p.comparator >= 0 && !vectors[p.comparator].IsNull(row); {
		case values.IsNull(row):
			appendCompanion(p.text, row)
			if end = len(ch.Data); end > start {
				p.chunkTexts++
			}
		case printed != nil && !hasSign && printed[values.Codes[row]][1] > 0:
			start, end = printed[values.Codes[row]][0], printed[values.Codes[row]][1]
		default:
			appendCompanion(p.comparator, row)
			ch.Data = p.appendValue(ch.Data, values.Value(row), p.zone)
			if end = len(ch.Data); printed != nil && !hasSign {
				printed[values.Codes[row]] = [2]int{start, end}
			}
		}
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

// Patch passes a patch to write that gives the rows of an examined delivery the columns of def, a result of Table.
func (p *Plan) Patch(
	ctx context.Context, delivery schema.ID, def *schema.Table, write func(context.Context, *storage.Patch) error,
) error {
	patch := &storage.Patch{}
	for _, seg := range p.Segments {
		patch.Copies = append(patch.Copies, storage.Copy{Segment: seg, Partition: seg.Partition})
	}
	var outputs []int // of the converter, for each new column
	for i, c := range def.Columns {
		if p.old.ColumnByID(c.ID) < 0 {
			patch.Columns, outputs = append(patch.Columns, i), append(outputs, slices.Index(p.outputNames(), c.Name))
		}
	}

	converter := convert.NewConverter(p.conversion, nil, nil)
	columns := append(p.inputIDs(), schema.RowPositionID)
	return p.rows.Stream(ctx, p.old, columns, p.Segments, func(next storage.Stream) error {
		patch.Cells = func(ctx context.Context) (*batch.Batch, error) {
			b, err := next(ctx)
			if b == nil || err != nil {
				return nil, err
			}
			b = b.Compact()
			converted := converter.Convert(p.cells(b, 1), nil).Batch
			if converted.Len != b.Len {
				return nil, fmt.Errorf("BUG: delivery %s converts differently than when it was examined", delivery)
			}

			cells := &batch.Batch{Len: b.Len}
			for _, at := range outputs {
				cells.Cols = append(cells.Cols, converted.Cols[at])
			}
			positions := slices.Clone(b.Cols[len(b.Cols)-1].Flatten().I[:b.Len])
			cells.Cols = append(cells.Cols, &batch.Vector{Type: schema.TypeInt64, Len: b.Len, I: positions})
			return cells, nil
		}
		return write(ctx, patch)
	})
}
