package ingest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"time"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// A file with an unclear header is kept as a held delivery without rows; see catalog.Delivery.HasQuestion. All its
// lines are stored as rejected lines are, so that the same rights guard them, and an erasure blanks a patient's.

// keptUploadFile names the side file that has a keptUpload.
const keptUploadFile = "upload.json"

// keptUpload is what a load needs beside the kept lines.
type keptUpload struct {
	Parameters map[string]string `json:"parameters"`
	Extraction unpack.Extraction `json:"extraction"`
	HasRival   bool              `json:"has_rival,omitempty"` // see Request
}

// keep holds the file of a load until its question is answered. It returns the question as an error where the file
// cannot wait: the people on a list must be hidden at once, and a node of the last release would approve it as empty.
func (ld *load) keep(ctx context.Context, u *unclearHeader) (*Receipt, error) {
	req, snap := ld.req, ld.snapshot()
	t, exists := snap.Table(req.Table)
	if !exists || t.Reference || ld.followList(t) != nil || req.answer != nil || !snap.ExcludesLastRelease() {
		return nil, u
	}
	u.question.Expires = time.Now().Add(catalog.QuestionLifetime).UTC().Truncate(time.Second)
	r := &Receipt{
		DeliveryID: ld.id, Table: t.Name, Source: req.Source, Period: req.Period, LoadedAt: time.Now().UTC(),
		Columns: []receipt.Column{}, Segments: []receipt.Segment{}, Rehearsal: req.Rehearse,
	}
	ld.describeKept(r, u)
	if !req.Rehearse {
		var err error
		if r, err = ld.holdLines(ctx, t, u); err != nil {
			return nil, err
		}
	}
	r.State, r.HeldFor, r.Question = receipt.StateHeld, questionReason, u.question
	return r, nil
}

// questionReason goes into the catalog's log, so it quotes nothing of the file.
const questionReason = "its headings are new, and a question about them needs an answer"

func (ld *load) describeKept(r *Receipt, u *unclearHeader) {
	r.SHA256, r.BytesIn, r.Question = ld.sha, ld.body.Bytes(), u.question.WithoutCells()
	r.FileName, r.SentBy = keptFileName(ld.req.FileName), ld.sender.Principal().Name
	r.Dialect, r.HeaderLine, r.Member, r.Sheet = u.file.Dialect, u.file.HeaderLine, ld.body.Member, ld.body.Sheet
	r.Warnings, r.Notes = append([]string{}, ld.body.Warnings...), ld.body.Notes
	r.Mapping = map[string]string{"columns": u.question.Columns} // it tells an erasure which cell is the patient
}

func (ld *load) holdLines(ctx context.Context, t *schema.Table, u *unclearHeader) (*Receipt, error) {
	req := ld.req
	if req.Admit != nil {
		if err := req.Admit(req.Source, req.Period, ld.sha); err != nil {
			return nil, err
		}
	}
	upload := keptUpload{Extraction: ld.body.Extraction(), HasRival: req.HasRival}
	upload.Parameters = maps.Collect(maps.All(req.params))
	if u.file.Parquet != nil { // its rows are kept as JSON Lines
		upload.Extraction.Container.Columns = u.file.Parquet.Columns()
	}
	if req.Options.Charset != "" {
		upload.Parameters["encoding"] = req.Options.Charset
	}
	delete(upload.Parameters, "filename") // the receipt has it, where an erasure reaches it

	spec := write.Spec{Table: t, ID: ld.id, Source: req.Source, Period: req.Period, Durability: ld.durability}
	d, err := ld.writer.WriteDelivery(ctx, spec, stored.NoRows, func(r *Receipt, draft *write.Draft) error {
		ld.describeKept(r, u)
		lines := ld.writer.ScreenOfLines(draft.Screen, t, new(r.Delivery(t.ID)), r)
		r.Scrub(lines, t)
		return cmp.Or(
			draft.Files.File(reject.FileName, func(w io.Writer) error { return ld.copyLines(ctx, w, u, lines) }),
			draft.Files.File(keptUploadFile, func(w io.Writer) error { return json.NewEncoder(w).Encode(upload) }))
	})
	if err != nil {
		return nil, err
	}
	if req.Intent != nil {
		if err := req.Intent(ld.id); err != nil {
			return nil, fmt.Errorf("record the intent to hold delivery %s: %w", ld.id, err)
		}
	}
	return ld.loader.holdWithoutRows(ctx, d, ld.durability, catalog.QuestionOptions(), questionReason, ld.started)
}

// holdWithoutRows holds a delivery that is added to its slot, so that it replaces nothing, whatever arrives meanwhile.
func (l *Loader) holdWithoutRows(
	ctx context.Context, d *write.Delivery, durability write.Durability, options schema.Digest, reason string,
	started time.Time,
) (*Receipt, error) {
	t := d.Table
	commit := catalog.CommitDelivery{
		Delivery: d.Receipt.Delivery(t.ID), Expect: t.Version, Force: true,
		StartedAt: txn.StartedAt(ctx, l.writer.Snapshot(), started),
	}
	commit.Delivery.Options, commit.Delivery.Screened, commit.Delivery.Append = options, d.Screened, true
	write.DescribeFiles(&commit.Delivery, t, d.Sealed)
	if err := l.writer.Recheck(ctx, t, &commit); err != nil {
		return nil, err
	}

	tx := l.committer.Begin()
	res, err := tx.Commit(ctx, &catalog.HoldDelivery{Commit: commit, Reason: reason, At: time.Now().UnixMicro()})
	if err != nil {
		if res, err = tx.ResolveDelivery(ctx, err, t.ID, commit.Delivery.ID); err != nil {
			return nil, err
		}
	}
	if err := l.writer.AwaitHold(ctx, durability, res.Delivery, l.writer.Snapshot().Index()); err != nil {
		return nil, err
	}
	r, err := l.writer.Receipts().ForCaller(ctx, l.writer.Caller(ctx), res.Delivery.ID)
	if err == nil {
		r.Duplicate = res.Duplicate
	}
	return r, err
}

// copyLines writes the whole text of the spool as rejected lines, with its header and whatever stands around the
// table. The answer's load then finds the same layout as this one.
func (ld *load) copyLines(ctx context.Context, w io.Writer, u *unclearHeader, erased *exclude.Lines) error {
	scanner, raw, mark, err := ld.scanLines(ctx, u.file)
	if err != nil {
		return err
	}
	log := reject.Log{Dir: ld.loader.cfg.TempDir}
	defer log.Close()

	var chunk csvscan.Chunk
	for ctx.Err() == nil {
		if err := scanner.Next(&chunk); errors.Is(err, io.EOF) {
			return log.CopyTo(w)
		} else if err != nil {
			return err
		}
		for i := range chunk.Records {
			rec := &chunk.Records[i]
			if rec.Fault == csvscan.FaultTooLong { // only its beginning could be kept
				return u
			}
			line := reject.Line(rec.Line, mark+string(raw(&chunk, rec)))
			erased.Blank(&line)
			if err := log.Add(line); err != nil {
				return err
			}
			mark = ""
		}
	}
	return ctx.Err()
}

type rawRecord func(*csvscan.Chunk, *csvscan.Record) []byte

// scanLines opens the spool as UTF-8. mark is the byte order mark by which that text overrules a declared encoding.
func (ld *load) scanLines(
	ctx context.Context, sent *dialect.File,
) (_ dialect.Scanner, _ rawRecord, mark string, _ error) {
	if sent.Parquet != nil {
		file, err := dialect.OpenParquet(ctx, ld.spool.Reader(), ld.input)
		if err != nil {
			return nil, nil, "", err
		}
		return file.Scanner, file.Parquet.Raw, "", nil
	}

	text, err := source.NewText(ld.spool.Reader(), ld.input.Charset, "")
	if err != nil {
		return nil, nil, "", err
	}
	if text.Marked || text.Charset != source.UTF8 {
		mark = "\ufeff"
	}
	syntax := csvscan.Dialect{Delimiter: '\t'} // any that has no quotes splits JSON Lines into lines
	if sent.Dialect.Format == "" {
		syntax = sent.Dialect.CSV()
	}
	return csvscan.New(text, syntax, sent.Limits.LineBytes), (*csvscan.Chunk).Raw, mark, nil
}

// closeKept rejects the kept files whose content has been loaded, by an answer or by sending it again with columns=.
// The load stands whatever happens here, and a further answer is a duplicate.
func (l *Loader) closeKept(ctx context.Context, t *schema.Table, loaded *Receipt, content schema.Digest) {
	for _, h := range l.cfg.Catalog.Snapshot().HeldOf(t.ID) {
		d := &h.Delivery
		if h.Rejected || !d.HasQuestion() || d.Source != loaded.Source || d.SHA256 != content {
			continue
		}
		_, err := l.committer.Propose(ctx, &catalog.DecideDelivery{
			Delivery: d.ID, Reason: catalog.LoadedAsReason(loaded.DeliveryID),
			By: l.writer.Caller(ctx).Principal().Name, At: time.Now().UnixMicro(),
		})
		if err != nil {
			l.cfg.Logger.Warn("cannot close an answered question", "delivery", d.ID, "error", err)
		}
	}
}

func (p *part) hasQuestion() bool { return p.survey != nil && p.survey.unclear != nil }

// keep is load.keep for a file of a split upload, which is kept whole.
func (s *splitting) keep(ctx context.Context, p *part) (*Receipt, error) {
	ld := p.survey.ld
	ld.req.Period, ld.req.Rehearse, ld.req.FileName = p.Period, s.req.Rehearse, p.survey.name
	return s.loader.audited(ctx, ld.req, func() (*Receipt, error) {
		r, err := ld.keep(ctx, p.survey.unclear)
		ld.sender.conclude(r, err)
		return r, write.Classify(ctx, err)
	})
}
