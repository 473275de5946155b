package ingest

import (
	"context"
	"errors"
	"io"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/failpoint"
)

// inspect is the first pass of a load: it spools the body and examines every cell. Afterwards ld.evidence is set, and
// ld.input is pinned to the dialect that it found.
func (ld *load) inspect(ctx context.Context) error {
	ld.spool = ld.writer.Sort.Shared.NewFile(ld.loader.cfg.TempDir)
	failpoint.Hit("load/spool-made")
	file, err := ld.openBody(ctx)
	if err != nil {
		return err
	}
	defer func() { file.Close() }()

	ld.evidence, err = ld.examine(ctx, file)
	if errors.Is(err, dialect.ErrOtherKeys) {
		var again *dialect.File
		if again, err = ld.reopen(ctx, file); err == nil {
			file = again
			ld.evidence, err = ld.examine(ctx, file)
		}
	}
	if err != nil {
		return err
	}
	ld.sha, ld.headings = ld.body.Digest(), file.Headings

	ld.evidence.Warnings = append(ld.evidence.Warnings, file.PathWarnings()...)
	ld.input = ld.input.Pinned(file)
	if file.NeedsReexamination() {
		return ld.reexamine(ctx)
	}
	return nil
}

// openBody opens the body so that reading it fills the spool.
func (ld *load) openBody(ctx context.Context) (*dialect.File, error) {
	body := source.NewReadAhead(ctx, ld.body, ld.spool)
	if ld.input.Format != source.Parquet {
		cfg := ld.input
		cfg.GuessKeys = ld.maySpeculate()
		return dialect.Open(body, cfg)
	}
	defer body.Close()
	if _, err := io.Copy(&ld.progress, body); err != nil { // it is read from its end
		return nil, err
	}
	return ld.openSpool(ctx)
}

// reopen receives the rest of a file whose first pass has ended early, and begins it anew.
func (ld *load) reopen(ctx context.Context, file *dialect.File) (*dialect.File, error) {
	defer file.Close()
	if err := file.Skip(); err != nil {
		return nil, err
	}
	return ld.openSpool(ctx)
}

// openSpool opens the complete spool for another pass.
func (ld *load) openSpool(ctx context.Context) (file *dialect.File, err error) {
	if ld.input.Format == source.Parquet {
		file, err = dialect.OpenParquet(ctx, ld.spool.Reader(), ld.input)
	} else {
		file, err = dialect.Open(source.NewReadAhead(ctx, ld.spool.Reader(), io.Discard), ld.input)
	}
	if err != nil || !ld.wide.begun {
		return file, err
	}
	return ld.unpivot(file)
}

// examine collects the evidence of a whole file, converting it speculatively at the same time if possible.
func (ld *load) examine(ctx context.Context, file *dialect.File) (*infer.Evidence, error) {
	collector, err := infer.NewCollector(file)
	if err != nil {
		return nil, err
	}
	if ld.startSpeculation(ctx, file, collector) {
		return ld.runSpeculation(ctx)
	}

	reader := rows.Scan(ctx, file)
	defer reader.Close()
	if err := collector.Drain(reader, func() { ld.reportInspection(reader, collector) }); err != nil {
		return nil, err
	}
	return collector.Finish(reader), nil
}

func (ld *load) reportInspection(reader *rows.Reader, collector *infer.Collector) {
	ld.progress.update(Progress{
		Phase: PhaseInspect, Bytes: reader.Counts.Bytes,
		Rows: reader.Counts.Records, Rejects: collector.Malformed(),
	})
}
