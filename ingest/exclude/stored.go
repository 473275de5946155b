package exclude

import (
	"context"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// Listed returns the positions of the rows of a segment that belong to the people on a list, which may be nil.
func Listed(
	ctx context.Context, store stored.Scanner, list *erasure.List, t *schema.Table, seg schema.Segment,
) (*roaring.Bitmap, error) {
	s, listed := New(list, t, ""), roaring.New()
	if s == nil {
		return listed, nil
	}
	add := func(b *batch.Batch, columns []*batch.Vector) {
		for row := range b.Len {
			if s.isListed(columns, b.Cols[1], row) {
				listed.Add(uint32(b.Cols[0].Int64(row)))
			}
		}
	}
	return listed, s.readIdentifiers(ctx, store, seg, schema.RowPositionID, add)
}

// readIdentifiers reads the columns of a segment that say whom its rows are about. Each batch begins with a virtual
// column, _source and the subject. consume also gets them by their ordinals in the table.
func (s *Screen) readIdentifiers(
	ctx context.Context, store stored.Scanner, seg schema.Segment, virtual uint32,
	consume func(b *batch.Batch, columns []*batch.Vector),
) error {
	t, ids := s.table, []uint32{virtual, schema.VirtualSourceID}
	for _, i := range s.columns {
		ids = append(ids, t.Columns[i].ID)
	}
	for _, id := range append(s.carriedColumns(), t.Subject.SourceColumn) {
		if id != 0 && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}

	columns := make([]*batch.Vector, len(t.Columns))
	return stored.Rows{Store: store}.Read(ctx, t, ids, []schema.Segment{seg}, func(b *batch.Batch) {
		for i, id := range ids {
			if at := t.ColumnByID(id); at >= 0 {
				columns[at] = b.Cols[i]
			}
		}
		consume(b, columns)
	})
}

// RulesOut reports whether a segment's filter of subjects shows that Hits.Search would find nothing.
func RulesOut(
	ctx context.Context, store scan.SegmentOpener, probes []uint64, t *schema.Table, seg *schema.Segment,
) bool {
	if len(probes) == 0 || !onlySubjectMatters(t) {
		return false
	}
	file, release, err := store.OpenSegment(ctx, seg)
	if err != nil {
		return false // the search heals it, or tells
	}
	defer release()
	if !file.FiltersSubjects(t.Subject.Column) {
		return false
	}

	for group := range file.RowGroups() {
		if file.Stats(group, file.Column(t.Subject.Column)).Nulls > 0 { // they are counted, and may have a companion
			return false
		}
	}
	may, err := file.MayHoldSubjects(ctx, probes)
	return err == nil && !may
}
