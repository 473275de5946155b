package ingest

import (
	"cmp"
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// steps are the Loader's parts of jobs.
type steps struct {
	write    *pieces.Step[writeTask, written]
	describe *pieces.Step[describeTask, written]
	examine  *pieces.Step[retypeTask, examined]
	refresh  *pieces.Step[refreshTask, refreshed]
	patch    *pieces.Step[patchTask, []swapped]
	keys     *pieces.Step[keyTask, keyOutcome]
	settle   *pieces.Step[settleTask, catalog.Patch]
}

// The kinds of the Loader's jobs.
const (
	StatementJob = "statement"
	RetypeJob    = "retype"
	RefreshJob   = "refresh"
	FilterJob    = "subject-filter"
)

func (l *Loader) registerSteps() {
	if l.cfg.Pieces == nil {
		l.cfg.Pieces = pieces.New(pieces.Config{})
	}
	r := l.cfg.Pieces
	l.steps = steps{
		write:    pieces.NewStep(r, "write-rows", l.writePiece),
		describe: pieces.NewStep(r, "describe-version", l.describeVersion),
		examine:  pieces.NewStep(r, "examine-column", l.examinePiece),
		refresh:  pieces.NewStep(r, "refresh-period", l.refreshPiece),
		patch:    pieces.NewStep(r, "patch-segments", l.patchPiece),
		keys:     pieces.NewStep(r, "compare-keys", l.keyPiece),
		settle:   pieces.NewStep(r, "settle-entry", l.settlePiece),
	}
	r.Define(RetypeJob, l.driveRetype)
	r.Define(FilterJob, l.driveFilters)
}

// statementJob describes the work of a statement for which a client waits.
func statementJob(ctx context.Context, t *schema.Table) pieces.Spec {
	return pieces.Spec{
		Kind: StatementJob, Subject: map[string]string{"table": t.Name}, Owner: permit.OwnerOf(ctx),
		Private: true, Urgent: true, Claim: &catalog.Claim{Table: t.ID},
	}
}

// pieceRows says where the rows of a piece come from. The zero value has none.
type pieceRows struct {
	Plan   []byte      `json:"plan,omitempty"`
	Frames []byte      `json:"frames,omitempty"`
	Retype *retypeTask `json:"retype,omitempty"`

	open func(context.Context) (storage.Stream, func() error, error) // only on the node that drives
}

func (l *Loader) readPiece(
	ctx context.Context, t *schema.Table, from pieceRows, consume func(storage.Stream) error,
) (none pieces.Reading, _ error) {
	switch {
	case from.Plan != nil:
		return l.cfg.RunPlan(ctx, from.Plan, consume)
	case from.Retype != nil:
		return none, l.readRetyped(ctx, from.Retype, t, consume)
	case from.Frames != nil:
		return none, consume(readFrames(t, from.Frames))
	case from.open == nil:
		return none, consume(stored.NoRows)
	}
	rows, end, err := from.open(ctx)
	if err != nil {
		return none, err
	}
	defer end() //nolint:errcheck // by then all rows were read, or another error is returned
	return none, consume(rows)
}

// writeTask stores rows as segments.
type writeTask struct {
	Table catalog.TableText `json:"table"`
	Rows  pieceRows         `json:"rows"`
	// Into is the delivery that several pieces write together. If it is zero, this one writes a whole new version.
	Into    schema.ID    `json:"into,omitzero"`
	Rewrite *rewrite     `json:"rewrite,omitempty"` // nil for an INSERT
	Shelf   schema.Shelf `json:"shelf,omitempty"`   // of all its rows
	Erased  uint64       `json:"erased,omitempty"`  // only keeps a result from being recalled after an erasure
}

// written is the files of a piece, or the sum of several.
type written struct {
	ID          schema.ID             `json:"id"`
	Segments    catalog.SegmentList   `json:"segments"`
	Files       []catalog.File        `json:"files"`
	ColumnBytes []catalog.ColumnBytes `json:"column_bytes"`
	Cold        []schema.ID           `json:"cold,omitempty"`
	Excluded    int64                 `json:"excluded,omitempty"`
	Reading     pieces.Reading        `json:"reading,omitzero"`
}

// Public implements pieces.Confidential.
func (w written) Public() any {
	w.Reading.Warnings = nil
	return w
}

func writtenOf(t *schema.Table, sealed *storage.Sealed) written {
	var d catalog.Delivery
	describeFiles(&d, t, sealed)
	return written{
		ID: sealed.Delivery, Segments: catalog.ListSegments(t, sealed.Segments), Files: d.Files,
		ColumnBytes: d.ColumnBytes,
	}
}

func (w *written) add(o written) {
	w.ID = o.ID
	w.Segments = append(w.Segments, o.Segments...)
	w.Files = append(w.Files, o.Files...)
	w.Cold = append(w.Cold, o.Cold...)
	w.Excluded += o.Excluded
	w.ColumnBytes = o.ColumnBytes // the last piece describes the whole
}

func (l *Loader) writePiece(ctx context.Context, task writeTask) (out written, _ error) {
	t := task.Table.Def
	reading, err := l.readPiece(ctx, t, task.Rows, func(rows storage.Stream) (err error) {
		if !task.Into.IsZero() {
			out, err = l.writePart(ctx, task, rows)
			return err
		}
		r, err := l.rewriteDelivery(ctx, t, *task.Rewrite, rows)
		if err == nil {
			out = written{
				ID: r.ID, Segments: catalog.ListSegments(t, r.Segments), Files: r.Files, ColumnBytes: r.ColumnBytes,
			}
		}
		return err
	})
	if out.Reading = reading; task.Rewrite != nil && task.Rewrite.Cold {
		out.Cold = pieces.Batch{Segments: out.Segments}.IDs()
	}
	return out, classify(ctx, err)
}

// writePart adds segments and their statistics to a delivery.
func (l *Loader) writePart(ctx context.Context, task writeTask, rows storage.Stream) (out written, err error) {
	t, rw := task.Table.Def, cmp.Or(task.Rewrite, &rewrite{Screens: true})
	old := &catalog.Delivery{}
	if task.Rewrite != nil {
		if old, err = stored.Find(l.cfg.Catalog.Snapshot(), rw.Delivery); err != nil {
			return out, err
		}
	}
	ld, err := l.newVersion(t, old, rw)
	if err != nil {
		return out, err
	}

	totals := sink.NewTotals(t)
	sealed, err := ld.join(ctx, task.Into, t, nil, func(draft *storage.Draft) error {
		rows = totals.Track(ld.screen(t).Stream(rows, &totals.Excluded))
		if err := l.writeToShelf(ctx, draft, t, task.Shelf, rows); err != nil {
			return err
		}
		if totals.Excluded > 0 && task.Rewrite != nil {
			return errErasedSubject(totals.Excluded)
		}
		_, err := totals.Verify(ctx, ld.id, draft)
		return err
	})
	if err != nil {
		return out, err
	}
	out = writtenOf(t, sealed)
	out.Excluded = totals.Excluded
	return out, ld.stageFinal(ctx, rw.Change.Kind, sealed)
}

func (l *Loader) writeToShelf(
	ctx context.Context, draft *storage.Draft, t *schema.Table, shelf schema.Shelf, rows storage.Stream,
) error {
	if shelf == schema.Current {
		return supersede.Write(ctx, l.cfg.sort(), draft, t, rows)
	}
	return draft.Write(ctx, shelf.Partition(), rows)
}

// join adds the files that fill writes to the directory of an entry, and replicates them. labels may be nil.
func (ld *load) join(
	ctx context.Context, entry schema.ID, t *schema.Table, labels segment.Labels, fill func(*storage.Draft) error,
) (*storage.Sealed, error) {
	ld.id = entry
	options := ld.draftOptions()
	options.Joins, options.Labels = true, labels
	draft, err := ld.loader.cfg.Store.Begin(ctx, entry, t, options)
	if err != nil {
		return nil, err
	}
	defer draft.Abort() // does nothing once sealed

	if err := fill(draft); err != nil {
		return nil, err
	}
	sealed, err := draft.Seal(ctx)
	if err != nil {
		return nil, err
	}
	return sealed, ld.replicate(ctx, sealed)
}

// staysCold reports whether the rewrite of some segments should go to the mirror alone. The disks could not hold that
// of a large table.
func (l *Loader) staysCold(snap *catalog.Snapshot, segments ...schema.Segment) bool {
	isLocal := func(s schema.Segment) bool { return !snap.IsCold(s.Delivery, s.ID) }
	return l.cfg.Mirror != nil && l.cfg.KeepsCold && snap.Level() >= catalog.LevelKinds && len(segments) > 0 &&
		!slices.ContainsFunc(segments, isLocal)
}

// moveToMirror stages files, which reads them back, and then drops the local segments.
func (l *Loader) moveToMirror(ctx context.Context, sealed *storage.Sealed) error {
	err := l.cfg.Mirror.Stage(ctx, sealed)
	for i := 0; i < len(sealed.Segments) && err == nil; i++ {
		err = l.cfg.Store.DropReplica(ctx, storage.SegmentReplica(&sealed.Segments[i]))
	}
	return err
}
