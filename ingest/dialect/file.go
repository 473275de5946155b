package dialect

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/ingest/parquetscan"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// headBytes is how much of a file is examined for its dialect and header. Types never depend on it.
const headBytes = 1 << 20

// Scanner splits a file into records.
type Scanner interface {
	// Next fills a chunk. It returns io.EOF at the end.
	Next(c *csvscan.Chunk) error
	// Offset returns the number of bytes consumed by the chunks so far.
	Offset() int64
}

// File is an opened file: its dialect, the evidence for it, and a scanner positioned after the preamble.
type File struct {
	Dialect  Dialect
	Evidence []Evidence
	Warnings []string
	Limits   Limits

	Names      []string // unique field names
	Width      int      // fields per record
	Supplied   []string // columns that the load fills with constants, so the file need not have them
	HasHeader  bool     // the scanner's first record is the header
	HeaderLine string   // verbatim
	Preamble   []SkippedLine

	// The scanner's positions are relative to the end of the byte order mark and the preamble.
	BaseOffset int64
	BaseLine   int64

	TrailingDelimiter bool // records end with a delimiter, but the header does not
	DecimalDeclared   bool // columns cannot prove another decimal separator
	Corrections       bool // see Config

	Scanner Scanner
	Parquet *parquetscan.Scanner // the Scanner, if the file is Parquet
	json    *jsonscan.Scanner    // the Scanner, if the file is JSON Lines

	input   *source.ReadAhead
	head    []byte // the first bytes to be scanned, until ReleaseHead
	whole   bool   // head is the entire file
	trailer *trailerDetector
	table   *schema.Table // decides how nested JSON values are read

	mapping map[string]*string
	mapped  bool   // the mapping named at least one field
	ignored []bool // per field; nil if none is

	charsetDeclared bool
	guessedUTF16    bool
}

// Close stops reading the input.
func (f *File) Close() {
	if f.input != nil {
		f.input.Close()
	}
}

// openCSV detects the charset, dialect and header. table may be nil; it helps to recognize a header.
func (f *File) openCSV(r io.Reader, charset source.Charset, opts *Options, table *schema.Table) error {
	chars, begun, err := f.decode(r, charset, opts)
	if err != nil {
		return err
	}

	head, whole := begun.head, begun.whole()
	if len(head) == 0 {
		return errs.New(errs.Invalid, "empty-file", "the file is empty")
	}
	if head, err = f.decideDialect(head, whole, begun, opts, table); err != nil {
		return err
	}

	f.explainCharset(chars, opts)
	f.Dialect.Charset = string(chars.Charset)
	if err := f.readHeader(head, whole, opts, table); err != nil {
		return err
	}
	if f.Dialect.Trailer == nil {
		f.trailer = &trailerDetector{width: f.Width, escape: f.Dialect.CSV().Escape, pattern: trailerPattern()}
	}
	f.Scanner, f.head, f.whole = csvscan.New(begun, f.csvDialect(), f.Limits.LineBytes), head, whole
	return nil
}

// decideDialect decides on the dialect and skips the preamble.
func (f *File) decideDialect(
	head []byte, whole bool, r *peeker, opts *Options, table *schema.Table,
) (rest []byte, err error) {
	g := detectDialect(head, whole, opts)
	if f.Dialect, err = opts.Apply(g.dialect); err != nil {
		return nil, err
	}

	f.DecimalDeclared = opts.Decimal != ""
	if f.Dialect.LineEnd = lineEnds(head); f.Dialect.LineEnd != "" {
		g.explain("line_end", f.Dialect.LineEnd, certain, 0, "counted in the first %d bytes", len(head))
	}
	if opts.Skip == "" {
		f.Dialect.Skip = f.detectPreamble(head, whole, g, table)
	} else {
		g.explain("preamble", opts.Skip, certain, 0, "declared")
	}

	f.Evidence = append(f.Evidence, g.evidence...)
	if f.Dialect.Skip == 0 {
		return head, nil
	}

	lines, n, ok := skipLines(head, f.Dialect.Skip)
	if !ok {
		return nil, errs.New(errs.Meaning, "skip-too-far", "skip=%d: the file's first %d bytes hold fewer lines",
			f.Dialect.Skip, len(head)).WithHint("skip fewer lines")
	}

	r.discard(n)
	f.Preamble, f.BaseOffset, f.BaseLine = lines, f.BaseOffset+int64(n), int64(f.Dialect.Skip)
	if opts.Skip == "" {
		f.Warnings = append(f.Warnings, fmt.Sprintf(
			"the first %s no part of the table and set aside; declare skip=0 if that is wrong",
			lineCountAre(f.Dialect.Skip)))
	}
	return head[n:], nil
}

func lineCountAre(n int) string {
	if n == 1 {
		return "line is"
	}
	return strconv.Itoa(n) + " lines are"
}

func lineCount(n int64) string { return strconv.FormatInt(n, 10) }

// csvDialect returns the scanner settings once the width is known.
func (f *File) csvDialect() csvscan.Dialect {
	d := f.Dialect.CSV()
	d.EmptyRecords = f.EmptyLinesAreNull()
	return d
}

// EmptyLinesAreNull reports whether the file is a one-column CSV, which has no other way to write NULL. A declared
// trailer marks a report, whose empty lines are layout.
func (f *File) EmptyLinesAreNull() bool {
	return f.Width == 1 && f.Dialect.Format == "" && (f.Dialect.Trailer == nil || *f.Dialect.Trailer == 0)
}

// Rules returns the file-wide rules for converting cells.
func (f *File) Rules() (convert.Rules, error) {
	d := &f.Dialect
	r := convert.Rules{MaxCell: f.Limits.CellBytes, Typed: d.Format != ""}
	if f.Parquet != nil {
		return r, nil // Parquet values are rendered in canonical form
	}

	r.Null, r.Ends = d.Null, f.TrailingDelimiter
	if d.Format == "" {
		r.Escape = d.CSV().Escape
	}
	if f.DecimalDeclared {
		r.Point = d.Decimal[0]
	}
	if d.Thousands != "" {
		r.Point, r.Thousands = d.Decimal[0], d.Thousands[0]
	}

	err := f.addCellRules(&r)
	return r, err
}

// cells returns a record's fields as text.
func cells(ch *csvscan.Chunk, rec *csvscan.Record, escape byte) []string {
	out := make([]string, 0, rec.Fields)
	for _, f := range ch.Row(rec) {
		b := ch.Bytes(f)
		if f.Escaped() {
			b = csvscan.Unescape(nil, b, escape)
		}
		out = append(out, strings.ToValidUTF8(string(b), "\uFFFD"))
	}
	return out
}

// Head returns a view of a CSV file that scans only the buffered head. It must be called before ReleaseHead.
func (f *File) Head() *File {
	head := *f
	head.Scanner = csvscan.New(headReader(f.head, f.whole), f.csvDialect(), f.Limits.LineBytes)
	return &head
}

// ReleaseHead lets the head be garbage collected once it has been scanned.
func (f *File) ReleaseHead() { f.head = nil }

// IsJSON reports whether the file is JSON Lines, whose fields are known only at its end.
func (f *File) IsJSON() bool { return f.json != nil }

// SameLayout reports whether two openings of one CSV file yield the same records and names.
func (f *File) SameLayout(other *File) bool {
	sameStart := f.BaseOffset == other.BaseOffset && f.BaseLine == other.BaseLine && f.HasHeader == other.HasHeader
	sameFields := f.TrailingDelimiter == other.TrailingDelimiter && slices.Equal(f.Names, other.Names)
	return sameStart && sameFields && f.Dialect.CSV() == other.Dialect.CSV()
}
