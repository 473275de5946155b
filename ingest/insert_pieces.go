package ingest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Where each row of an INSERT comes from one segment, its holder computes and writes it. Otherwise the rows arrive
// here, and the other nodes sort, encode and verify them. Such chunks grow, so that a large table gets large segments.
const (
	firstChunkBytes = 4 << 20
	maxChunkBytes   = 64 << 20
	maxWaveChunks   = 6 // in memory at once
)

func fieldsOf(t *schema.Table) (fields []batch.Field) {
	for _, c := range t.Columns {
		fields = append(fields, batch.Field{Name: c.Name, Type: c.Type})
	}
	return fields
}

// takeFrames encodes the next rows up to about a size. It returns nil if there are none.
func takeFrames(ctx context.Context, t *schema.Table, rows storage.Stream, size int) (_ []byte, more bool, _ error) {
	var buf bytes.Buffer
	w := batch.NewFrameWriter(&buf, fieldsOf(t))
	for more = true; more && buf.Len() < size; {
		b, err := rows(ctx)
		if more = b != nil; more && err == nil {
			err = w.Write(b)
		}
		if err != nil || !more && buf.Len() == 0 {
			return nil, false, err
		}
	}
	err := w.Close()
	return buf.Bytes(), more, err
}

func readFrames(t *schema.Table, frames []byte) storage.Stream {
	r, ended := batch.NewFrameReader(bytes.NewReader(frames), fieldsOf(t)), frames == nil
	return func(context.Context) (*batch.Batch, error) {
		if ended {
			return nil, nil
		}
		b, err := r.Next()
		ended = b == nil
		return b, err
	}
}

// peekRows returns the rows of an insertion, and whether they should be written in pieces.
func (l *Loader) peekRows(ctx context.Context, in *Insertion) (_ storage.Stream, large bool, _ error) {
	if in.Query != nil || !l.cfg.Pieces.Records() || len(l.cfg.Pieces.Workers()) == 1 {
		return in.Rows, in.Query != nil, nil
	}
	frames, more, err := takeFrames(ctx, in.Table, in.Rows, firstChunkBytes)
	first := readFrames(in.Table, frames)
	return func(ctx context.Context) (*batch.Batch, error) {
		if b, err := first(ctx); b != nil || err != nil || !more {
			return b, err
		}
		return in.Rows(ctx)
	}, more, err
}

// insertInPieces returns nil if an INSERT has no rows, and no key by which it could be asked for again.
func (ld *load) insertInPieces(
	ctx context.Context, in *Insertion, target *infer.Target, rows storage.Stream,
) (*Receipt, error) {
	l, t := ld.loader, in.Table
	ld.id = pieces.Of(ctx).DeriveID(fmt.Sprint("insert ", t.ID, ld.screened(t)))
	sum, err := ld.writeInsertion(ctx, in, rows)
	if err != nil {
		return nil, err
	}
	warnOfExcluded(ctx, sum.Excluded)
	if len(sum.Segments) == 0 && in.Expect != 0 && in.Key == "" {
		return nil, nil
	}

	r, sizes, err := ld.loader.receipts().Measure(ctx, ld.identity(), t, sum.Segments)
	if err != nil {
		return nil, err
	}
	r.Excluded, r.RecordsIn = sum.Excluded, r.Accepted+sum.Excluded
	r.Statement = l.insertNote(&in.Statement)
	if err := ld.checkWrittenEntries(ctx, t, sum.Segments, r); err != nil {
		return nil, err
	}
	sealed, err := ld.join(ctx, ld.id, t, nil, func(d *storage.Draft) error { return d.File(receipt.FileName, r.Encode) })
	if err != nil {
		return nil, err
	}

	sealed.Segments, sealed.ColumnBytes = sum.Segments, sizes
	sealed.Rows, sealed.Bytes = r.Accepted, pieces.BytesOf(sum.Segments)
	for _, f := range sum.Files {
		sealed.Files = append(sealed.Files, storage.FileRef(f))
	}
	ld.started = time.Now().Add(-pieces.Of(ctx).Unclaimed(ld.started))
	return ld.propose(ctx, target, sealed, r, "")
}

func (ld *load) writeInsertion(ctx context.Context, in *Insertion, rows storage.Stream) (sum written, err error) {
	runner := ld.loader.cfg.Pieces
	task := writeTask{Table: catalog.TableText{Def: in.Table}, Into: ld.id}
	if q := in.Query; q != nil {
		if q.Restricted {
			pieces.Of(ctx).Withhold()
		}
		var all []pieces.Piece[writeTask]
		size := runner.SizeFor(ctx, "insert", pieces.BytesOf(q.Segments))
		for _, b := range runner.Cut(ld.snapshot(), q.Segments, size) {
			all = append(all, pieces.Piece[writeTask]{
				Input: task, Prepare: planFor(q, pieces.Selection{Segments: b.IDs()}), Bytes: b.Bytes, Near: b.Near,
			})
		}
		err = ld.writeWave(ctx, q, all, &sum)
		return sum, err
	}

	for size, more := firstChunkBytes, true; more && err == nil; size = min(2*size, maxChunkBytes) {
		var wave []pieces.Piece[writeTask]
		for more && len(wave) < min(len(runner.Workers()), maxWaveChunks) {
			if task.Rows.Frames, more, err = takeFrames(ctx, in.Table, rows, size); err != nil {
				return sum, err
			}
			wave = append(wave, pieces.Piece[writeTask]{Input: task, Fresh: true, Bytes: int64(len(task.Rows.Frames))})
		}
		err = ld.writeWave(ctx, nil, wave, &sum)
	}
	return sum, err
}

// writeWave adds the files of some pieces to sum, in their order. It stops as soon as a quota is exceeded.
func (ld *load) writeWave(ctx context.Context, q *pieces.Query, wave []pieces.Piece[writeTask], sum *written) error {
	results, size := make([]written, len(wave)), pieces.BytesOf(sum.Segments)
	err := ld.loader.steps.write.Each(ctx, "writing", wave, func(i int, out written, err error) error {
		if results[i] = out; q != nil {
			q.Account(out.Reading)
		}
		size += pieces.BytesOf(out.Segments)
		return cmp.Or(err, ld.checkQuotas(size))
	})
	for _, out := range results {
		sum.add(out)
	}
	ld.loader.discardOverQuota(err, ld.inserts.ID, ld.id)
	return err
}

// checkWrittenEntries reads back what other nodes have added to a list of people.
func (ld *load) checkWrittenEntries(ctx context.Context, t *schema.Table, segments []schema.Segment, r *Receipt) error {
	list := ld.followList(t)
	if list == nil {
		return nil
	}
	var columns []uint32
	for _, c := range t.Columns {
		columns = append(columns, c.ID)
	}
	for _, seg := range segments {
		seg.Parts = stored.AllParts(seg.Parts)
		if err := ld.loader.rows().Read(ctx, t, columns, []schema.Segment{seg}, list.Add); err != nil {
			return err
		}
	}
	return ld.checkInsertedEntries(ctx, list, t, r)
}
