package rewrite

import (
	"context"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// pieceRows says where the rows of a piece come from. The zero value has none.
type pieceRows struct {
	Plan   []byte      `json:"plan,omitempty"`
	Frames []byte      `json:"frames,omitempty"`
	Retype *retypeTask `json:"retype,omitempty"`

	open func(context.Context) (storage.Stream, func() error, error) // only on the node that drives
}

// readPiece calls consume with the rows of a piece. If they come from a query, it returns what the query has read.
func (rw *Rewriter) readPiece(
	ctx context.Context, t *schema.Table, from pieceRows, consume func(storage.Stream) error,
) (none pieces.Reading, _ error) {
	switch {
	case from.Plan != nil:
		return rw.cfg.RunPlan(ctx, from.Plan, consume)
	case from.Retype != nil:
		return none, rw.readRetyped(ctx, from.Retype, t, consume)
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
	// Into is the delivery that several pieces write together. If it is zero, this piece writes a whole new version.
	Into    schema.ID    `json:"into,omitzero"`
	Version *versionSpec `json:"rewrite,omitempty"` // nil for an INSERT
	Shelf   schema.Shelf `json:"shelf,omitempty"`   // of all its rows
	// Erased is only part of the piece's key, so that an erasure invalidates the piece's recorded result.
	Erased uint64 `json:"erased,omitempty"`
}

func (rw *Rewriter) writePiece(ctx context.Context, task writeTask) (out write.Output, _ error) {
	t := task.Table.Def
	reading, err := rw.readPiece(ctx, t, task.Rows, func(rows storage.Stream) (err error) {
		if task.Into.IsZero() {
			out, err = rw.writeWholeVersion(ctx, t, *task.Version, rows)
		} else {
			out, err = rw.writePart(ctx, task, rows)
		}
		return err
	})
	out.Reading = reading
	if task.Version != nil && task.Version.Cold {
		out.MarkCold()
	}
	return out, write.Classify(ctx, err)
}

// writeWholeVersion writes the rows, the receipt and the rejects of a delivery's next version.
func (rw *Rewriter) writeWholeVersion(
	ctx context.Context, t *schema.Table, spec versionSpec, rows storage.Stream,
) (write.Output, error) {
	old, original, err := rw.readOriginal(ctx, spec.Delivery)
	if err != nil {
		return write.Output{}, err
	}

	complete := func(r *receipt.Receipt, draft *write.Draft) error {
		if r.Excluded > 0 {
			return errErasedSubject(r.Excluded)
		}
		spec.describe(r, original, old, t)
		return rw.copyRejects(ctx, old, draft)
	}
	d, err := rw.writer.WriteDelivery(ctx, spec.files(t, old, schema.NewID()), rows, complete)
	if err != nil {
		return write.Output{}, err
	}
	return write.OutputOf(t, d.Sealed), nil
}

// readOriginal returns the catalog's record and the receipt of a delivery that gets a new version.
func (rw *Rewriter) readOriginal(ctx context.Context, id schema.ID) (*catalog.Delivery, *receipt.Receipt, error) {
	d, err := stored.Find(rw.writer.Snapshot(), id)
	if err != nil {
		return nil, nil, err
	}
	r, err := rw.writer.Receipts().ReadOrSummary(ctx, d)
	return d, r, err
}

// writePart adds segments and their statistics to a delivery that several pieces write.
func (rw *Rewriter) writePart(ctx context.Context, task writeTask, rows storage.Stream) (write.Output, error) {
	t := task.Table.Def
	spec := write.Spec{Table: t, ID: task.Into}
	if task.Version != nil {
		old, err := stored.Find(rw.writer.Snapshot(), task.Version.Delivery)
		if err != nil {
			return write.Output{}, err
		}
		spec = task.Version.files(t, old, task.Into)
	}

	var excluded int64
	sealed, err := rw.writer.AddFiles(ctx, spec, func(draft *write.Draft) error {
		if err := draft.Write(ctx, task.Shelf, rows); err != nil {
			return err
		}
		excluded = draft.Totals.Excluded
		if excluded > 0 && task.Version != nil { // an INSERT may leave rows out, but an UPDATE must not lose any
			return errErasedSubject(excluded)
		}
		return nil
	})
	if err != nil {
		return write.Output{}, err
	}

	out := write.OutputOf(t, sealed)
	out.Excluded = excluded
	return out, nil
}

func errErasedSubject(rows int64) error {
	return errs.New(errs.Conflict, "erased-subject", "%s would have the identifier of an erased person; "+
		"nothing was changed", plural.Count(rows, "row")).WithHint("delete those rows, or erase the person again")
}
