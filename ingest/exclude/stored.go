package exclude

import (
	"context"

	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// FromStored returns the rows of a segment without the listed people, and adds the number of theirs to *removed. The
// batches have the table's columns, _delivery and _source. It drops the last.
func FromStored(list *erasure.List, t *schema.Table, rows storage.Stream, removed *int64) storage.Stream {
	s := New(list, t, "")
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := rows(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		b = b.Compact()
		rest := &batch.Batch{Len: b.Len, Cols: b.Cols[:len(b.Cols)-1], Sel: make([]int32, 0, b.Len)}
		for row := range b.Len {
			if s == nil || !s.isListed(b.Cols, b.Cols[len(b.Cols)-1], row) {
				rest.Sel = append(rest.Sel, int32(row))
			}
		}
		*removed += int64(b.Len - len(rest.Sel))
		return rest, nil
	}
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
