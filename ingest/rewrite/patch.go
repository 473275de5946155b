package rewrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/ingest/write"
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

// A patch replaces files of an entry of the catalog, that is of a delivery or a compaction, under the entry's own ID.
// PatchSegments swaps the segments, which marks their entries as unsettled. PatchSideFiles then swaps the files that
// describe them. The catalog thus says what is left to do after a crash, and neither step records its pieces. Both must
// run in a job whose claim has Patches, and neither checks rights.

// Patching says what a patch is for.
type Patching struct {
	// Definitions holds the table's current schema, then each older schema with a different subject column.
	Definitions []catalog.TableText `json:"readings"`
	List        *erasure.List       `json:"list,omitempty"` // the erased patients; nil removes no row
	By          string              `json:"by,omitempty"`
	Sorts       bool                `json:"sorts,omitempty"` // the rows get the order of the sort key
	// Rows has, by segment, the positions of further rows to erase. All patches are then committed together.
	Rows map[schema.ID][]int64 `json:"rows,omitempty"`
}

// NewPatching returns a Patching; definitions begins with the table's current one.
func NewPatching(list *erasure.List, by string, definitions ...*schema.Table) Patching {
	p := Patching{List: list, By: by}
	for _, t := range definitions {
		p.Definitions = append(p.Definitions, catalog.TableText{Def: t})
	}
	return p
}

// patchTask rewrites some segments on a node that holds them.
type patchTask struct {
	Patching
	Segments catalog.SegmentList `json:"segments"` // with stored.AllParts, so that every row is copied
}

// swapped is the rewrite of one segment.
type swapped struct {
	Old     schema.ID       `json:"old"`
	Failure *pieces.Failure `json:"failure,omitempty"` // set instead of Output if the segment is damaged
	write.Output
}

// Patches are batched, and committed at an interval of a tenth of the job's age, within these limits. That bounds the
// work lost in a crash, and the disk space for old and new files side by side.
const (
	minPatchInterval = time.Second
	maxPatchInterval = time.Minute
	maxPatches       = 1024
)

// patchBatch collects patches into catalog.ReplaceFiles commands.
type patchBatch struct {
	*Rewriter
	purpose Patching
	patches []catalog.Patch
	since   time.Time // when the first of patches was added
}

func (w *patchBatch) add(ctx context.Context, p catalog.Patch) error {
	if i := slices.IndexFunc(w.patches, func(q catalog.Patch) bool { return q.Entry == p.Entry }); i >= 0 {
		w.patches[i].Segments = append(w.patches[i].Segments, p.Segments...)
		w.patches[i].Files = append(w.patches[i].Files, p.Files...)
	} else {
		w.patches = append(w.patches, p)
	}

	w.since = cmp.Or(w.since, time.Now())
	interval := min(max(time.Since(pieces.Of(ctx).Started())/10, minPatchInterval), maxPatchInterval)
	if w.purpose.Rows != nil || len(w.patches) < maxPatches && time.Since(w.since) < interval {
		return nil
	}
	return w.commit(ctx)
}

func (w *patchBatch) commit(ctx context.Context) error {
	if len(w.patches) == 0 {
		return nil
	}
	cmd := &catalog.ReplaceFiles{Job: pieces.Of(ctx).ID(), Patches: w.patches, Change: catalog.Change{
		ID: schema.NewID(), Table: w.purpose.Definitions[0].Def.ID, By: w.purpose.By, At: time.Now().UnixMicro(),
	}}
	if w.purpose.List != nil {
		cmd.Change.Kind = catalog.EraseKind
	}
	w.patches = nil
	w.since = time.Time{}

	failpoint.Hit("erase/rewritten")
	_, err := w.cfg.Committer.Propose(ctx, cmd)
	return err
}

// PatchSegments rewrites segments on the nodes that hold them, and commits the copies in batches. It returns how many
// segments it has replaced, and the error of each that is too damaged to be read.
func (rw *Rewriter) PatchSegments(
	ctx context.Context, purpose Patching, segments []schema.Segment,
) (replaced int, damaged map[schema.ID]error, _ error) {
	runner := rw.cfg.Pieces
	size := runner.SizeFor(ctx, fmt.Sprint("patches ", purpose.Definitions[0].Def.ID), pieces.BytesOf(segments))
	var all []pieces.Piece[patchTask]
	for _, b := range runner.Cut(rw.writer.Snapshot(), segments, size) {
		for i := range b.Segments {
			b.Segments[i].Parts = stored.AllParts(b.Segments[i].Parts)
		}
		all = append(all, pieces.Piece[patchTask]{
			Input: patchTask{purpose, b.Segments}, Fresh: true, Bytes: b.Bytes, Near: b.Near,
		})
	}

	w := &patchBatch{Rewriter: rw, purpose: purpose}
	damaged = map[schema.ID]error{}
	step := rw.steps.patch
	if purpose.Rows != nil { // release 0.6 sends and expects this name
		step = rw.steps.patchRows
	}
	err := step.Each(ctx, "rewriting", all, func(_ int, swaps []swapped, err error) error {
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
	if err != nil && purpose.Rows != nil {
		return 0, damaged, err
	}
	return replaced, damaged, cmp.Or(err, w.commit(ctx))
}

func (rw *Rewriter) patchPiece(ctx context.Context, task patchTask) (swaps []swapped, _ error) {
	for _, seg := range task.Segments {
		out, err := rw.patchSegment(ctx, task.Patching, seg)
		if errs.Is(err, errs.Corrupt) && !isOutage(err) { // one damaged segment must not stop the erasure in the others
			swaps = append(swaps, swapped{Old: seg.ID, Failure: pieces.FailureOf(err)})
		} else if err != nil {
			return nil, write.Classify(ctx, err)
		} else if !out.ID.IsZero() {
			swaps = append(swaps, swapped{Old: seg.ID, Output: out})
		}
	}
	return swaps, nil
}

// isOutage reports whether a segment seems lost only because a node or the mirror is out of reach.
func isOutage(err error) bool { return errs.As(err).Code == "segment-lost" && !loss.Confirmed(err) }

// patchSegment copies the rows of a segment without the erased patients. Every new segment gets a subject filter. The
// output is zero if only that filter or an order was asked for, and the segment needs no change.
func (rw *Rewriter) patchSegment(
	ctx context.Context, purpose Patching, seg schema.Segment,
) (out write.Output, _ error) {
	file, release, err := rw.writer.Store.OpenSegment(ctx, &seg)
	if err != nil {
		return out, err
	}
	t := tableAsStored(file, purpose.Definitions)
	filtered, byColumn := file.FiltersSubjects(t.Subject.Column), file.IsByColumn()
	var declared []uint32
	if purpose.Sorts {
		declared, err = file.SortedBy()
	}
	if release(); err != nil {
		return out, err
	}
	if current := purpose.Definitions[0].Def; purpose.Sorts {
		t = withSortKeyOf(current, t)
		if byColumn && !catalog.PredatesSortKey(current, &seg) {
			if slices.Equal(declared, current.SortBy) { // so a job that restarts reads none of its own work again
				return out, nil
			}
			if sorted, err := rw.isSorted(ctx, t, seg); sorted || err != nil {
				return out, err
			}
		}
	} else if purpose.List == nil && (filtered || !t.HasSubject()) {
		return out, nil
	}

	erased, err := exclude.Listed(ctx, rw.writer.Store, purpose.List, t, seg)
	if err != nil {
		return out, err
	}
	patch := &storage.Patch{Copies: []storage.Copy{storage.CopyWithout(seg, erased)}, KeepsDeliveries: true}
	if positions := purpose.Rows[seg.ID]; positions != nil {
		supersede.EraseAt(patch, t, positions)
	}

	// The copy of an unsorted segment gets the bounds of the sort key, and would pass for sorted from then on.
	sorts := purpose.Sorts || catalog.PredatesSortKey(t, &seg)

	// The copy stays in the segment's partition, for whose values the draft needs as many transforms.
	if n := len(seg.Partition); len(t.PartitionBy) != n { // a shelf, or from before the table was partitioned anew
		t.PartitionBy = slices.Repeat([]schema.Transform{{Column: t.Columns[0].ID}}, n)
	}

	spec := write.Spec{
		Table: t, ID: seg.Delivery, Labels: segment.LabelsOf(seg), Intake: write.Unscreened(t), Final: true,
		Cold: rw.writer.StaysCold(rw.writer.Snapshot(), seg),
	}
	sealed, err := rw.writer.AddFiles(ctx, spec, func(draft *write.Draft) error {
		if sorts {
			return draft.PatchSorted(ctx, patch)
		}
		return draft.Files.Patch(ctx, patch)
	})
	if err != nil {
		return out, err
	}
	return write.OutputOf(t, sealed), nil
}

// tableAsStored returns the table with the columns and types of a file. Earlier versions of the table may still read
// columns that have been dropped or retyped.
func tableAsStored(file *segment.File, definitions []catalog.TableText) *schema.Table {
	t := *definitions[0].Def
	t.Subject = schema.Subject{}
	for _, r := range slices.Backward(definitions) {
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
