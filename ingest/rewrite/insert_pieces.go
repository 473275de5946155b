package rewrite

import (
	"cmp"
	"context"
	"fmt"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// If each row of an INSERT comes from one segment, the node that holds the segment computes and writes the row.
// Otherwise the rows arrive on this node, which sends them in chunks to the others to be sorted, encoded and verified.
// The chunks grow from wave to wave, so that a large table gets large segments.
const (
	firstChunkBytes = 4 << 20
	maxChunkBytes   = 64 << 20
	maxWaveChunks   = 6 // in memory at once
)

// peekRows returns the rows of an insertion, and whether they should be written in pieces.
func (rw *Rewriter) peekRows(ctx context.Context, in *Insertion) (_ storage.Stream, large bool, _ error) {
	if in.Query != nil || !rw.cfg.Pieces.Records() || len(rw.cfg.Pieces.Workers()) == 1 {
		return in.Rows, in.Query != nil, nil
	}
	frames, more, err := encodeFrames(ctx, in.Table, in.Rows, firstChunkBytes)
	first := readFrames(in.Table, frames)
	return func(ctx context.Context) (*batch.Batch, error) {
		if b, err := first(ctx); b != nil || err != nil || !more {
			return b, err
		}
		return in.Rows(ctx)
	}, more, err
}

// insertInPieces has all nodes write the rows, and adds the receipt. It returns nil if there is nothing to commit: no
// rows, no new table, and no idempotency key under which the statement could be repeated.
func (rw *Rewriter) insertInPieces(
	ctx context.Context, in *Insertion, spec write.Spec, rows storage.Stream,
) (*write.Delivery, error) {
	t := in.Table
	intake, err := rw.writer.NewIntake(t, "") // each piece screens against this list or a later one
	if err != nil {
		return nil, err
	}
	// A resumed job finds its earlier pieces under the same ID, unless an erasure has made them useless.
	spec.ID = pieces.Of(ctx).DeriveID(fmt.Sprint("insert ", t.ID, intake.Screened))

	op := &sharedInsert{Rewriter: rw, spec: spec}
	if in.Query != nil {
		err = op.writeQuery(ctx, in.Query)
	} else {
		err = op.writeChunks(ctx, rows)
	}
	if err != nil {
		return nil, err
	}
	sum := op.sum
	warnOfExcluded(ctx, sum.Excluded)
	if len(sum.Segments) == 0 && in.Expect != 0 && in.Key == "" {
		return nil, nil
	}

	identity := &catalog.Delivery{ID: spec.ID, SHA256: in.identity()}
	r, columnBytes, err := rw.writer.Receipts().Measure(ctx, identity, t, sum.Segments)
	if err != nil {
		return nil, err
	}
	r.Excluded = sum.Excluded
	r.RecordsIn = r.Accepted + sum.Excluded
	r.Statement = rw.insertNote(&in.Statement)
	if err := rw.checkWrittenEntries(ctx, t, sum.Segments, r); err != nil {
		return nil, err
	}

	sealed, err := rw.writer.AddFiles(ctx, spec, func(d *write.Draft) error {
		return d.Files.File(receipt.FileName, r.Encode)
	})
	if err != nil {
		return nil, err
	}

	// So far, sealed lists only the receipt.
	sealed.Segments = sum.Segments
	sealed.ColumnBytes = columnBytes
	sealed.Rows = r.Accepted
	sealed.Bytes = pieces.BytesOf(sum.Segments)
	for _, f := range sum.Files {
		sealed.Files = append(sealed.Files, storage.FileRef(f))
	}
	return &write.Delivery{Table: t, Sealed: sealed, Receipt: r, Screened: intake.Screened}, nil
}

// sharedInsert collects the segments that several nodes write for one delivery.
type sharedInsert struct {
	*Rewriter
	spec write.Spec
	sum  write.Output
}

func (op *sharedInsert) task() insertTask {
	return insertTask{Table: catalog.TableText{Def: op.spec.Table}, Into: op.spec.ID}
}

// writeQuery runs a query in pieces, each on a node that holds its segments.
func (op *sharedInsert) writeQuery(ctx context.Context, q *pieces.Query) error {
	if q.Restricted {
		pieces.Of(ctx).Withhold()
	}

	var all []pieces.Piece[insertTask]
	size := op.cfg.Pieces.SizeFor(ctx, "insert", pieces.BytesOf(q.Segments))
	for _, b := range op.cfg.Pieces.Cut(op.writer.Snapshot(), q.Segments, size) {
		all = append(all, pieces.Piece[insertTask]{
			Input: op.task(), Bytes: b.Bytes, Near: b.Near,
			Prepare: func(task *insertTask) (err error) {
				task.Rows.Plan, err = q.Plan(pieces.Selection{Segments: b.IDs()})
				return err
			},
		})
	}
	return op.writeWave(ctx, q, all)
}

// writeChunks sends rows to the nodes in waves of one chunk each.
func (op *sharedInsert) writeChunks(ctx context.Context, rows storage.Stream) (err error) {
	more := true
	for size := firstChunkBytes; more; size = min(2*size, maxChunkBytes) {
		var wave []pieces.Piece[insertTask]
		for more && len(wave) < min(len(op.cfg.Pieces.Workers()), maxWaveChunks) {
			task := op.task()
			if task.Rows.Frames, more, err = encodeFrames(ctx, op.spec.Table, rows, size); err != nil {
				return err
			}
			wave = append(wave, pieces.Piece[insertTask]{Input: task, Fresh: true, Bytes: int64(len(task.Rows.Frames))})
		}
		if err := op.writeWave(ctx, nil, wave); err != nil {
			return err
		}
	}
	return nil
}

// writeWave runs pieces, and adds their files to the sum in the order of the pieces. It stops as soon as the quota is
// exceeded. q is the query that the pieces run, or nil.
func (op *sharedInsert) writeWave(ctx context.Context, q *pieces.Query, wave []pieces.Piece[insertTask]) error {
	results := make([]write.Output, len(wave))
	size := pieces.BytesOf(op.sum.Segments)
	err := op.steps.insert.Each(ctx, "writing", wave, func(i int, out write.Output, err error) error {
		results[i] = out
		if q != nil {
			q.Account(out.Reading)
		}
		size += pieces.BytesOf(out.Segments)
		return cmp.Or(err, op.writer.CheckQuota(op.spec.Quota, size))
	})
	for _, out := range results {
		op.sum.Add(out)
	}
	op.writer.DiscardOverQuota(err, op.spec.Table.ID, op.spec.ID)
	return err
}

// insertTask adds segments to a delivery that several pieces write together.
type insertTask struct {
	Table catalog.TableText `json:"table"`
	Rows  pieceRows         `json:"rows"`
	Into  schema.ID         `json:"into"`
}

func (rw *Rewriter) insertPiece(ctx context.Context, task insertTask) (out write.Output, _ error) {
	t := task.Table.Def
	reading, err := rw.readPiece(ctx, t, task.Rows, func(rows storage.Stream) error {
		var excluded int64
		sealed, err := rw.writer.AddFiles(ctx, write.Spec{Table: t, ID: task.Into}, func(draft *write.Draft) error {
			defer func() { excluded = draft.Totals.Excluded }()
			return draft.Write(ctx, rows)
		})
		if err == nil {
			out = write.OutputOf(t, sealed)
			out.Excluded = excluded
		}
		return err
	})
	out.Reading = reading
	return out, write.Classify(ctx, err)
}
