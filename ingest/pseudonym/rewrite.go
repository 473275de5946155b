package pseudonym

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/unpack"
)

// Config configures Rewrite.
type Config struct {
	Key       *Key
	Columns   []string // to replace, by heading or by the name that Input.Rename gives them
	Unchecked []string // columns whose cells may resemble identifiers
	FileName  string   // is sent too, so it must not hold an identifier

	Input       unpack.Config // the columns that its Rename ignores are emptied
	Corrections bool          // see dialect.Config
}

// Result describes a rewritten file.
type Result struct {
	Replaced      int64  // cells that hold a pseudonym
	Member, Sheet string // see unpack.Body
	Warnings      []string

	// Parameters override those of the load and of a stored mapping, which describe the original. "" removes one.
	Parameters map[string]string
}

// rewriter is the part of one Rewrite that does not depend on the format.
type rewriter struct {
	Result
	cfg    *Config
	mac    hash.Hash
	out    *bufio.Writer
	screen *screen
	faults Refusal
}

// Rewrite writes the table of a file as UTF-8 CSV or JSON Lines, with pseudonyms in the configured columns. The same
// input gives the same output. After an error the output may hold identifiers, so none of it may be sent before Rewrite
// has returned.
func Rewrite(ctx context.Context, to io.Writer, from io.Reader, cfg Config) (*Result, error) {
	if cfg.Input.List == nil { // any table may be a list, and the server cannot miss a line that is not sent
		cfg.Input.List = &dialect.List{Columns: cfg.Columns}
	}
	body, err := unpack.Open(ctx, from, cfg.Input)
	if err != nil {
		return nil, err
	}
	defer body.Close()

	format, err := body.PickFormat(&cfg.Input.Options)
	if err != nil {
		return nil, err
	}

	w := &rewriter{cfg: &cfg, mac: cfg.Key.newMAC(), out: bufio.NewWriterSize(to, 64<<10)}
	w.screen = &screen{faults: &w.faults, labels: cfg.FileName}
	w.Parameters = map[string]string{"format": string(format), "encoding": "utf-8", "member": "", "sheet": ""}
	switch {
	case format == source.CSV:
		err = w.rewriteCSV(ctx, body)
	case format == source.JSONLines && body.Container.Columns == nil:
		err = w.rewriteJSON(ctx, body)
	default:
		err = errors.New("pseudonyms cannot be written into Parquet; export the table as CSV or JSON Lines")
	}
	if err != nil {
		return nil, err
	}

	w.screen.finish()
	if err := cmp.Or(w.faults.err(), w.out.Flush()); err != nil {
		return nil, err
	}
	if err := w.checkDropped(); err != nil {
		return nil, err
	}
	if w.Replaced == 0 && w.screen.records > 0 && !cfg.Corrections {
		return nil, fmt.Errorf("no record has a value in %q, so the identifiers may be elsewhere", cfg.Columns)
	}
	w.Member, w.Sheet = body.Member, body.Sheet
	w.Warnings = slices.Concat(body.Warnings, w.Warnings)
	return &w.Result, nil
}

// checkDropped fails if a column to drop was not found. Its name may be misspelt, and its cells would then be sent.
func (w *rewriter) checkDropped() error {
	for name, to := range w.cfg.Input.Rename {
		found := slices.ContainsFunc(w.screen.columns, func(c column) bool { return dialect.SameName(c.heading, name) })
		if to == nil && !found && w.screen.records > 0 {
			return fmt.Errorf("the file has no column %q to drop; check its spelling in --columns", name)
		}
	}
	return nil
}

// treatment is what happens to the cells of a column.
type treatment uint8

const (
	checked treatment = iota
	unchecked
	emptied
	replaced
)

// column is a column of the file.
type column struct {
	heading, mapped string
	treatment       treatment
}

func (c column) hasName(name string) bool {
	return dialect.SameName(c.heading, name) || c.mapped != "" && dialect.SameName(c.mapped, name)
}

func (w *rewriter) addColumn(heading string) {
	c, ignored, hasPaths := column{heading: heading}, false, false
	for from, to := range w.cfg.Input.Rename {
		switch {
		case strings.HasPrefix(from, "$."): // it may lead into an ignored key
			hasPaths = true
		case !dialect.SameName(from, heading):
		case to == nil:
			ignored = true
		default:
			c.mapped = *to
		}
	}

	switch {
	case slices.ContainsFunc(w.cfg.Columns, c.hasName):
		c.treatment = replaced
	case ignored && !hasPaths:
		c.treatment = emptied
	case slices.ContainsFunc(w.cfg.Unchecked, c.hasName):
		c.treatment = unchecked
	}
	w.screen.addColumn(c)
}

// replace screens a record and then changes its cells in place.
func (w *rewriter) replace(line int64, cells []string) {
	columns := w.screen.columns
	for _, i := range w.screen.keys {
		identifier, err := canonical(cells[i])
		if err != nil {
			w.faults.add(line, "column %q: %v", columns[i].heading, err)
		}
		if slices.Contains(w.cfg.Input.Options.Null, strings.TrimSpace(cells[i])) {
			identifier = ""
		}
		cells[i] = identifier
	}
	w.screen.observe(line, cells)

	for i, cell := range cells {
		switch {
		case columns[i].treatment == emptied:
			cells[i] = ""
		case columns[i].treatment == replaced && cell != "":
			cells[i] = pseudonymOf(w.mac, cell)
			w.Replaced++
		}
	}
}
