package forecast

import (
	"iter"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// segmentList holds a table's segments in catalog order, unpacked once for all full scans, at about 32 bytes each.
type segmentList []struct {
	id          schema.ID
	rows, bytes int64
}

var _ fragment.Source = segmentList{}

func listSegments(snap *catalog.Snapshot, table string) segmentList {
	t, ok := snap.Table(table)
	if !ok {
		return nil
	}
	out := make(segmentList, 0, snap.Totals(t.ID).Segments)
	for seg := range snap.Segments(t.ID) {
		out = append(out, struct {
			id          schema.ID
			rows, bytes int64
		}{seg.ID, seg.Rows, seg.Bytes})
	}
	return out
}

// Count returns the number of segments.
func (l segmentList) Count() int64 { return int64(len(l)) }

// All yields the segments. Each is valid only until the next; the scheduler copies them.
func (l segmentList) All() iter.Seq[*schema.Segment] {
	return func(yield func(*schema.Segment) bool) {
		seg := &schema.Segment{Table: 1}
		for i := range l {
			seg.ID, seg.Rows, seg.Bytes = l[i].id, l[i].rows, l[i].bytes
			if !yield(seg) {
				return
			}
		}
	}
}
