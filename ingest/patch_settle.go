package ingest

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

type settleTask struct {
	Patching
	Entry schema.ID `json:"entry"`
}

// Settle gives entries statistics without their replaced segments. For an erasure, their receipts and rejects lose the
// people too.
func (l *Loader) Settle(ctx context.Context, purpose Patching, entries []schema.ID) error {
	all := make([]pieces.Piece[settleTask], len(entries))
	for i, id := range entries {
		all[i] = pieces.Piece[settleTask]{Input: settleTask{purpose, id}, Fresh: true, Near: id}
	}
	w := &patchWriter{loader: l, purpose: purpose}
	err := l.steps.settle.Each(ctx, "writing receipts", all, func(_ int, p catalog.Patch, err error) error {
		if err != nil {
			return err
		}
		return w.add(ctx, p)
	})
	return cmp.Or(err, w.commit(ctx))
}

func (l *Loader) settlePiece(ctx context.Context, task settleTask) (p catalog.Patch, _ error) {
	snap, t := l.cfg.Catalog.Snapshot(), task.Readings[0].Def
	d, committed := snap.Delivery(task.Entry)
	var own []schema.Segment
	if committed {
		for seg := range snap.SegmentsOf(d.ID) {
			own = append(own, *seg)
		}
	} else if h, held := snap.Held(task.Entry); held {
		d, own = &h.Delivery, stored.Segments(snap, task.Entry)
	} else {
		return p, catalog.ErrSegmentsChanged(task.Entry)
	}
	ld, err := l.newStatement(t.Name, d.Source, d.Period)
	if err != nil {
		return p, err
	}

	successors := map[string]string{} // the old name of each new file
	p = catalog.Patch{Entry: d.ID, Patched: d.Patched}
	sealed, err := ld.join(ctx, d.ID, t, nil, func(draft *storage.Draft) (err error) {
		if p.Files, err = l.trimStatistics(ctx, d, own, draft, successors); err != nil {
			return err
		}
		if _, hasReceipt := d.File(receipt.FileName); !hasReceipt {
			return nil
		}
		return ld.reviseReceipt(ctx, snap, task, d, draft)
	})
	if err != nil {
		return p, classify(ctx, err)
	}

	for _, f := range sealed.Files {
		name, _ := schema.Unrevised(f.Name)
		old, _ := d.File(name)
		p.Files = append(p.Files, catalog.FileSwap{Old: cmp.Or(successors[f.Name], old.Name), New: catalog.File(f)})
	}
	return p, ld.stageFinal(ctx, catalog.EraseKind, sealed)
}

// trimStatistics rewrites the files that describe segments which are gone, since bounds are cells. It returns those
// that get no successor.
func (l *Loader) trimStatistics(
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
		if seg == nil || loss.Confirmed(l.cfg.Store.EnsureFile(ctx, d.Table, d.ID, storage.FileRef(f))) {
			dropped = append(dropped, catalog.FileSwap{Old: f.Name})
			continue
		}
		stats, err := l.cfg.Store.Stats(ctx, seg)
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

// reviseReceipt writes a delivery's receipt and rejects as they are without the erased people.
func (ld *load) reviseReceipt(
	ctx context.Context, snap *catalog.Snapshot, task settleTask, d *catalog.Delivery, draft *storage.Draft,
) error {
	l, t := ld.loader, task.Readings[0].Def
	r, err := l.receipts().Decode(ctx, d)
	if loss.Confirmed(err) {
		r = l.receipts().Summary(d)
	} else if err != nil {
		return err
	}

	gone := r.Accepted - d.Accepted
	if gone == 0 && task.List == nil {
		return nil
	}
	if gone > 0 {
		if err := ld.measureAgain(ctx, snap, t, d, r); err != nil {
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
	r.Segments = nil

	lines := l.linesOf(exclude.New(task.List, t, d.Source), t, d, r)
	r.Scrub(lines, t)
	if err := draft.File(receipt.FileName, r.Encode); err != nil || lines == nil {
		return err
	}
	return l.receipts().WithRejects(ctx, d, func(rejects *reject.Reader) error {
		return draft.File(reject.FileName, func(w io.Writer) error {
			return rejects.Rewrite(w, func(r *reject.Record) { lines.Blank(r) })
		})
	})
}

// erasureOf returns the change that last took live rows from a delivery, or zero.
func erasureOf(snap *catalog.Snapshot, d *catalog.Delivery) schema.ID {
	for _, c := range snap.Changes(d.Table) {
		if c.Index == d.ErasedAt {
			return c.ID
		}
	}
	return schema.ID{}
}

// measureAgain renews the figures of a receipt's columns. An extreme, or the difference of two hashes, is a cell.
func (ld *load) measureAgain(
	ctx context.Context, snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery, r *Receipt,
) error {
	if h, held := snap.Held(d.ID); held {
		withSubject := *h.Definition()
		withSubject.Subject = t.Subject
		t = &withSubject
	}
	now, _, err := ld.loader.receipts().Measure(ctx, ld.identity(), t, stored.Segments(snap, d.ID))
	if errs.Is(err, errs.Corrupt) && !isOutage(err) {
		now = &Receipt{}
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
