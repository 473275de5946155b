package dialect

import (
	"context"
	"io"

	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/parquetscan"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// Config is everything known about a file before it is opened.
type Config struct {
	Options     Options
	Format      source.Format // see PickFormat
	Limits      Limits
	Table       *schema.Table      // the destination if it exists; helps to recognize the header
	Rename      map[string]*string // field name to column name; nil ignores the field
	Verbatim    bool               // types=text: a quoted cell is NULL only if an option says so
	Corrections bool               // the file holds corrected rejects, so ErrorColumn may precede its fields
	RoundPlaces bool               // as places=round does, but without being declared
	WholeRanges bool               // the fields must stay those that were sent, so no reference range is split
	FlagScope   FlagScope
	Container   Container
	Usual       Usual
	Roles       *meaning.Assignment // of Table, for a preset; may be nil
	Results     measure.Columns     // of Table, if it has a measure
	List        *List               // nil unless the file is a list of people

	// GuessKeys lets a first pass over JSON Lines name its fields at once, after the keys of the head. Its scan fails
	// with ErrOtherKeys if the file proves them wrong.
	GuessKeys bool

	// Pinned sets Subjects for a FHIR file. Spellings then says which text is stored for each of their references,
	// and Numbers which for each of their Patients.
	Subjects  *FHIRSubjects
	Spellings map[string]string
	Numbers   map[string]FHIRNumber

	Charset   source.Charset  // as an earlier pass has found it
	keys      []string        // JSON keys found by an earlier pass
	documents map[string]bool // those with nested values
	layout    *layout         // of a CSV file, likewise

	pinnedRanges *rangeFields
}

// Pinned returns a Config that repeats the decisions of an earlier, complete pass, even if the table has changed.
func (c Config) Pinned(earlier *File) Config {
	c.Charset = source.Charset(earlier.Dialect.Charset)
	c.pinnedRanges = &rangeFields{table: earlier.ranges.table, whole: earlier.ranges.whole}
	switch c.Format {
	case source.JSONLines:
		c.Options.Preset, c.Options.DetectPreset = earlier.Dialect.Preset, false
		if earlier.fhir != nil {
			c.Subjects = earlier.fhir.subjects
			break
		}
		c.keys, c.documents = keysOf(earlier.json)
	case source.CSV:
		c.layout = earlier.layout
	}
	return c
}

// Reread returns a Config that detects the layout anew, under other options and in a known character set.
func (c Config) Reread(o Options, charset string) Config {
	c.Options, c.Charset, c.layout = o, source.Charset(charset), nil
	return c
}

// Open opens CSV or JSON Lines. It takes ownership of input, even on error.
func Open(input *source.ReadAhead, cfg Config) (*File, error) {
	f := &File{
		Limits: cfg.Limits.WithDefaults(), Corrections: cfg.Corrections, mapping: cfg.Rename, input: input,
		table: cfg.Table, container: cfg.Container, documents: cfg.documents, usual: cfg.Usual,
		spellings: cfg.Spellings, numbers: cfg.Numbers, ranges: cfg.ranges(), FlagScope: cfg.FlagScope,
		results: cfg.Results,
	}

	err := f.readHead(input, &cfg)
	if err == nil && cfg.Format == source.JSONLines {
		err = f.openJSON(&cfg)
	} else if err == nil {
		err = f.openCSV(&cfg)
	}
	if err != nil {
		input.Close()
		return nil, err
	}
	f.detectCellOptions(&cfg)
	return f, nil
}

// OpenParquet opens a complete Parquet file.
func OpenParquet(ctx context.Context, spool *io.SectionReader, cfg Config) (*File, error) {
	p, err := parquetscan.Open(ctx, spool, spool.Size())
	if err != nil {
		return nil, err
	}

	f := &File{
		Dialect: Dialect{Format: string(source.Parquet), Charset: string(source.UTF8)},
		Limits:  cfg.Limits.WithDefaults(), Parquet: p, Scanner: p, Width: len(p.Columns()), BaseOffset: p.Overhead(),
		mapping: cfg.Rename, ranges: cfg.ranges(), FlagScope: cfg.FlagScope, results: cfg.Results,
	}
	o := &cfg.Options
	cells := Options{
		TimeZone: o.TimeZone, Subseconds: o.Subseconds, Places: o.Places, Flags: o.Flags, OddCells: o.OddCells,
	}
	if err := cells.applyCellOptions(&f.Dialect); err != nil {
		return nil, err
	}
	f.Dialect.RoundPlaces = f.Dialect.RoundPlaces || cfg.RoundPlaces
	if f.Dialect.TimeZone != "" {
		p.KeepWallClocks()
	}
	if f.Dialect.CutSubseconds {
		p.CutNanoseconds()
	}

	f.explainFormat(o, "the file begins with its mark")
	f.warnIgnored(o, "null", "encoding", "date_format", "timestamp_format", "decimal", "thousands", "date_formats",
		"quoted_null")
	return f, f.nameColumns()
}
