package renumber

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Stored is a segment with the definition under which it is read.
type Stored struct {
	Table   *schema.Table
	Segment schema.Segment
	Counts  bool // queries of the present see its rows
}

// StoredSegments yields the segments that have all numbers of the sources that pass a test: the live ones, and then
// those of the history.
func (f *Finder) StoredSegments(concerned func(source string) bool) iter.Seq[Stored] {
	return func(yield func(Stored) bool) {
		seen := map[[2]schema.ID]bool{}
		for live := range f.Snap.Segments(f.Table.ID) {
			seg := *live
			seg.Parts = slices.Clone(seg.Parts)
			for i, p := range seg.Parts {
				seg.Parts[i].Live = p.Live && concerned(p.Source)
				if seg.Parts[i].Live {
					seen[[2]schema.ID{seg.ID, p.StoredID()}] = true
				}
			}
			if seg.LiveRows() > 0 && !yield(Stored{f.Table, seg, !seg.IsShelved()}) {
				return
			}
		}

		for d := range f.Snap.DeliveriesWhere(f.Table.ID, concerned) {
			if d.Purged {
				continue
			}
			if next, _ := f.Snap.Delivery(d.Superseded); f.wasUpdated(d) {
				if rec := f.recordOf(next); rec != nil && rec.isEmpty() { // the next version has the same numbers
					continue
				}
			}
			for _, seg := range f.Snap.RowsOf(d.ID) {
				id := identityOf(seg)
				if !seen[id] && !yield(Stored{f.definitionOf(d), seg, false}) {
					return
				}
				seen[id] = true
			}
		}
	}
}

// EachPatientIn visits the patients of a segment, some of them several times, until visit returns false. It skips a
// segment that is lost for good.
func (f *Finder) EachPatientIn(ctx context.Context, s Stored, visit func(Patient) bool) error {
	columns := PatientColumns(s.Table)
	ids := slices.Compact(slices.Sorted(slices.Values(columns)))
	var previous Patient
	wantsMore := true
	err := f.readAs(ctx, s.Table, ids, s.Segment, func(b *batch.Batch) {
		who := vectorsOf(b, ids, columns)
		// Rows are sorted by test, so a patient recurs throughout a batch. Its code tells that at once.
		var isVisited []bool
		hasOneSource := who[2].Enc == batch.Const && who[3].Enc == batch.Const
		if hasOneSource && who[0].Enc == batch.Dict && who[0].Dict.Values.Len <= b.Len {
			isVisited = make([]bool, who[0].Dict.Values.Len)
		}

		for i := 0; i < b.Len && wantsMore; i++ {
			if isVisited != nil && !who[0].IsNull(i) {
				if isVisited[who[0].Codes[i]] {
					continue
				}
				isVisited[who[0].Codes[i]] = true
			}
			if p := patientAfter(previous, who, i); p != previous {
				previous = p
				wantsMore = visit(p)
			}
		}
	})
	if err != nil && !loss.Confirmed(err) {
		return fmt.Errorf("read the patients of segment %s: %w", s.Segment.ID, err)
	}
	return nil
}
