package keys

import (
	"context"
	"maps"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// Statement is an UPDATE or DELETE that has written its rows, but is not committed.
type Statement struct {
	Table    *schema.Table
	Updates  bool  // it is an UPDATE
	SetsKeys bool  // it is an UPDATE that may change a row's key
	Sets     []int // the ordinals of the columns that an UPDATE sets
	Edits    []Edit
}

// Edit is the next version of one delivery, as far as a statement has written it.
type Edit struct {
	Original schema.ID           `json:"original"`
	Into     schema.ID           `json:"into"`  // the version's ID
	Basis    catalog.Basis       `json:"basis"` // the segments of Original that New replaces
	New      catalog.SegmentList `json:"new"`
	Changed  write.Changed       `json:"changed,omitempty"`

	Of *catalog.Delivery `json:"-"` // the catalog's record of Original
}

// CompareStatement refuses a statement that would give two rows one key, and writes its tombstones. Each source is
// compared on a node that holds its rows, so ctx must belong to a job.
func (k *Comparer) CompareStatement(ctx context.Context, s *Statement) ([]Outcome, error) {
	near := map[string]schema.ID{}
	for _, e := range s.Edits {
		near[e.Of.Source] = e.Original
	}

	var all []pieces.Piece[sourceTask]
	for _, source := range slices.Sorted(maps.Keys(near)) {
		task := sourceTask{
			Table: catalog.TableText{Def: s.Table}, Source: source, Cause: supersede.Statement,
			Updates: s.Updates, SetsKeys: s.SetsKeys, Sets: s.Sets,
		}
		for _, e := range s.Edits {
			if e.Of.Source == source || s.SetsKeys && isForeign(e.Of, source) {
				task.Edits = append(task.Edits, e)
			}
		}
		all = append(all, pieces.Piece[sourceTask]{Input: task, Fresh: true, Near: near[source]})
	}
	return k.step.Map(ctx, "comparing keys", all)
}

// addEdits describes a statement as an exchange: the segments that it replaces leave, and its new segments arrive.
// If it brings no new keys or dates and has listed its rows, then only those leave, and nothing need arrive.
func (task *sourceTask) addEdits(req *supersede.Request, live []*catalog.Delivery) error {
	snap := req.Snapshot
	req.Staying = live
	req.Updates, req.KeepsKeys = task.Updates, !task.SetsKeys
	for i := range req.Table.Columns {
		if task.Sets != nil && !slices.Contains(task.Sets, i) {
			req.Ignored = append(req.Ignored, i)
		}
	}
	if task.SetsKeys {
		req.Foreign = rowsOfAll(snap, foreignTo(snap, req.Table.ID, task.Source))
	}

	isTemporal := func(column int) bool { return req.Table.Columns[column].Type.IsTemporal() }
	for _, e := range task.Edits {
		replaced, shared := e.Basis.Split(snap.RowsOf(e.Original))
		isEdited := func(rows supersede.Rows) bool { return rows.Delivery.ID == e.Original }
		if i := slices.IndexFunc(req.Foreign, isEdited); i >= 0 {
			req.Foreign[i].Segments = append(shared, e.New...)
			continue
		}

		i := slices.IndexFunc(live, func(d *catalog.Delivery) bool { return d.ID == e.Original })
		if i < 0 {
			return catalog.ErrSegmentsChanged(e.Original)
		}
		leaving := supersede.Rows{Delivery: live[i], Segments: replaced}
		if !task.SetsKeys && !slices.ContainsFunc(task.Sets, isTemporal) {
			leaving.Only = e.changedRows(replaced)
		}
		if req.Leaving = append(req.Leaving, leaving); leaving.Only == nil {
			req.Arriving = append(req.Arriving, supersede.Rows{Delivery: live[i], Segments: e.New})
		}
	}
	return nil
}

// changedRows returns nil unless they are known for all replaced segments. They are not after a compaction of those
// that the statement has read.
func (e *Edit) changedRows(replaced []schema.Segment) map[schema.ID]*roaring.Bitmap {
	only := map[schema.ID]*roaring.Bitmap{}
	for _, s := range replaced {
		only[s.ID] = roaring.New()
		if rows, known := e.Changed[s.ID]; !known || only[s.ID].UnmarshalBinary(rows) != nil {
			return nil
		}
	}
	return only
}
