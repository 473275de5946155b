package encode

import (
	"io"
	"net/http"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// Format is the name of a response format, as in format=.
type Format string

// The formats.
const (
	JSON    Format = "json"
	NDJSON  Format = "ndjson"
	CSV     Format = "csv"
	TSV     Format = "tsv"
	Arrow   Format = "arrow"
	Parquet Format = "parquet"
	Feather Format = "feather"
	XLSX    Format = "xlsx"
	Table   Format = "table"
)

// Formats lists the supported formats.
func Formats() []Format {
	return []Format{JSON, NDJSON, CSV, TSV, Arrow, Parquet, Feather, XLSX, Table}
}

// ContentType is the media type that a format is sent as.
func (f Format) ContentType() string {
	switch f {
	case JSON:
		return "application/json"
	case NDJSON:
		return "application/x-ndjson"
	case CSV:
		return "text/csv; charset=utf-8; header=present"
	case TSV:
		return "text/tab-separated-values; charset=utf-8"
	case Arrow:
		return "application/vnd.apache.arrow.stream"
	case Parquet:
		return "application/vnd.apache.parquet"
	case Feather:
		return "application/vnd.apache.arrow.file"
	case XLSX:
		return spreadsheet.MediaType
	}
	return "text/plain; charset=utf-8"
}

// ServedAsFile reports whether a result is encoded completely before it is sent. Readers of a URL need ranges, and a
// workbook can exceed Excel's limits at any row, which deserves a proper error.
func (f Format) ServedAsFile(method string) bool {
	return f == XLSX || method != http.MethodPost && (f == Parquet || f == Feather)
}

// Extension is the file name extension of a format, with its dot.
func (f Format) Extension() string {
	if f == Table {
		return ".txt"
	}
	return "." + string(f)
}

// Writer encodes one result. Batch is called for each batch and Finish once after the last; a result that fails in the
// middle gets no Finish.
type Writer interface {
	Batch(b *batch.Batch) error
	Finish(Footer) error
}

// Footer is the metadata known at the end of a result. Formats that cannot represent it omit it.
type Footer struct {
	Rows     int64
	Stats    []byte // a JSON object
	Warnings []byte // a JSON array, nil when there is none
}

// Options configures a Writer.
type Options struct {
	Defuse bool // CSV and TSV: add a byte order mark, and escape cells that a spreadsheet would run as formulas

	Zone    *time.Location // in which a workbook or table shows times; nil is UTC
	TempDir string         // where a large workbook is spooled

	NoElapsed bool // the statistics give 0 for the time
	Doubles   bool // decimals become doubles
	Footnotes bool // a table ends with the warnings

	Layout *Layout // may be nil; only for a format that TakesLayout

	// Warnings is Footer.Warnings as far as it is known before the rows, where Arrow has its metadata.
	Warnings []byte
}

// Release frees what a Writer holds, whether or not it has finished.
func Release(w Writer) {
	if d, ok := w.(doublesWriter); ok {
		w = d.Writer
	}
	if l, ok := w.(layoutWriter); ok {
		w = l.Writer
	}
	if x, ok := w.(xlsxWriter); ok {
		x.w.Discard()
	}
}

// New returns a Writer that encodes to w in format f. The caller calls Release, and closes w.
func New(f Format, w io.Writer, fields []batch.Field, opts Options) (Writer, error) {
	if opts.Doubles {
		return newDoubles(f, w, fields, opts)
	}
	if opts.Layout == nil {
		return newWriter(f, w, fields, opts)
	}

	if err := opts.Layout.Check(len(fields)); err != nil {
		return nil, err
	}
	inner, err := newWriter(f, w, opts.Layout.fields(fields), opts)
	return layoutWriter{inner, opts.Layout.Columns}, err
}

func newWriter(f Format, w io.Writer, fields []batch.Field, opts Options) (Writer, error) {
	switch f {
	case JSON:
		return newJSON(w, fields), nil
	case NDJSON:
		return newNDJSON(w, fields), nil
	case CSV:
		return newCSV(w, fields, opts), nil
	case TSV:
		return newTSV(w, fields, opts), nil
	case Table:
		return newTable(w, fields, opts), nil
	case Arrow:
		return newArrow(w, fields, opts.Warnings), nil
	case Feather:
		return newFeather(w, fields, opts.Warnings)
	case XLSX:
		return newXLSX(w, fields, opts)
	case Parquet:
		return newParquet(w, fields), nil
	}
	return nil, errs.New(errs.Invalid, "bad-format", "there is no format %q", f).
		WithHint("use json, ndjson, csv, tsv, arrow, parquet, feather, xlsx or table")
}

// flushBytes is the buffer size at which text is written out.
const flushBytes = 64 << 10

// sink buffers appended text.
type sink struct {
	w       io.Writer
	buf     []byte
	columns []printedColumn // of the current batch
}

func (s *sink) full() bool { return len(s.buf) >= flushBytes }

func (s *sink) flush() error {
	if len(s.buf) == 0 {
		return nil
	}
	_, err := s.w.Write(s.buf)
	s.buf = s.buf[:0]
	return err
}

// rows calls row for every selected row of b, flushing when the buffer fills and at the end.
func (s *sink) rows(b *batch.Batch, row func(i int)) error {
	if b.Sel != nil {
		for _, i := range b.Sel {
			if row(int(i)); s.full() {
				if err := s.flush(); err != nil {
					return err
				}
			}
		}
		return s.flush()
	}

	for i := range b.Len {
		if row(i); s.full() {
			if err := s.flush(); err != nil {
				return err
			}
		}
	}
	return s.flush()
}
