package storage

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

const (
	// maxCellBytes bounds the new cells beside copied chunks. A row group with more is encoded anew, so that the writer
	// can divide it.
	maxCellBytes = segment.DefaultRowGroupBytes / 2
	// chunksAtOnce is how many chunks are read together. Those of a cold segment each wait for the store.
	chunksAtOnce = 16
)

// Patch writes and verifies the copies of a patch, with their rows in the same order. It copies as bytes every chunk
// that has not changed, and encodes only the others; see segment.Writer.CopyChunks. No other call may write to the same
// partitions.
//
// Each copy becomes a segment of its own. Only parts of segments that go to a shelf are joined, since no query needs
// those in order.
func (d *Draft) Patch(ctx context.Context, p *Patch) error {
	if err := d.checkState(drafting); err != nil {
		return err
	}
	w := &patcher{Draft: d, reader: d.newPatchReader(p)}
	defer w.reader.close()
	return d.recordErr(w.writeAll(ctx))
}

// patcher is one call of Draft.Patch.
type patcher struct {
	*Draft
	reader *patchReader
	into   *draftPartition
	added  []*draftPartition

	// These describe the copy that is being written.
	index       int
	copy        *Copy
	file        *segment.File
	release     func()
	isWhole     bool     // it has all rows of its original
	keepsFilter bool     // and their subjects
	sortedBy    []uint32 // the order that its segment can declare
}

func (w *patcher) writeAll(ctx context.Context) error {
	for i := range w.reader.Copies {
		if err := w.writeCopy(ctx, i); err != nil {
			return fmt.Errorf("patch segment %s: %w", w.copy.Segment.ID, err)
		}
	}
	err := w.endSegment()
	for i := 0; i < len(w.added) && err == nil; i++ {
		err = w.finishStats(w.added[i])
	}
	return err
}

func (w *patcher) endSegment() error {
	if w.into == nil {
		return nil
	}
	return w.closeSegment(w.into)
}

// enter makes the partition of the copy the current one.
func (w *patcher) enter(joins bool) (err error) {
	p := w.byKey[schema.PartitionKey(w.copy.Partition)]
	if p != w.into || !joins {
		err = w.endSegment()
	}
	if err == nil && !slices.Contains(w.added, p) {
		p, err = w.addPartition(w.copy.Partition)
		w.added = append(w.added, p)
	}
	w.into = p
	return err
}

func (w *patcher) writeCopy(ctx context.Context, index int) (err error) {
	w.index, w.copy = index, &w.reader.Copies[index]
	seg := &w.copy.Segment
	if w.copy.between(0, seg.Rows).IsEmpty() {
		return nil
	}
	w.isWhole = w.copy.has(0, seg.Rows)
	joins := !w.isWhole && schema.ShelfOf(w.copy.Partition) != schema.Current
	if err := w.enter(joins); err != nil {
		return err
	}

	if w.file, w.release, err = w.store.OpenSegment(ctx, seg); err != nil {
		return err
	}
	defer func() { w.release() }() // healing replaces it
	if err := w.inherit(ctx, joins); err != nil {
		return err
	}

	first := int64(0)
	for group := range w.file.RowGroups() {
		end := first + w.file.RowGroupRows(group)
		if err := w.writeRowGroup(ctx, group, first, end); err != nil {
			return err
		}
		first = end
	}
	if joins {
		return nil
	}
	return w.endSegment()
}

func (w *patcher) sets(id uint32) bool {
	return slices.Contains(w.reader.Columns, w.table.ColumnByID(id))
}

// inherit takes over what is still true of the original: its order, and if no row has left, its filter of subjects and
// the hashes of its columns.
func (w *patcher) inherit(ctx context.Context, joins bool) error {
	w.sortedBy, w.keepsFilter = nil, false
	if !joins && len(w.table.SortBy) > 0 {
		if err := w.read(ctx, func() (err error) { w.sortedBy, err = w.file.SortedBy(); return err }); err != nil {
			return err
		}
		if i := slices.IndexFunc(w.sortedBy, w.sets); i >= 0 {
			w.sortedBy = w.sortedBy[:i]
		}
	}
	if !w.isWhole {
		return nil
	}

	open, err := w.openPatch()
	if err != nil {
		return err
	}
	stats, _ := w.store.Stats(ctx, &w.copy.Segment) // without them, all columns are decoded
	for i := 0; stats != nil && i < len(stats.Segments); i++ {
		if s := &stats.Segments[i]; s.ID == w.copy.Segment.ID {
			open.original = &s.Info
		}
	}

	subject := w.table.Subject.Column
	w.keepsFilter = w.file.FiltersSubjects(subject) && !w.sets(subject) &&
		slices.Contains(open.writer.Copyable(w.file, 0), subject)
	if !w.keepsFilter {
		return nil
	}
	return w.read(ctx, func() error {
		filter, err := w.file.ReadStoredFilter(ctx)
		open.writer.CopyFilter(filter)
		return err
	})
}

// openPatch returns the segment that takes the next rows. A whole copy is never divided, so that it can inherit.
func (w *patcher) openPatch() (*draftSegment, error) {
	if open := w.into.open; open != nil && !w.isWhole && open.full(w.store.cfg) {
		if err := w.endSegment(); err != nil {
			return nil, err
		}
	}
	if w.into.open == nil {
		if err := w.openSegment(w.into); err != nil {
			return nil, err
		}
		w.into.open.expected = w.into.open.writer.BeginPatch()
	}
	return w.into.open, nil
}

// read calls fn, and once more with a healed file if the original proves damaged.
func (w *patcher) read(ctx context.Context, fn func() error) error {
	err := fn()
	if !errs.Is(err, errs.Corrupt) {
		return err
	}
	if err := w.store.Report(ctx, &w.copy.Segment, err); err != nil {
		return err
	}
	file, release, err := w.store.OpenSegment(ctx, &w.copy.Segment)
	if err != nil {
		return err
	}
	w.release()
	w.file, w.release = file, release
	return fn()
}

func (w *patcher) writeRowGroup(ctx context.Context, group int, first, end int64) error {
	if w.copy.between(first, end).IsEmpty() {
		return nil
	}
	copied, err := w.copyChunks(ctx, group, first, end)
	if err != nil {
		return err
	}
	if err := w.reader.open(ctx, w.index, first, end, func(id uint32) bool { return copied[id] != nil }); err != nil {
		return err
	}

	for {
		b, err := w.reader.next(ctx)
		if b == nil || err != nil {
			return err
		}
		if len(copied) == 0 {
			if _, err := w.openPatch(); err != nil {
				return err
			}
		}
		if err := w.into.open.write(b); err != nil {
			return err
		}
	}
}

// copyChunks passes the unchanged chunks of a row group to the writer, and returns them by column ID.
func (w *patcher) copyChunks(
	ctx context.Context, group int, first, end int64,
) (map[uint32]*segment.StoredChunk, error) {
	if !w.copy.has(first, end) {
		return nil, nil
	}
	at := func(row int64) int64 { return schema.RowPosition(int64(w.index), row) }
	cellBytes, err := w.reader.cells.sizeBetween(ctx, at(first), at(end), maxCellBytes)
	if err != nil || cellBytes > maxCellBytes {
		return nil, err
	}
	open, err := w.openPatch()
	if err != nil {
		return nil, err
	}
	ids := slices.DeleteFunc(open.writer.Copyable(w.file, group), func(id uint32) bool {
		return cellBytes > 0 && w.sets(id) || id == w.table.Subject.Column && !w.keepsFilter
	})
	if len(ids) == 0 {
		return nil, nil
	}

	chunks := make([]*segment.StoredChunk, len(ids))
	err = w.read(ctx, func() error {
		var reads errgroup.Group
		reads.SetLimit(chunksAtOnce)
		for i, id := range ids {
			reads.Go(panics.Guard(func() (err error) {
				chunks[i], err = w.file.ReadChunk(ctx, group, id)
				return err
			}))
		}
		return reads.Wait()
	})
	if err != nil {
		return nil, err
	}

	copied := map[uint32]*segment.StoredChunk{}
	for i, id := range ids {
		copied[id] = chunks[i]
	}
	return copied, open.writer.CopyChunks(copied, int(end-first), w.sortedBy)
}
