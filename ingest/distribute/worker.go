package distribute

import (
	"bufio"
	"context"
	"io"

	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Store creates drafts; *storage.Store implements it.
type Store interface {
	Begin(ctx context.Context, id schema.ID, table *schema.Table, opts storage.DraftOptions) (*storage.Draft, error)
}

// Worker converts runs for coordinators. It is safe for concurrent use.
type Worker struct {
	Store Store
	Sort  sink.Config
	Debug rows.Debug
}

// Serve converts one run and writes the response, leaving nothing on this node. If the conversion fails it closes
// request, which must interrupt a blocked read.
func (w *Worker) Serve(ctx context.Context, request io.ReadCloser, response io.Writer) error {
	t, err := readTask(request)
	if err != nil {
		return err
	}
	if _, err := response.Write([]byte{protocolVersion}); err != nil {
		return err
	}
	out := &responseWriter{w: response}
	defer out.startHeartbeat(ctx)()

	t.rejects.Dir = w.Sort.TempDir
	defer t.rejects.Close()
	t.start(ctx, w.Debug)
	defer t.reader.Close()

	if err := w.write(ctx, t, out); err != nil {
		request.Close()
		return err
	}
	return nil
}

// write streams the task's segments, then its rejects and result.
func (w *Worker) write(ctx context.Context, t *task, out *responseWriter) error {
	s := t.spec
	opts := storage.DraftOptions{Source: s.Source, Period: s.Period, For: s.Delivery, OnDurable: out.segment}
	draft, err := w.Store.Begin(ctx, schema.NewID(), s.Table, opts)
	if err != nil {
		return err
	}
	defer draft.Abort()

	if err := sink.Write(ctx, w.Sort, draft, s.Table, t.nextBatch); err != nil {
		return err
	}
	if _, err := t.totals.Verify(ctx, s.Delivery, draft); err != nil {
		return err
	}
	if t.rejects.Count > 0 {
		if err := t.rejects.CopyTo(out); err != nil {
			return err
		}
	}
	return out.result(newResult(t, draft))
}

// task is a worker's state for one run.
type task struct {
	spec      *spec
	file      *dialect.File
	plan      *convert.Plan
	reader    *rows.Reader
	collector *infer.Collector
	totals    *sink.Totals
	roles     *check.Roles
	rejects   reject.Log
	screen    *exclude.Screen
	lines     *exclude.Lines
	numbering sink.LineCounter
}

// readTask reads a request up to its first span.
func readTask(request io.Reader) (*task, error) {
	in := bufio.NewReaderSize(request, 256<<10)
	s, err := readSpec(in)
	if err != nil {
		return nil, err
	}
	file, target, err := s.open(in)
	if err != nil {
		return nil, err
	}

	t := &task{spec: s, file: file, totals: sink.NewTotals(s.Table)}
	if t.plan, err = target.Plan(file); err != nil {
		return nil, err
	}
	t.totals.Dates = slots.NewDateCheck(s.Period, s.Table, t.plan.Fields, t.plan.Rules.Zone)
	t.totals.Tests = drift.NewProfile(s.Table, s.Measured)
	t.roles = check.NewRoles(s.Roles, s.Table, file, t.plan.Fields)
	if t.screen = exclude.New(s.Erased, s.Table, s.Source); t.screen != nil {
		t.lines = t.screen.Lines(reject.EditorOf(file, s.Table, s.Fields))
	}
	if t.collector, err = infer.NewCollector(file); err != nil {
		return nil, err
	}
	return t, nil
}

func (t *task) start(ctx context.Context, debug rows.Debug) {
	cfg := rows.Config{Plan: t.plan, Offloader: rows.NoOffload{}, Debug: debug}
	if t.spec.Infer {
		cfg.Watch = t.collector.StartWatch()
	}
	t.reader = rows.Convert(ctx, t.file, cfg)
}

// nextBatch is a storage.Stream. It applies no reject limit: only the coordinator knows the whole file.
func (t *task) nextBatch(ctx context.Context) (*batch.Batch, error) {
	for ctx.Err() == nil {
		chunk, err := t.reader.Next()
		if chunk == nil {
			return nil, err
		}
		if t.spec.Infer {
			t.collector.ObserveConverted(chunk)
		}

		t.totals.Excluded += t.screen.Converted(chunk.Result)
		t.totals.AddConverted(chunk.Result)
		t.roles.Add(&chunk.Chunk, chunk.Result)
		for _, r := range chunk.Result.Rejects {
			record := reject.Describe(&chunk.Chunk, r, t.spec.Table, t.file, reject.MaxRawBytes)
			t.lines.Blank(&record)
			if err := t.rejects.Add(record); err != nil {
				return nil, err
			}
		}
		if b := chunk.Batch(sink.Sorts(t.spec.Table)); b.Len > 0 {
			return t.numbering.Number(t.spec.Table, b, chunk.FirstLine()), nil
		}
	}
	return nil, ctx.Err()
}
