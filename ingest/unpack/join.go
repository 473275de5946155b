package unpack

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// joiner writes the members of an archive, or the sheets of a workbook, as one file in UTF-8: the preamble and header
// of the first, the records of all, and the trailer of the last. Parquet files become JSON Lines.
type joiner struct {
	body   *Body
	cfg    *Config
	option string // member or sheet
	names  []string

	scratch *tempfile.File // the current part
	out     lineWriter
	first   *dialect.File
	input   dialect.Config // of the first
	parts   []joinedPart
	starts  []string // where each part begins
	notes   []string
}

// join replaces the body with its parts, which it opens and closes one at a time.
func (b *Body) join(
	ctx context.Context, cfg *Config, option string, names []string, open func(int) (*Body, error),
) error {
	joined := b.newSpool(cfg.TempDir)
	j := &joiner{body: b, cfg: cfg, option: option, names: names}
	j.out = lineWriter{to: bufio.NewWriterSize(joined, 64<<10), check: b.CheckSize}

	if err := j.out.write([]byte(spreadsheet.ByteOrderMark)); err != nil { // overrides encoding=
		return err
	}

	for i, name := range names {
		part, err := open(i)
		if err == nil {
			err = j.add(ctx, i, part)
		}
		part.Close()
		if e := errs.As(err); e != nil && e.Code == "empty-file" {
			j.note("%s %.200q is empty", option, name)
			continue
		} else if e != nil {
			e.Detail = fmt.Sprintf("%s %.200q: %s", option, name, e.Detail)
		}
		if err != nil {
			return err
		}
	}
	if err := j.out.to.Flush(); err != nil {
		return err
	}

	joined, err := j.unify(ctx, joined)
	if err != nil {
		return err
	}
	b.warn("%s were read as one file, to which line numbers refer: %s",
		plural.Count(len(names), option), list(j.starts))
	b.Warnings = append(b.Warnings, j.notes...)
	return b.descend(joined.Reader())
}

func (j *joiner) clearScratch() {
	j.scratch.Close()
	j.scratch = j.body.newSpool(j.cfg.TempDir)
}

func (j *joiner) note(format string, args ...any) {
	const maxNotes = 100
	switch {
	case len(j.notes) < maxNotes:
		j.notes = append(j.notes, fmt.Sprintf(format, args...))
	case len(j.notes) == maxNotes:
		j.notes = append(j.notes, "further warnings about the parts are not listed")
	}
}

func (j *joiner) add(ctx context.Context, i int, part *Body) error {
	input, err := part.input(j.cfg)
	if err != nil {
		return err
	}
	j.clearScratch()
	if _, err := io.Copy(j.scratch, part); err != nil {
		return err
	}
	file, evidence, err := j.examine(ctx, input)
	if err != nil {
		return err
	}
	if err := file.CheckSkipped(j.cfg.List, evidence.Trailer); err != nil { // the load will not see those lines
		return err
	}

	from, end := file.DataLine(), int64(math.MaxInt64)
	if j.first == nil {
		from, j.input = 1, input
	} else if file.BaseLine > 0 {
		part.warn("skipped %s above the header", plural.Count(file.BaseLine, "line"))
	}
	if n := len(evidence.Trailer); n > 0 && i < len(j.names)-1 {
		end = evidence.Trailer[n-1].Line
		part.warn("set aside %s as a trailer; declare trailer=0 if that is wrong", plural.Count(n, "record"))
	}
	if err := j.admit(part, file); err != nil {
		return err
	}

	for _, warning := range part.Warnings {
		j.note("%s %.200q: %s", j.option, j.names[i], warning)
	}
	j.starts = append(j.starts, fmt.Sprintf("%.200q from line %d", j.names[i], j.out.lines+1))
	if file.Parquet != nil {
		return j.copyRows(file)
	}
	j.recordPart(file, evidence)
	text, err := source.NewText(j.scratch.Reader(), source.Charset(file.Dialect.Charset), "")
	if err != nil {
		return err
	}
	return j.out.copyLines(text, from, end)
}

// examine finds the layout, charset and trailer of the current part, as a load of it alone would.
func (j *joiner) examine(ctx context.Context, input dialect.Config) (*dialect.File, *infer.Evidence, error) {
	if input.Format == source.Parquet {
		file, err := dialect.OpenParquet(ctx, j.scratch.Reader(), input)
		return file, &infer.Evidence{}, err
	}

	file, err := dialect.Open(source.NewReadAhead(ctx, j.scratch.Reader(), io.Discard), input)
	if err != nil {
		return nil, nil, err
	}
	defer file.Close()
	evidence, err := infer.Examine(ctx, file)
	return file, evidence, err
}

// admit checks a part against the first one, which describes the whole.
func (j *joiner) admit(part *Body, file *dialect.File) error {
	b, first := j.body, j.first
	if first == nil {
		j.first, b.Container = file, part.Container
		b.decimal, b.thousands = part.decimal, part.thousands
		if file.Parquet != nil {
			b.Container.Columns = file.Parquet.Columns()
		}
		return nil
	}

	var what string
	switch {
	case file.Dialect.Format != first.Dialect.Format || part.Container.Sheet != b.Container.Sheet:
		what = "format"
	case file.IsJSON(): // each line names its own columns
	case !slices.EqualFunc(file.Names, first.Names, strings.EqualFold):
		what = "header"
	case file.Dialect.Delimiter != first.Dialect.Delimiter || file.TrailingDelimiter != first.TrailingDelimiter:
		what = "delimiter"
	case file.Parquet != nil && !reflect.DeepEqual(file.Parquet.Columns(), first.Parquet.Columns()):
		what = "schema"
	}
	if what != "" {
		return j.errPartsDiffer("its %s differs from that of the first %s", what, j.option)
	}

	all := slices.Concat(b.Container.TextFields, part.Container.TextFields)
	slices.Sort(all)
	b.Container.TextFields = slices.Compact(all)
	return nil
}

func (j *joiner) errPartsDiffer(format string, args ...any) error {
	return errs.New(errs.Meaning, "parts-differ", format, args...).
		WithHint("narrow the glob, or load %s one by one with %s=NAME and mode=append", listNames(j.names), j.option)
}

func (j *joiner) copyRows(file *dialect.File) error {
	var ch csvscan.Chunk
	for {
		if err := file.Parquet.Next(&ch); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		for i := range ch.Records {
			j.out.lines++
			if err := j.out.write(append(file.Parquet.Raw(&ch, &ch.Records[i]), '\n')); err != nil {
				return err
			}
		}
	}
}
