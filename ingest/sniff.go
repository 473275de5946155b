package ingest

import (
	"context"
	"io"
	"math"
	"os"
	"slices"
	"strconv"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/storage/schema"
)

// Sniffed describes how a file would be loaded.
type Sniffed = infer.Sniffed

// Sniff reads all of r and reports how it would be loaded. It needs no server.
func Sniff(ctx context.Context, r io.Reader, opts Options) (*Sniffed, error) {
	if err := opts.Validate(); err != nil {
		return nil, err
	}
	body, err := unpack.Open(ctx, r, opts.unpackConfig())
	if err != nil {
		return nil, err
	}
	defer body.Close()

	format, err := body.PickFormat(&opts.Options)
	if err != nil {
		return nil, err
	}
	sniff := sniffText
	switch format {
	case source.JSONLines:
		sniff = sniffJSON
	case source.Parquet:
		sniff = sniffParquet
	}
	s, err := sniff(ctx, body, dialect.Config{
		Options: opts.Options, Format: format, Verbatim: opts.TextTypes, Container: body.Container,
	})
	if err != nil {
		return nil, err
	}

	s.Rows, s.Sample = s.Sample, s.Sample[:min(len(s.Sample), dialect.SampleRows)]
	s.Bytes, s.SHA256 = body.Bytes(), body.Digest()
	s.Member, s.Sheet, s.Warnings = body.Member, body.Sheet, append(s.Warnings, body.Warnings...)
	s.Notes = append(s.Notes, body.Notes...)
	if opts.TextTypes {
		for i := range s.Columns {
			s.Columns[i].Type = schema.TypeVarchar
		}
	}
	return s, nil
}

func sniffText(ctx context.Context, body io.Reader, cfg dialect.Config) (*Sniffed, error) {
	s, _, err := sniffPass(ctx, body, cfg)
	return s, err
}

// sniffJSON spools the lines, because they may have to be examined twice.
func sniffJSON(ctx context.Context, body io.Reader, cfg dialect.Config) (*Sniffed, error) {
	spool, err := os.CreateTemp("", "assay-sniff-")
	if err != nil {
		return sniffText(ctx, body, cfg) // a read-only container still gets its preview
	}
	defer os.Remove(spool.Name())
	defer spool.Close()

	s, file, err := sniffPass(ctx, io.TeeReader(body, spool), cfg)
	if err != nil || !file.NeedsReexamination() {
		return s, err
	}
	return sniffText(ctx, io.NewSectionReader(spool, 0, math.MaxInt64), cfg.Pinned(file))
}

func sniffPass(ctx context.Context, body io.Reader, cfg dialect.Config) (*Sniffed, *dialect.File, error) {
	file, err := dialect.Open(source.NewReadAhead(ctx, body, io.Discard), cfg)
	if err != nil {
		return nil, nil, err
	}
	defer file.Close()

	sample := file.Sampler()
	s, err := sniffFile(ctx, file)
	if err != nil {
		return nil, nil, err
	}
	s.Warnings = append(s.Warnings, file.PathWarnings()...)
	s.Sample = sample()
	s.Sample = s.Sample[:min(int64(len(s.Sample)), s.Records)] // without the trailer
	return s, file, nil
}

func sniffParquet(ctx context.Context, body io.Reader, cfg dialect.Config) (*Sniffed, error) {
	spool := tempfile.New("")
	defer spool.Close()

	input := source.NewReadAhead(ctx, body, io.Discard)
	defer input.Close()
	if _, err := io.Copy(spool, input); err != nil {
		return nil, err
	}
	return sniffStoredParquet(ctx, spool, cfg)
}

func sniffStoredParquet(ctx context.Context, spool *tempfile.File, cfg dialect.Config) (*Sniffed, error) {
	file, err := dialect.OpenParquet(ctx, spool.Reader(), cfg)
	if err != nil {
		return nil, err
	}
	s, err := sniffFile(ctx, file)
	if err != nil {
		return nil, err
	}
	if file, err = dialect.OpenParquet(ctx, spool.Reader(), cfg); err != nil {
		return nil, err
	}
	s.Sample = dialect.FirstRows(file.Scanner)
	return s, nil
}

// sniffFile examines an opened file to its end.
func sniffFile(ctx context.Context, file *dialect.File) (*Sniffed, error) {
	e, err := infer.Examine(ctx, file)
	if err != nil {
		return nil, err
	}

	s := &Sniffed{
		Dialect: file.Dialect, Headings: file.Headings, Evidence: slices.Concat(file.Evidence, e.Findings.Evidence),
		Records: e.Counts.Records, Blank: e.Counts.Blank, Header: e.Counts.Header,
		Preamble: file.BaseLine, Trailer: e.Counts.Trailer, Aside: slices.Concat(file.Preamble, e.Trailer),
		Rejected: e.Malformed.Count, Problems: e.Malformed.Kinds, Rejects: e.Malformed.First,
		Warnings: append([]string{}, slices.Concat(file.Warnings, e.Findings.Warnings, e.Warnings)...),
		Notes:    slices.Clone(file.Renames),
	}
	if n := len(e.Trailer); n > 0 && file.Dialect.Trailer == nil {
		s.Evidence = append(s.Evidence, dialect.Evidence{
			What:       "trailer",
			Value:      strconv.Itoa(n),
			Confidence: 0.8,
			Line:       e.Trailer[n-1].Line,
			Why:        "the last records look like totals or an end mark, not like rows",
		})
	}

	for i, o := range e.Columns() {
		evidence, remarks := infer.Explain(file.Names[i], &o)
		for j, n := range slices.DeleteFunc(o.Notes, func(n convert.Note) bool { return !n.Warn }) {
			if n.Weight == convert.Routine {
				s.Notes = append(s.Notes, remarks[j])
			} else {
				s.Warnings = append(s.Warnings, remarks[j])
			}
		}
		if q := o.Question; q != nil && !q.ShortYears {
			refusal := infer.Question{Question: q, Column: file.Names[i]}.Refusal(&dialect.Options{})
			s.Warnings = append(s.Warnings, "a source's first load may be refused: "+refusal.Detail)
		}
		s.Columns = append(s.Columns, infer.SniffColumn{
			Name:     file.Names[i],
			Type:     o.Type,
			Nulls:    o.Nulls,
			Line:     o.Line,
			Example:  o.Cell,
			Form:     o.Form.String(),
			Evidence: evidence,
			OddCells: o.Form.Comparator || o.Form.KeepText,
		})
	}
	return s, nil
}
