package unpack

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// workbook chooses the sheets and columns to load.
type workbook struct {
	*spreadsheet.Workbook
	body *Body
	cfg  *Config
}

func (b *Body) openWorkbook(ctx context.Context, a *archive, cfg *Config) error {
	declared, err := cfg.Options.Apply(dialect.Dialect{})
	if err != nil {
		return err
	}
	if declared.Thousands == "," {
		declared.Decimal = "."
	}

	book, err := spreadsheet.Open(a, spreadsheet.Options{
		FillMerged: declared.FillMerged, KeepUnused: declared.KeepFiller || cfg.List.IsStrict(),
		TempDir: cfg.TempDir, CheckSize: b.CheckSize,
	})
	if err != nil {
		return err
	}
	b.closers = append(b.closers, book.Close)
	b.decimal, b.thousands = cmp.Or(declared.Decimal, "."), cmp.Or(cfg.Options.Thousands, "none")

	w := &workbook{book, b, cfg}
	if cfg.listing != nil {
		return w.listSheets(ctx)
	}
	sheets, err := w.choose(ctx)
	if err != nil {
		return err
	}
	if declared.Decimal == "" && spreadsheet.UseDecimalComma(sheets...) {
		b.decimal = ","
		b.warn("numbers entered as text were read with a decimal comma; declare decimal=. if that is wrong")
	}

	var names []string
	for _, s := range sheets {
		names = append(names, s.Name)
		b.Warnings = append(b.Warnings, s.Warnings...)
		if err := w.omitHidden(ctx, s, declared.LoadHidden); err != nil {
			return err
		}
	}

	if len(sheets) > 1 {
		b.Sheet = cfg.Sheet
		return b.join(ctx, cfg, "sheet", names, func(i int) (*Body, error) { return w.open(sheets[i]) })
	}
	b.Sheet = names[0]
	if b.identity, err = sheets[0].Identity(b.decimal); err != nil {
		return err
	}
	return b.readSheet(sheets[0])
}

func (b *Body) readSheet(s *spreadsheet.Sheet) error {
	b.Container = dialect.Container{Sheet: true, TextFields: s.TextFields(), Spans: s.Spans()}
	return b.descend(s.CSV(b.decimal))
}

// open returns a sheet as a body of its own.
func (w *workbook) open(s *spreadsheet.Sheet) (*Body, error) {
	part := &Body{Reader: w.body.Reader, Member: w.body.Member, decimal: w.body.decimal, thousands: w.body.thousands}
	return part, part.readSheet(s)
}

// header finds the names of a sheet's fields as the load will. The file that it returns is closed.
func (w *workbook) header(ctx context.Context, s *spreadsheet.Sheet) (*dialect.File, error) {
	part, err := w.open(s)
	if err != nil {
		return nil, err
	}
	defer part.Close()

	input, err := part.input(w.cfg)
	if err != nil {
		return nil, err
	}
	file, err := dialect.Open(source.NewReadAhead(ctx, part, io.Discard), input)
	if err == nil {
		file.Close()
	}
	return file, err
}

// fillsByPosition reports whether a file without names has a field for each column of a table, companions aside.
func fillsByPosition(file *dialect.File, table *schema.Table) bool {
	isCompanion := func(c schema.Column) bool { return strings.Contains(c.Name, "__") }
	return table != nil && (file.Width == len(table.Columns) ||
		file.Width == len(slices.DeleteFunc(slices.Clone(table.Columns), isCompanion)))
}

// omitHidden removes the hidden columns that nobody asked for. They then reach neither the table nor its rejects.
func (w *workbook) omitHidden(ctx context.Context, s *spreadsheet.Sheet, loadAll bool) error {
	hidden := s.HiddenFields()
	if len(hidden) == 0 {
		return nil
	}
	file, err := w.header(ctx, s)
	if err != nil {
		return err
	}

	var loaded, omitted []string
	loadAll = loadAll || !file.Named() && fillsByPosition(file, w.cfg.Table)
	for _, field := range hidden {
		at := field - len(omitted)
		name := s.Letter(at)
		if file.HasHeader && field < file.Width {
			name = file.Names[field]
		}
		switch {
		case loadAll || file.Named() && file.Wanted(field):
			loaded = append(loaded, name)
		case !file.HasHeader && len(w.cfg.Rename) > 0: // the mapping counts fields, so none may move
			w.body.warn("column %s of sheet %q is hidden; the mapping decides whether it is loaded", name, s.Name)
		default:
			omitted = append(omitted, name)
			s.Omit(at)
		}
	}

	if s.Width() == 0 {
		return errs.New(errs.Meaning, "no-columns", "all columns of sheet %q are hidden", s.Name).
			WithHint("declare hidden=load to load them")
	}
	if n := len(loaded); n > 0 {
		w.body.warn("sheet %q has %s (%s): loaded, as the table, the mapping or an option asks",
			s.Name, plural.Count(n, "hidden column"), listNames(loaded))
	}
	if n := len(omitted); n > 0 {
		w.body.warn("sheet %q has %s (%s): left out; declare hidden=load if that is wrong",
			s.Name, plural.Count(n, "hidden column"), listNames(omitted))
	}
	return nil
}
