package dialect

import (
	"fmt"
	"math"
	"sync"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Evidence explains one decision about a file: its value, its confidence and the line that proves it.
type Evidence struct {
	What       string  `json:"what"`  // such as "delimiter", "preamble" or "header"
	Value      string  `json:"value"` // in the syntax of the upload parameter
	Confidence float64 `json:"confidence"`
	Line       int64   `json:"line,omitempty"` // 0 if no single line was decisive
	Why        string  `json:"why"`
}

// certain is the confidence of anything declared by the sender or marked in the file.
const certain = 1.0

// Report lists decisions, and warns of those that the sender should check. It cites lines but never cells, so it may be
// logged.
type Report struct {
	Evidence []Evidence
	Warnings []string
	Findings []finding.Finding // those of the Warnings that hold the file
	Repairs  []string          // those of the Warnings of Normalizer.Findings that leave no doubt about rows
}

func (r *Report) explain(what, value string, confidence float64, line int64, why string, args ...any) {
	r.Evidence = append(r.Evidence, Evidence{
		What:       what,
		Value:      value,
		Confidence: math.Round(min(max(confidence, 0), 1)*100) / 100,
		Line:       line,
		Why:        fmt.Sprintf(why, args...),
	})
}

func (r *Report) warn(format string, args ...any) {
	r.Warnings = append(r.Warnings, fmt.Sprintf(format, args...))
}

// doubt makes a finding of the latest warning.
func (r *Report) doubt(kind finding.Kind) {
	r.Findings = append(r.Findings, finding.Finding{Kind: kind, Text: r.Warnings[len(r.Warnings)-1]})
}

// decide records a decision that could be wrong, with a warning that names the option to override it.
func (r *Report) decide(what, value string, line int64, override, why string, args ...any) {
	r.explain(what, value, 0.8, line, why, args...)
	r.warn("line %d: %s; declare %s if that is wrong", line, fmt.Sprintf(why, args...), override)
}

// layout is what the head of a CSV file shows about its table. It is immutable, and shared by all passes over the file.
type layout struct {
	Report
	dialect Dialect

	preamble      []SkippedLine // and the header's lines after the first
	preambleBytes int
	preambleLines int64
	header        record   // if the file has one
	guesses       []guess  // the lines of both that were skipped for their looks
	names         []string // one per field; empty for a field without a name
	headings      []record // preamble and header, which paged and concatenated exports repeat
	profile       profile
	joinedRows    int   // of the header, or 0; all but the last count as preamble
	dataLine      int64 // the first below the header

	trailingDelimiter bool
	ragged            raggedPolicy
	quoteDeclared     bool
	totalIsCategory   bool // complete records labeled Total occur among the data
	usesQuotes        bool // the head shows that the writer quotes cells

	totalLine    int64 // of a last record that its numbers prove to be a total
	namesakeLine int64 // of one that is merely named like a total
}

// detector derives a layout from the head of a file.
type detector struct {
	*layout
	cfg    *Config
	opts   *Options
	table  *schema.Table // may be nil
	limits Limits

	head     []byte // without the lines skipped so far
	whole    bool
	baseLine int64 // lines skipped so far
	*scanMemory

	lowestRow record // of a joined header, as it was written
}

// scanMemory serves one scan of the head after another, and then the next file.
type scanMemory struct {
	scanner csvscan.Scanner
	chunk   csvscan.Chunk
}

var scanMemories = sync.Pool{New: func() any { return new(scanMemory) }}

// detectLayout finds the table in the head of a file. Declared options narrow each choice.
func detectLayout(head []byte, whole bool, cfg *Config) (*layout, error) {
	opts := cfg.Options
	if opts.Backslashes == "1" || opts.Backslashes == "true" {
		opts.FillFrom(&Options{Delimiter: "tab", Quote: "none"})
	}
	declared, err := opts.Apply(Dialect{Delimiter: ",", Quote: `"`, Escape: `"`, Decimal: "."})
	if err != nil {
		return nil, err
	}
	g := &detector{
		layout: &layout{}, cfg: cfg, opts: &opts, table: cfg.Table, limits: cfg.Limits.WithDefaults(),
		head: head, whole: whole, scanMemory: scanMemories.Get().(*scanMemory),
	}
	defer scanMemories.Put(g.scanMemory)

	announced := sepLine(head)
	if announced != "" && g.opts.Skip == "" {
		declared.Skip = 1
	}
	if err := g.skip(declared.Skip); err != nil {
		return nil, err
	}

	r := g.pickSyntax(declared, announced)
	g.dialect = r.dialect
	if g.dialect.LineEnd = lineEnds(head); g.dialect.LineEnd != "" {
		g.explain("line_end", g.dialect.LineEnd, certain, 1, "counted in the first %d bytes", len(head))
	}
	g.detectBackslashes(r)

	joined, err := g.findJoinedHeader(r)
	if err != nil {
		return nil, err
	}
	if err := g.skipPreamble(r); err != nil {
		return nil, err
	}
	if joined != nil {
		if err := g.joinHeader(r, joined); err != nil {
			return nil, err
		}
	}
	g.preambleLines = g.baseLine
	return g.layout, g.readHeader(r)
}

// skip moves n lines from the head to the preamble.
func (g *detector) skip(n int) error {
	lines, size, ok := skipLines(g.head, n)
	if !ok {
		return errs.New(errs.Meaning, "skip-too-far", "skip=%d: the file's first %d bytes hold fewer lines",
			n, len(g.head)).WithHint("skip fewer lines")
	}

	for _, line := range lines {
		line.Line += g.baseLine
		g.preamble = append(g.preamble, line)
	}
	g.head, g.preambleBytes, g.baseLine = g.head[size:], g.preambleBytes+size, g.baseLine+int64(n)
	return nil
}
