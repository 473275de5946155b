package ingest

import (
	"context"
	"io"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/failpoint"
)

// inspect is the first pass of an inferred load: it spools the body and examines every cell. Afterwards ld.evidence is
// set, and ld.input is pinned to the dialect that it found.
func (ld *load) inspect(ctx context.Context, body io.Reader) error {
	file, err := ld.openBody(ctx, body)
	if err != nil {
		return err
	}
	defer file.Close()

	if ld.evidence, err = ld.examine(ctx, file); err != nil {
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
func (ld *load) openBody(ctx context.Context, r io.Reader) (*dialect.File, error) {
	ld.spool = tempfile.New(ld.loader.cfg.TempDir)
	failpoint.Hit("load/spool-made")

	body := source.NewReadAhead(ctx, r, ld.spool)
	if ld.input.Format != source.Parquet {
		return dialect.Open(body, ld.input)
	}
	defer body.Close()
	if _, err := io.Copy(&ld.progress, body); err != nil {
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
