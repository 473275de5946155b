package rewrite

import (
	"cmp"
	"context"
	"io"
	"iter"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// sideFilesTask rewrites the side files of one delivery or compaction.
type sideFilesTask struct {
	Patching
	Entry schema.ID `json:"entry"`
}

// Unsettled lists the deliveries and compactions of a table whose segments were patched, and whose side files were not.
func Unsettled(snap *catalog.Snapshot, table uint32) (ids []schema.ID) {
	for _, entries := range []iter.Seq[*catalog.Delivery]{snap.Deliveries(table), snap.Compactions(table)} {
		for d := range entries {
			if d.Unsettled && d.HasFiles() {
				ids = append(ids, d.ID)
			}
		}
	}
	return ids
}

// PatchSideFiles rewrites each entry's statistics files after its segments were replaced. For an erasure, it also
// removes the patients from each delivery's receipt and rejected lines.
func (rw *Rewriter) PatchSideFiles(ctx context.Context, purpose Patching, entries []schema.ID) error {
	all := make([]pieces.Piece[sideFilesTask], len(entries))
	for i, id := range entries {
		all[i] = pieces.Piece[sideFilesTask]{Input: sideFilesTask{purpose, id}, Fresh: true, Near: id}
	}
	w := &patchBatch{Rewriter: rw, purpose: purpose}
	err := rw.steps.sideFiles.Each(ctx, "writing receipts", all, func(_ int, p catalog.Patch, err error) error {
		if err != nil {
			return err
		}
		return w.add(ctx, p)
	})
	return cmp.Or(err, w.commit(ctx))
}

func (rw *Rewriter) sideFilesPiece(ctx context.Context, task sideFilesTask) (p catalog.Patch, _ error) {
	snap := rw.writer.Snapshot()
	t := task.Definitions[0].Def
	d, committed := snap.Delivery(task.Entry)
	var own []schema.Segment
	if committed {
		for seg := range snap.SegmentsOf(d.ID) {
			own = append(own, *seg)
		}
	} else if h, held := snap.Held(task.Entry); held {
		d = &h.Delivery
		own = stored.Segments(snap, task.Entry)
	} else {
		return p, catalog.ErrSegmentsChanged(task.Entry)
	}
	spec := write.Spec{Table: t, ID: d.ID, Source: d.Source, Period: d.Period, Final: true}

	successors := map[string]string{} // the old name of each new file
	p = catalog.Patch{Entry: d.ID, Patched: d.Patched}
	sealed, err := rw.writer.AddFiles(ctx, spec, func(draft *write.Draft) (err error) {
		if p.Files, err = rw.trimStatistics(ctx, d, own, draft.Files, successors); err != nil {
			return err
		}
		if _, hasReceipt := d.File(receipt.FileName); !hasReceipt {
			return nil
		}
		return rw.reviseReceipt(ctx, snap, task, d, draft)
	})
	if err != nil {
		return p, write.Classify(ctx, err)
	}

	for _, f := range sealed.Files {
		name, _ := schema.Unrevised(f.Name)
		old, _ := d.File(name)
		p.Files = append(p.Files, catalog.FileSwap{Old: cmp.Or(successors[f.Name], old.Name), New: catalog.File(f)})
	}
	return p, nil
}

// trimStatistics rewrites the statistics files of d that still describe replaced segments, whose minimum or maximum may
// be an erased patient's cell. own has d's present segments. It notes the old name of each new file in successors, and
// returns the files that are dropped without a successor.
func (rw *Rewriter) trimStatistics(
	ctx context.Context, d *catalog.Delivery, own []schema.Segment, draft *storage.Draft, successors map[string]string,
) (dropped []catalog.FileSwap, _ error) {
	described, exists := map[string]*schema.Segment{}, map[schema.ID]bool{}
	for i := range own {
		described[own[i].StatsFile()], exists[own[i].ID] = &own[i], true
	}
	isGone := func(s segment.SegmentStats) bool { return !exists[s.ID] }

	for _, f := range d.Files {
		if !loss.IsStatistics(f.Name) || !d.Unsettled {
			continue
		}
		seg := described[f.Name]
		if seg == nil || loss.Confirmed(rw.writer.Store.EnsureFile(ctx, d.Table, d.ID, storage.FileRef(f))) {
			dropped = append(dropped, catalog.FileSwap{Old: f.Name})
			continue
		}
		stats, err := rw.writer.Store.Stats(ctx, seg)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(stats.Segments, isGone) {
			stats.Segments = slices.DeleteFunc(stats.Segments, isGone)
			name, err := draft.Statistics(seg.Partition, stats)
			if err != nil {
				return nil, err
			}
			successors[name] = f.Name
		}
	}
	return dropped, nil
}

// reviseReceipt writes a delivery's receipt and rejects as they are without the erased patients.
func (rw *Rewriter) reviseReceipt(
	ctx context.Context, snap *catalog.Snapshot, task sideFilesTask, d *catalog.Delivery, draft *write.Draft,
) error {
	t := task.Definitions[0].Def
	r, err := rw.writer.Receipts().Decode(ctx, d)
	if loss.Confirmed(err) {
		r = rw.writer.Receipts().Summary(d)
	} else if err != nil {
		return err
	}

	gone := r.Accepted - d.Accepted
	if gone == 0 && task.List == nil {
		return nil
	}
	if gone > 0 {
		if err := rw.measureAgain(ctx, snap, t, d, r); err != nil {
			return err
		}
	}
	if d.Added != 0 { // the rows of a held delivery were never live
		r.Changes = append(r.Changes, receipt.Change{
			ID: erasureOf(snap, d), Kind: catalog.EraseKind, At: time.Now().UTC().Truncate(time.Microsecond),
			Gone:          gone,
			StatementNote: receipt.NewNote("", task.By),
		})
	}
	r.FollowSegments(snap, d)
	r.Segments = nil // a reader takes them from the catalog

	lines := rw.writer.ScreenOfLines(exclude.New(task.List, t, d.Source), t, d, r)
	r.Scrub(lines, t)
	if err := draft.Files.File(receipt.FileName, r.Encode); err != nil || lines == nil {
		return err
	}
	return rw.copyRejectsWithout(ctx, lines, d, draft)
}

// copyRejectsWithout copies a delivery's rejects into a draft, and blanks the lines of erased patients.
func (rw *Rewriter) copyRejectsWithout(
	ctx context.Context, lines *exclude.Lines, d *catalog.Delivery, draft *write.Draft,
) error {
	return rw.writer.Receipts().WithRejects(ctx, d, func(rejects *reject.Reader) error {
		return draft.Files.File(reject.FileName, func(w io.Writer) error {
			return rejects.Rewrite(w, func(r *reject.Record) { lines.Blank(r) })
		})
	})
}

// erasureOf returns the ID of the erasure's change that last removed live rows from a delivery, or zero.
func erasureOf(snap *catalog.Snapshot, d *catalog.Delivery) schema.ID {
	for _, c := range snap.Changes(d.Table) {
		if c.Index == d.ErasedAt {
			return c.ID
		}
	}
	return schema.ID{}
}

// measureAgain recomputes the figures of a receipt's columns from the remaining rows. An old minimum or maximum may be
// an erased cell, and so may the difference between the old hash and the hash of the remaining rows.
func (rw *Rewriter) measureAgain(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery, r *receipt.Receipt,
) error {
	if h, held := snap.Held(d.ID); held {
		withSubject := *h.Definition()
		withSubject.Subject = t.Subject
		t = &withSubject
	}
	now, _, err := rw.writer.Receipts().Measure(ctx, d, t, stored.Segments(snap, d.ID))
	if errs.Is(err, errs.Corrupt) && !isOutage(err) {
		now = &receipt.Receipt{}
	} else if err != nil {
		return err
	}

	for i, was := range r.Columns {
		at := t.Column(was.Name)
		if len(d.ColumnBytes) == len(r.Columns) {
			at = t.ColumnByID(d.ColumnBytes[i].Column)
		}
		c := receipt.Column{Type: was.Type}
		if at >= 0 && at < len(now.Columns) {
			c = now.Columns[at]
		}
		c.Name, c.Form = was.Name, was.Form
		c.Evidence = was.ProofOfPoint()
		r.Columns[i] = c
	}
	return nil
}
