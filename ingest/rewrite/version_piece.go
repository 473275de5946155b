package rewrite

import (
	"context"
	"fmt"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// edit is what a version changes: a column's type, or else the rows that a statement matches.
type edit struct {
	Retype *retypeTask `json:"retype,omitempty"`
	Rows   pieceRows   `json:"rows"`            // see AlteredPart.Open
	Sets   []int       `json:"sets,omitempty"`  // see Alteration.Sets
	Lists  bool        `json:"lists,omitempty"` // the result has write.Output.Changed
}

// versionTask patches some segments of a delivery, all of one shelf, for its next version.
type versionTask struct {
	Table    catalog.TableText   `json:"table"`
	Into     schema.ID           `json:"into"` // the version
	Version  versionSpec         `json:"version"`
	Segments catalog.SegmentList `json:"segments"`
	Edit     edit                `json:"edit"`
	// Erased is only part of the piece's key, so that an erasure invalidates the piece's recorded result.
	Erased uint64 `json:"erased,omitempty"`
}

func (rw *Rewriter) versionPiece(ctx context.Context, task versionTask) (out write.Output, _ error) {
	t := task.Table.Def
	old, err := stored.Find(rw.writer.Snapshot(), task.Version.Delivery)
	if err != nil {
		return out, err
	}
	sealed, err := rw.writer.AddFiles(ctx, task.Version.files(t, old, task.Into), func(draft *write.Draft) error {
		if task.Edit.Retype != nil {
			return rw.patchRetyped(ctx, task.Edit.Retype, t, task.Segments, draft)
		}
		return rw.patchMatches(ctx, &task, draft, &out)
	})
	if err != nil {
		return out, write.Classify(ctx, err)
	}

	out.Add(write.OutputOf(t, sealed))
	if task.Version.Cold {
		out.MarkCold()
	}
	return out, nil
}

// patchMatches runs a statement's query, and writes the segments of a task without its rows, or with their new cells.
// It sets the Reading and Changed of out.
func (rw *Rewriter) patchMatches(
	ctx context.Context, task *versionTask, draft *write.Draft, out *write.Output,
) (err error) {
	t := task.Table.Def
	m := rw.newMatches(task)
	defer m.cells.Close()
	out.Reading, err = rw.readPiece(ctx, t, task.Edit.Rows, func(rows storage.Stream) error {
		return m.collect(ctx, draft.WithoutErased(rows))
	})
	if err != nil {
		return err
	}

	patch, err := m.patch()
	if err != nil {
		return err
	}
	if task.Edit.Lists {
		patch.Changed = m.rows
	}
	err = draft.Patch(ctx, patch)
	if n := draft.Totals.Excluded; n > 0 { // an INSERT may leave rows out, but an UPDATE must not
		return errs.New(errs.Conflict, "erased-subject", "%s would have the identifier of an erased person; "+
			"nothing was changed", plural.Count(n, "row")).WithHint("delete those rows, or erase the person again")
	}

	out.Changed = write.Changed{}
	for i := 0; i < len(patch.Changed) && err == nil; i++ {
		m.rows[i].RunOptimize()
		out.Changed[m.segments[i].ID], err = m.rows[i].ToBytes()
	}
	return err
}

// matches collects the rows that a statement matches in some segments. They arrive in any order.
type matches struct {
	segments []schema.Segment
	indexes  map[string]int    // of the segments, by ID
	rows     []*roaring.Bitmap // by segment: those that a DELETE matches, or later those that an UPDATE has changed
	sets     []int
	cells    *extsort.Sorter // the new ones, by position
}

func (rw *Rewriter) newMatches(task *versionTask) *matches {
	m := &matches{segments: task.Segments, indexes: map[string]int{}, sets: task.Edit.Sets}
	for i, seg := range m.segments {
		m.indexes[seg.ID.String()], m.rows = i, append(m.rows, roaring.New())
	}
	var types []schema.Type
	for _, at := range m.sets {
		types = append(types, task.Table.Def.Columns[at].Type)
	}
	m.cells = rw.writer.Sort.NewSorter(append(types, schema.TypeInt64), []int{len(types)})
	return m
}

func (m *matches) collect(ctx context.Context, rows storage.Stream) error {
	var copier extsort.Copier
	for {
		b, err := rows(ctx)
		if b == nil || err != nil {
			return err
		}
		b = b.Compact()
		positions, err := m.locate(b.Cols[len(b.Cols)-2], b.Cols[len(b.Cols)-1])
		if err != nil {
			return err
		}
		if len(m.sets) == 0 {
			continue
		}

		cells := &batch.Batch{Len: b.Len}
		for _, at := range m.sets {
			cells.Cols = append(cells.Cols, b.Cols[at])
		}
		cells = copier.Batch(cells)
		cells.Cols = append(cells.Cols, positions)
		if err := m.cells.Add(cells); err != nil {
			return err
		}
	}
}

// locate returns the positions of some rows as storage.Patch counts them, and notes those of a DELETE.
func (m *matches) locate(segments, positions *batch.Vector) (*batch.Vector, error) {
	out := &batch.Vector{Type: schema.TypeInt64, Len: positions.Len, I: make([]int64, positions.Len)}
	index := 0
	for i := range out.I {
		if i == 0 || segments.Enc != batch.Const {
			var known bool
			if index, known = m.indexes[string(segments.Bytes(i))]; !known {
				return nil, fmt.Errorf("BUG: the statement has matched a row of segment %s", segments.Bytes(i))
			}
		}
		row := uint32(positions.Int64(i)) // the higher bits number the segments of the query
		if len(m.sets) == 0 {
			m.rows[index].Add(row)
		}
		out.I[i] = schema.RowPosition(int64(index), int64(row))
	}
	return out, nil
}

func (m *matches) patch() (*storage.Patch, error) {
	p := &storage.Patch{Columns: m.sets}
	for i, seg := range m.segments {
		if len(m.sets) == 0 {
			p.Copies = append(p.Copies, storage.CopyWithout(seg, m.rows[i]))
		} else {
			p.Copies = append(p.Copies, storage.Copy{Segment: seg, Partition: seg.Partition})
		}
	}
	sorted, err := m.cells.Sort()
	if err == nil {
		p.Cells = sorted.Next
	}
	return p, err
}
