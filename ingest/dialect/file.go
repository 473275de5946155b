package dialect

import (
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/ingest/parquetscan"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// headBytes is how much of a file is examined for its layout. The Normalizer checks the rest against it.
const headBytes = 1 << 20

// parquetHeadRows is about as many rows as the head of a CSV file has.
const parquetHeadRows = 4096

// Scanner splits a file into records.
type Scanner interface {
	// Next fills a chunk. It returns io.EOF at the end.
	Next(c *csvscan.Chunk) error
	// Offset returns the number of bytes consumed by the chunks so far.
	Offset() int64
}

// File is an opened file: its dialect, the evidence for it, and a scanner positioned after the preamble.
type File struct {
	Dialect Dialect
	Report
	Limits Limits

	Names      []string // unique field names
	Headings   []string // the file's own names, before any mapping; nil if it has none
	Renames    []string // notes on the headings that have got another name
	Width      int      // fields per record, including the LimitFields
	Supplied   []string // columns that the load fills with constants, so the file need not have them
	HasHeader  bool     // the scanner's first record is the header
	HeaderLine string   // verbatim, unless several rows were joined
	Preamble   []SkippedLine

	// The scanner's positions are relative to the end of the byte order mark and the preamble.
	BaseOffset int64
	BaseLine   int64

	TrailingDelimiter bool // records end with a delimiter, but the header does not
	DecimalDeclared   bool // columns cannot prove another decimal separator
	Corrections       bool // see Config
	FlagScope         FlagScope

	Wide    *Wide // if set, Names and Width describe the records that it makes of the Scanner's
	Scanner Scanner
	Parquet *parquetscan.Scanner // the Scanner, if the file is Parquet
	json    *jsonscan.Scanner    // the Scanner, if the file is JSON Lines
	fhir    *fhirScanner         // the Scanner instead, if its lines are read as FHIR Observations

	input  *source.ReadAhead
	head   []byte        // the first bytes to be scanned, until ReleaseHead
	whole  bool          // head is the entire file
	layout *layout       // nil unless the file is CSV
	table  *schema.Table // the destination, or nil

	container Container
	usual     Usual
	paths     []jsonscan.Path // of the mapping
	documents map[string]bool // JSON keys under which an earlier pass found nested values
	isGuessed bool            // the keys and documents are those of the head; see Config.GuessKeys
	guarded   bool            // formulas may have an apostrophe

	spellings map[string]string     // see Config
	numbers   map[string]FHIRNumber // likewise
	today     string                // see FHIRSubjects

	mapping map[string]*string
	mapped  bool    // the mapping named at least one field
	ignored []bool  // per field; nil if none is
	merges  [][]int // the fields that fill one column; see merge.go
	ranges  rangeFields

	results  measure.Columns // see Config
	specimen *specimenField  // or nil

	text *source.Text // nil for Parquet
}

// Close stops reading the input.
func (f *File) Close() {
	if f.input != nil {
		f.input.Close()
	}
}

// Skip reads the rest of the input without scanning it. No scan may be running.
func (f *File) Skip() error {
	_, err := io.Copy(io.Discard, f.input)
	return err
}

// openCSV detects the layout.
func (f *File) openCSV(cfg *Config) (err error) {
	if f.layout = cfg.layout; f.layout == nil {
		if f.layout, err = detectLayout(f.head, f.whole, cfg); err != nil {
			return err
		}
	}

	f.applyLayout(cfg)
	f.guarded = f.text.Skipped > 0 && !cfg.literal()
	f.explainCharset(&cfg.Options)
	f.head = f.head[f.layout.preambleBytes:]
	f.Scanner = csvscan.New(f.content(), f.csvDialect(), f.Limits.LineBytes)
	return nil
}

// applyLayout fills in the exported fields and names the file's fields.
func (f *File) applyLayout(cfg *Config) {
	l := f.layout
	f.Dialect, f.DecimalDeclared = l.dialect, cfg.Options.Decimal != ""
	f.Evidence, f.Warnings = append(f.Evidence, l.Evidence...), append(f.Warnings, l.Warnings...)
	f.Findings = l.Findings
	f.Preamble, f.BaseLine = l.preamble, l.preambleLines
	f.BaseOffset += int64(l.preambleBytes)
	f.HasHeader, f.HeaderLine = *l.dialect.Header, l.header.raw
	f.Width, f.TrailingDelimiter = len(l.names), l.trailingDelimiter

	names := slices.Clone(l.names)
	cfg.lowerSuperscripts(names)
	if f.Corrections {
		f.ignoreErrorColumn(names, cfg.Table)
	}
	if f.HasHeader && isSet(l.dialect.RowNames) {
		field := l.rowNameField(f.Corrections)
		names[field] = "col_1"
		if cfg.Table != nil && f.mapping["col_1"] == nil && cfg.Table.Column("col_1") < 0 {
			f.ignore(field, f.Width)
		}
	}
	f.name(names)
}

// LayoutWarnings returns the Warnings about where the table lies. Unlike the others, they never quote the file.
func (f *File) LayoutWarnings() []string {
	if f.layout == nil {
		return nil
	}
	return f.layout.Warnings
}

// csvDialect returns the scanner settings once the width is known.
func (f *File) csvDialect() csvscan.Dialect {
	d := f.Dialect.CSV()
	d.EmptyRecords = f.EmptyLinesAreNull()
	return d
}

// EmptyLinesAreNull reports whether the file is a one-column CSV, which has no other way to write NULL. A declared
// trailer marks a report, whose empty lines are layout.
func (f *File) EmptyLinesAreNull() bool {
	return f.SentWidth() == 1 && f.Dialect.Format == "" && (f.Dialect.Trailer == nil || *f.Dialect.Trailer == 0)
}

// Rules returns the file-wide rules for converting cells.
func (f *File) Rules() (convert.Rules, error) {
	d := &f.Dialect
	r := convert.Rules{
		MaxCell: f.Limits.CellBytes, Typed: d.Format != "", CutSubseconds: d.CutSubseconds, RoundPlaces: d.RoundPlaces,
	}
	if d.TimeZone != "" {
		zone, err := expr.Location(d.TimeZone)
		if err != nil {
			return r, err
		}
		r.Zone = zone
	}
	if f.HasSchema() {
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

// Cells returns the fields of a record as text.
func (f *File) Cells(ch *csvscan.Chunk, rec *csvscan.Record) []string {
	if f.Dialect.Format != "" {
		return cells(ch, rec, 0)
	}
	return cells(ch, rec, f.Dialect.CSV().Escape)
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

// Head returns a view of a file that scans only its beginning. It must be called before ReleaseHead.
func (f *File) Head() *File {
	head, text := *f, headReader(f.head, f.whole)
	switch {
	case f.Parquet != nil:
		head.Parquet = f.Parquet.Head(parquetHeadRows, ErrEndOfHead)
		head.Scanner = head.Parquet
	case f.fhir != nil:
		head.fhir = head.newFHIRScanner(text)
		head.Scanner = head.fhir
	case f.json != nil:
		head.json = f.json.Over(text)
		head.Scanner = head.json
	default:
		head.Scanner = csvscan.New(text, f.csvDialect(), f.Limits.LineBytes)
	}
	return &head
}

// Start is Head, but ends after at most n bytes.
func (f *File) Start(n int) *File {
	start := *f
	start.head, start.whole = f.head[:min(n, len(f.head))], f.whole && n >= len(f.head)
	return start.Head()
}

// EndsInHead reports whether Head is all of the file.
func (f *File) EndsInHead() bool { return f.whole }

// ReleaseHead lets the head be garbage collected once it has been scanned.
func (f *File) ReleaseHead() { f.head = nil }

// IsJSON reports whether the file is JSON Lines, whose fields are known only at its end.
func (f *File) IsJSON() bool { return f.json != nil }

// SameLayout reports whether two openings of one file yield the same records and names.
func (f *File) SameLayout(other *File) bool {
	sameStart := f.BaseOffset == other.BaseOffset && f.BaseLine == other.BaseLine && f.HasHeader == other.HasHeader
	sameFields := f.TrailingDelimiter == other.TrailingDelimiter && slices.Equal(f.Names, other.Names)
	return sameStart && sameFields && (f.Dialect.Format != "" || f.Dialect.CSV() == other.Dialect.CSV())
}
