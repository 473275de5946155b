package write

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Output lists the files that one piece of a job has written for a delivery, or that several have. It travels between
// nodes, which may run different releases, so its JSON names must not change.
type Output struct {
	ID          schema.ID             `json:"id"`
	Segments    catalog.SegmentList   `json:"segments"`
	Files       []catalog.File        `json:"files"`
	ColumnBytes []catalog.ColumnBytes `json:"column_bytes"`
	Cold        []schema.ID           `json:"cold,omitempty"`
	Excluded    int64                 `json:"excluded,omitempty"`
	Reading     pieces.Reading        `json:"reading,omitzero"`
	Changed     Changed               `json:"changed,omitempty"`
}

// Changed has, by segment, the positions of the rows that a statement has deleted or changed there, so that only their
// keys need be compared. Each is a serialized roaring.Bitmap.
type Changed map[schema.ID][]byte

// OutputOf lists sealed files.
func OutputOf(t *schema.Table, sealed *storage.Sealed) Output {
	var d catalog.Delivery
	DescribeFiles(&d, t, sealed)
	return Output{
		ID: sealed.Delivery, Segments: catalog.ListSegments(t, sealed.Segments), Files: d.Files,
		ColumnBytes: d.ColumnBytes,
	}
}

// Public implements pieces.Confidential.
func (o Output) Public() any {
	o.Reading.Warnings, o.Changed = nil, nil // the latter would only spare a resumed job some reading
	return o
}

// MarkCold records that the segments were written with Spec.Cold.
func (o *Output) MarkCold() { o.Cold = pieces.Batch{Segments: o.Segments}.IDs() }

// Add adds the files of a later piece of the same delivery.
func (o *Output) Add(later Output) {
	o.ID = later.ID
	o.Segments = append(o.Segments, later.Segments...)
	o.Files = append(o.Files, later.Files...)
	o.Cold = append(o.Cold, later.Cold...)
	for id, rows := range later.Changed {
		if o.Changed == nil {
			o.Changed = Changed{}
		}
		o.Changed[id] = rows
	}
	o.Excluded += later.Excluded
	o.ColumnBytes = later.ColumnBytes // the last piece describes the whole
}

// AddVersionTo adds the files to cmd as the next version of a delivery. basis names the segments of the original that
// they replace; the version shares the others. deleted counts the rows that it no longer has.
func (o *Output) AddVersionTo(cmd *catalog.ChangeSegments, original schema.ID, basis catalog.Basis, deleted int64) {
	basis.Cold = o.Cold
	cmd.Bases = append(cmd.Bases, basis)
	cmd.Rows.Rewrites = append(cmd.Rows.Rewrites, catalog.Rewrite{
		Original: original, ID: o.ID, Deleted: deleted,
		ColumnBytes: o.ColumnBytes, Files: o.Files, Segments: o.Segments,
	})
}
