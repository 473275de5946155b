package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// A patch replaces segments under the IDs of their entries, at every index. It goes in two steps, each of which is a
// command: PatchSegments swaps the segments, and Settle then the side files that describe them. The catalog says what
// is left to do, so neither records its pieces. Both must run in a job whose claim has Patches.

// Patching says what a patch is for.
type Patching struct {
	// Readings are the table, and its earlier definitions in which another column was the subject.
	Readings []catalog.TableText `json:"readings"`
	List     *erasure.List       `json:"list,omitempty"` // the people to leave out; nil only adds filters of subjects
	By       string              `json:"by,omitempty"`
}

// NewPatching returns a Patching for some readings.
func NewPatching(list *erasure.List, by string, readings ...*schema.Table) Patching {
	p := Patching{List: list, By: by}
	for _, t := range readings {
		p.Readings = append(p.Readings, catalog.TableText{Def: t})
	}
	return p
}

type patchTask struct {
	Patching
	Segments catalog.SegmentList `json:"segments"` // whose parts have their stored IDs
}

// swapped is the rewrite of one segment.
type swapped struct {
	Old     schema.ID       `json:"old"`
	Failure *pieces.Failure `json:"failure,omitempty"` // it is damaged
	written
}

// A command has the patches of this long. That bounds the work lost in a crash, and the extra disk space.
const (
	minPatchInterval = time.Second
	maxPatchInterval = time.Minute
	maxPatches       = 1024
)

// patchWriter collects patches into commands.
type patchWriter struct {
	loader  *Loader
	purpose Patching
	patches []catalog.Patch
	since   time.Time
}

func (w *patchWriter) add(ctx context.Context, p catalog.Patch) error {
	if i := slices.IndexFunc(w.patches, func(q catalog.Patch) bool { return q.Entry == p.Entry }); i >= 0 {
		w.patches[i].Segments = append(w.patches[i].Segments, p.Segments...)
		w.patches[i].Files = append(w.patches[i].Files, p.Files...)
	} else {
		w.patches = append(w.patches, p)
	}

	w.since = cmp.Or(w.since, time.Now())
	interval := min(max(time.Since(pieces.Of(ctx).Started())/10, minPatchInterval), maxPatchInterval)
	if len(w.patches) < maxPatches && time.Since(w.since) < interval {
		return nil
	}
	return w.commit(ctx)
}

func (w *patchWriter) commit(ctx context.Context) error {
	if len(w.patches) == 0 {
		return nil
	}
	cmd := &catalog.ReplaceFiles{Job: pieces.Of(ctx).ID(), Patches: w.patches, Change: catalog.Change{
		ID: schema.NewID(), Table: w.purpose.Readings[0].Def.ID, By: w.purpose.By, At: time.Now().UnixMicro(),
	}}
	if w.purpose.List != nil {
		cmd.Change.Kind = catalog.EraseKind
	}
	w.patches, w.since = nil, time.Time{}

	failpoint.Hit("erase/rewritten")
	_, err := w.loader.cfg.Catalog.Propose(ctx, cmd)
	return err
}

// PatchSegments rewrites segments on the nodes that hold them. It returns how many it has replaced, and why the
// damaged ones could not be.
func (l *Loader) PatchSegments(
	ctx context.Context, purpose Patching, segments []schema.Segment,
) (replaced int, damaged map[schema.ID]error, _ error) {
	runner := l.cfg.Pieces
	size := runner.SizeFor(ctx, fmt.Sprint("patches ", purpose.Readings[0].Def.ID), pieces.BytesOf(segments))
	var all []pieces.Piece[patchTask]
	for _, b := range runner.Cut(l.cfg.Catalog.Snapshot(), segments, size) {
		for i := range b.Segments {
			b.Segments[i].Parts = stored.AllParts(b.Segments[i].Parts)
		}
		all = append(all, pieces.Piece[patchTask]{
			Input: patchTask{purpose, b.Segments}, Fresh: true, Bytes: b.Bytes, Near: b.Near,
		})
	}

	w, damaged := &patchWriter{loader: l, purpose: purpose}, map[schema.ID]error{}
	err := l.steps.patch.Each(ctx, "rewriting", all, func(_ int, swaps []swapped, err error) error {
		for _, s := range swaps {
			if s.Failure != nil {
				damaged[s.Old] = s.Failure.Err()
				continue
			}
			p := catalog.Patch{Entry: s.ID, Segments: []catalog.SegmentSwap{{Old: s.Old, New: s.Segments}}}
			for _, f := range s.Files {
				p.Files = append(p.Files, catalog.FileSwap{New: f})
			}
			replaced++
			err = cmp.Or(err, w.add(ctx, p))
		}
		return err
	})
	return replaced, damaged, cmp.Or(err, w.commit(ctx))
}

func (l *Loader) patchPiece(ctx context.Context, task patchTask) (swaps []swapped, _ error) {
	for _, seg := range task.Segments {
		out, err := l.patchSegment(ctx, task.Patching, seg)
		if errs.Is(err, errs.Corrupt) && !isOutage(err) { // one damaged segment must not keep the people in the others
			swaps = append(swaps, swapped{Old: seg.ID, Failure: pieces.FailureOf(err)})
		} else if err != nil {
			return nil, classify(ctx, err)
		} else if !out.ID.IsZero() {
			swaps = append(swaps, swapped{Old: seg.ID, written: out})
		}
	}
	return swaps, nil
}

// isOutage reports whether a segment seems lost only because one of its sources is out of reach.
func isOutage(err error) bool { return errs.As(err).Code == "segment-lost" && !loss.Confirmed(err) }

// patchSegment copies the rows of a segment in their order. It returns zero if there is nothing to do.
func (l *Loader) patchSegment(ctx context.Context, purpose Patching, seg schema.Segment) (out written, _ error) {
	file, release, err := l.cfg.Store.OpenSegment(ctx, &seg)
	if err != nil {
		return out, err
	}
	t := tableAsStored(file, purpose.Readings)
	filtered := file.FiltersSubjects(t.Subject.Column)
	if release(); purpose.List == nil && (filtered || !t.HasSubject()) {
		return out, nil
	}

	ld, err := l.newStatement(t.Name, "", "")
	if err != nil {
		return out, err
	}
	ld.cold = l.staysCold(l.cfg.Catalog.Snapshot(), seg)
	partition, flat := seg.Partition, *t
	flat.PartitionBy, seg.Bounds = nil, nil   // the file may lack the columns that they are about
	if len(t.PartitionBy) != len(partition) { // a shelf, or from before the table was emptied and partitioned anew
		t.PartitionBy = slices.Repeat([]schema.Transform{{Column: t.Columns[0].ID}}, len(partition))
	}

	sealed, err := ld.join(ctx, seg.Delivery, t, segment.LabelsOf(seg), func(draft *storage.Draft) error {
		return l.rows().Stream(ctx, &flat, []schema.Segment{seg}, func(rows storage.Stream) error {
			totals := sink.NewTotals(t)
			rows = totals.Track(exclude.FromStored(purpose.List, t, rows, &totals.Excluded))
			if err := draft.Write(ctx, partition, rows); err != nil {
				return err
			}
			if totals.Rows+totals.Excluded != seg.Rows {
				return fmt.Errorf("BUG: segment %s has %d rows, of which %d were read", seg.ID, seg.Rows,
					totals.Rows+totals.Excluded)
			}
			_, err := totals.Verify(ctx, seg.Delivery, draft)
			return err
		}, schema.VirtualDeliveryID, schema.VirtualSourceID)
	})
	if err != nil {
		return out, err
	}
	return writtenOf(t, sealed), ld.stageFinal(ctx, catalog.EraseKind, sealed)
}

// tableAsStored returns the table with the columns and types of a file. Earlier versions of the table may still read
// columns that have been dropped or retyped.
func tableAsStored(file *segment.File, readings []catalog.TableText) *schema.Table {
	t := *readings[0].Def
	t.Subject = schema.Subject{}
	for _, r := range slices.Backward(readings) {
		if file.Column(r.Def.Subject.Column) >= 0 {
			t = *r.Def
		}
	}

	columns := slices.Clone(file.Columns()[:file.Column(schema.VirtualDeliveryID)])
	for i, c := range columns {
		if at := t.ColumnByID(c.ID); at >= 0 { // companions go by their names
			columns[i].Name = t.Columns[at].Name
		} else if t.Column(c.Name) >= 0 {
			columns[i].Name = fmt.Sprintf("%s_dropped_%d", c.Name, c.ID)
		}
	}
	if file.Column(t.Subject.SourceColumn) < 0 {
		t.Subject.SourceColumn = 0
	}
	t.Columns = columns
	t.SortBy = slices.DeleteFunc(slices.Clone(t.SortBy), func(id uint32) bool { return t.ColumnByID(id) < 0 })
	return &t
}
