package storage

import (
	"context"
	"fmt"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// Patch describes copies of stored segments in which some rows are left out, or have other cells. It is the one form
// in which UPDATE, DELETE, retypes, erasures and amendments change rows.
type Patch struct {
	Copies []Copy

	// Cells has the new cells of some rows, and may be nil. Each batch has the table's columns with the ordinals in
	// Columns, and then schema.RowPosition of an index into Copies and a row. The positions ascend. The batches have no
	// selection, and are retained.
	Cells   Stream
	Columns []int

	// Changed, unless it is nil, collects for each copy the positions of the rows whose new cells differ from the old.
	Changed []*roaring.Bitmap

	// KeepsDeliveries leaves each row in its own delivery, instead of the draft's.
	KeepsDeliveries bool
}

// Copy is the live rows of a segment, or some of them.
type Copy struct {
	Segment   schema.Segment
	Rows      *roaring.Bitmap // the positions of those that are copied; nil for all
	Partition []schema.Value  // to which they go
}

// CopyWithout returns a copy of a segment, in its own partition, that lacks the rows at some positions.
func CopyWithout(seg schema.Segment, removed *roaring.Bitmap) Copy {
	return Copy{Segment: seg, Rows: roaring.Flip(removed, 0, uint64(seg.Rows)), Partition: seg.Partition}
}

// between returns the positions of the copy from first up to end.
func (c *Copy) between(first, end int64) *roaring.Bitmap {
	rows := roaring.New()
	if rows.AddRange(uint64(first), uint64(end)); c.Rows != nil {
		rows.And(c.Rows)
	}
	return rows
}

// has reports whether all rows from first up to end are known to be copied.
func (c *Copy) has(first, end int64) bool {
	return !c.Segment.HasRetiredRows() && c.between(first, end).GetCardinality() == uint64(end-first)
}

// patchReader reads the rows of a Patch, a range of one segment at a time.
type patchReader struct {
	*Patch
	store  *Store
	table  *schema.Table
	cells  cellQueue
	hasher kernel.Hasher

	// These describe the range that is open.
	scan    scan.Scan
	rows    scan.Reader
	scanned []int        // by column of the result: its place in the scan, or -1 if it is not read
	rest    *batch.Batch // of the scan's latest batch
	missing int64        // the rows still to come, unless the segment has retired ones
	index   int          // of its copy
}

func (d *Draft) newPatchReader(p *Patch) *patchReader {
	// The scan must not look at partitions and bounds, since a file may lack the columns that they are about.
	unpartitioned := *d.table
	unpartitioned.PartitionBy = nil
	return &patchReader{Patch: p, store: d.store, table: &unpartitioned, cells: cellQueue{next: p.Cells}}
}

// open begins to read the rows of a copy from first up to end. The skipped columns will be NULL.
func (r *patchReader) open(ctx context.Context, index int, first, end int64, skips func(id uint32) bool) (err error) {
	r.close()
	c := &r.Copies[index]
	req := &scan.Request{
		Table: r.table, Segments: []schema.Segment{c.Segment}, Ordinal: []int32{int32(index)},
		Rows: c.between(first, end), Uncached: true,
	}
	req.Segments[0].Bounds = nil

	r.scanned = r.scanned[:0]
	read := func(id uint32) {
		r.scanned, req.Columns = append(r.scanned, len(req.Columns)), append(req.Columns, id)
	}
	for _, column := range r.table.Columns {
		if skips(column.ID) {
			r.scanned = append(r.scanned, -1)
		} else {
			read(column.ID)
		}
	}
	if r.KeepsDeliveries {
		read(schema.VirtualDeliveryID)
	}
	if r.table.KeepsLines() && !skips(schema.RowLineID) {
		read(schema.RowLineID)
	}
	req.Columns = append(req.Columns, schema.RowPositionID)
	req.Output = len(req.Columns)

	if r.scan, err = r.store.Scan(ctx, req); err == nil {
		r.rows, r.index, r.missing = r.scan.Reader(), index, int64(req.Rows.GetCardinality())
	}
	return err
}

func (r *patchReader) close() {
	if r.scan != nil {
		_ = r.scan.Close() // it only releases files
		r.scan, r.rest = nil, nil
	}
}

// next returns the next rows of the range with their new cells, as Draft.WriteStreams takes them.
func (r *patchReader) next(ctx context.Context) (*batch.Batch, error) {
	if r.rest == nil || r.rest.Len == 0 {
		b, err := r.rows.Next(ctx)
		if seg := &r.Copies[r.index].Segment; b == nil && err == nil && r.missing != 0 && !seg.HasRetiredRows() {
			err = fmt.Errorf("BUG: %d rows of segment %s were not read", r.missing, seg.ID)
		}
		if b == nil || err != nil {
			return nil, err
		}
		r.rest = b.Compact()
		r.missing -= int64(r.rest.Len)
	}

	// The rows end with a batch of cells, so that a column which is set in all of them keeps its encoding.
	rows := r.rest
	cells, err := r.cells.from(ctx, positionsOf(rows)[0])
	if err != nil {
		return nil, err
	}
	if r.rest = nil; cells != nil {
		n, _ := slices.BinarySearch(positionsOf(rows), positionsOf(cells)[cells.Len-1]+1)
		rows, r.rest = rows.Slice(0, n), rows.Slice(n, rows.Len)
	}

	out := &batch.Batch{Len: rows.Len, Cols: make([]*batch.Vector, len(r.scanned))}
	for i, at := range r.scanned {
		if at >= 0 {
			out.Cols[i] = rows.Cols[at]
		} else {
			out.Cols[i] = batch.NewConst(schema.NullValue(r.table.Columns[i].Type), rows.Len)
		}
	}
	if cells != nil {
		r.apply(cells, out, positionsOf(rows))
	}
	return out, nil
}

// apply gives some rows their new cells, and notes those that differ.
func (r *patchReader) apply(cells, rows *batch.Batch, positions []int64) {
	if r.Changed == nil {
		setCells(rows, positions, r.Columns, cells)
		return
	}
	hash := func() []uint64 {
		hashes := make([]uint64, rows.Len)
		for i, at := range r.Columns {
			r.hasher.Hash(hashes, rows.Cols[at], nil, i > 0)
		}
		return hashes
	}
	before := hash()
	setCells(rows, positions, r.Columns, cells)
	for row, after := range hash() {
		if after != before[row] {
			r.Changed[r.index].Add(uint32(positions[row]))
		}
	}
}

// ReadPatched passes all rows of a patch to consume, for a caller that must sort or partition them anew. Each batch
// is valid until the next.
func (d *Draft) ReadPatched(p *Patch, consume func(Stream) error) error {
	r, opened := d.newPatchReader(p), 0
	defer r.close()
	return consume(func(ctx context.Context) (*batch.Batch, error) {
		for {
			if opened > 0 {
				if b, err := r.next(ctx); b != nil || err != nil || opened == len(p.Copies) {
					return b, err
				}
			} else if len(p.Copies) == 0 {
				return nil, nil
			}
			if err := r.open(ctx, opened, 0, p.Copies[opened].Segment.Rows, skipsNone); err != nil {
				return nil, err
			}
			opened++
		}
	})
}

func skipsNone(uint32) bool { return false }
