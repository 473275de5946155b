package renumber

import (
	"context"
	"slices"

	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/schema"
)

// readAs reads a segment under a definition that may be older than the segment. An UPDATE or a compaction copies the
// earlier versions of a result in today's types, and their cells must still hash as they did. A scan refuses to narrow
// a column, so the remaining rows are then read as text and cast back. A value that the old type cannot hold is NULL.
func (f *Finder) readAs(
	ctx context.Context, t *schema.Table, ids []uint32, seg schema.Segment, consume func(*batch.Batch),
) error {
	done := 0
	err := f.Read(ctx, t, ids, []schema.Segment{seg}, func(b *batch.Batch) {
		done += b.Len
		consume(b)
	})
	if !errcode.Is(err, errcode.BadWidening) {
		return err
	}

	asText := *t
	asText.Columns = slices.Clone(t.Columns)
	for i, c := range t.Columns {
		if at := f.Table.ColumnByID(c.ID); at < 0 || f.Table.Columns[at].Type != c.Type {
			asText.Columns[i].Type = schema.TypeVarchar
		}
	}
	return f.Read(ctx, &asText, ids, []schema.Segment{seg}, func(b *batch.Batch) {
		skipped := min(done, b.Len)
		done, b = done-skipped, b.Slice(skipped, b.Len)
		for i, id := range ids {
			if at := t.ColumnByID(id); at >= 0 && b.Cols[i].Type != t.Columns[at].Type {
				b.Cols[i] = castTexts(b.Cols[i], t.Columns[at].Type)
			}
		}
		consume(b)
	})
}

func castTexts(texts *batch.Vector, to schema.Type) *batch.Vector {
	out := batch.NewBuilder(to, texts.Len)
	for row := range texts.Len {
		if texts.IsNull(row) {
			out.Null()
		} else if v, ok := tables.ParseCell(string(texts.Bytes(row)), to); ok {
			out.Value(v)
		} else {
			out.Null()
		}
	}
	return out.Finish()
}
