package unpack

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// maxSheets bounds the sheets that one load scans, each of which keeps some state per column.
const maxSheets = 400

// choose scans the sheets that sheet= names, or else the default one.
func (w *workbook) choose(ctx context.Context) ([]*spreadsheet.Sheet, error) {
	pattern := w.cfg.Sheet
	if pattern != "" && !isGlob(pattern) { // Excel allows no wildcard in a name
		return w.scanAll([]string{pattern})
	}
	visible, hidden, err := w.SheetsWithData()
	if err != nil {
		return nil, err
	}

	if usual := w.cfg.UsualSheet; pattern == "" && isGlob(usual) &&
		slices.ContainsFunc(visible, func(name string) bool { return matches(usual, name) }) {
		pattern, w.cfg.Sheet = usual, usual
	}
	if pattern != "" {
		names := slices.DeleteFunc(slices.Clone(visible), func(name string) bool { return !matches(pattern, name) })
		if len(names) == 0 {
			return nil, errs.New(errs.Meaning, "unknown-sheet", "no visible sheet with data matches %q", pattern).
				WithHint("set sheet= to one of %s", listNames(visible))
		}
		return w.scanAll(names)
	}

	s, err := w.defaultSheet(ctx, visible)
	if err != nil {
		return nil, err
	}
	others := slices.DeleteFunc(visible, func(name string) bool { return name == s.Name })
	w.noteOthers(ctx, s, others, hidden)
	return []*spreadsheet.Sheet{s}, w.checkRestOfList(ctx, s, slices.Concat(others, hidden))
}

// checkRestOfList refuses a list of people that may go on in a sheet that is not read: one that has the same width, or
// fits the table.
func (w *workbook) checkRestOfList(ctx context.Context, read *spreadsheet.Sheet, others []string) error {
	if !w.cfg.List.IsStrict() {
		return nil
	}
	for _, name := range others[:min(len(others), maxSheets)] {
		s, err := w.Scan(name)
		if err != nil || s.Width() == read.Width() || w.cfg.Table != nil && w.fits(ctx, s, false) {
			return errs.New(errs.Meaning, "list-incomplete", "the list of people in sheet %q may go on in sheet %q",
				read.Name, name).WithHint("put all entries into one sheet and remove the other, or choose with sheet=")
		}
	}
	return nil
}

func (w *workbook) scanAll(names []string) (sheets []*spreadsheet.Sheet, _ error) {
	if len(names) > maxSheets {
		return nil, errs.New(errs.TooLarge, "workbook-too-large", "sheet= matches more than %d sheets", maxSheets)
	}
	for _, name := range names {
		s, err := w.Scan(name)
		if err != nil {
			return nil, err
		}
		sheets = append(sheets, s)
	}
	return sheets, nil
}

func (w *workbook) noteOthers(ctx context.Context, sheet *spreadsheet.Sheet, visible, hidden []string) {
	read := sheet.Name
	var lists []string
	advice := "choose with sheet="
	if len(visible) > 0 {
		lists = append(lists, listNames(visible))
		advice += ", or load sheets with the same header as one delivery with a glob such as sheet=*"
	}
	if len(hidden) > 0 {
		lists = append(lists, listNames(hidden)+" (hidden)")
	}
	if b := w.body; lists != nil {
		b.otherSheets = fmt.Sprintf("only sheet %q was read, but there is also data in %s; %s",
			read, strings.Join(lists, " and "), advice)
		// Among sheets that are named after months, last time's choice is probably not this time's.
		_, dated := naming.FindPeriod(read+" 2000", calendar.Month)
		if !dated && (read == w.cfg.UsualSheet || w.isOnlyChoice(ctx, sheet, slices.Concat(visible, hidden))) {
			b.Notes = append(b.Notes, b.otherSheets)
		} else {
			b.Warnings = append(b.Warnings, b.otherSheets)
		}
	}
}

// isOnlyChoice reports whether a sheet fits the table, and the others are mere covers and legends: they have fewer
// numbers, do not fit, and cannot continue it without a header.
func (w *workbook) isOnlyChoice(ctx context.Context, read *spreadsheet.Sheet, others []string) bool {
	const maxOthers = 10 // each is scanned, only to spare a warning
	if w.cfg.Table == nil || len(others) > maxOthers || !w.fits(ctx, read, true) {
		return false
	}
	return !slices.ContainsFunc(others, func(name string) bool {
		s, err := w.Scan(name)
		return err != nil || s.Values() >= read.Values() || s.Width() == read.Width() || w.fits(ctx, s, false)
	})
}

// defaultSheet returns the source's usual sheet, or the first that fits the table, or else the very first.
func (w *workbook) defaultSheet(ctx context.Context, names []string) (*spreadsheet.Sheet, error) {
	if slices.Contains(names, w.cfg.UsualSheet) {
		return w.Scan(w.cfg.UsualSheet)
	}
	first, err := w.Scan(names[0])
	if w.cfg.Table == nil && err == nil {
		return first, w.askForSheet(ctx, first, names[1:min(len(names), maxSheets)])
	}
	if len(names) == 1 || err != nil || w.fits(ctx, first, true) {
		return first, err
	}

	for _, name := range names[1:min(len(names), maxSheets)] {
		// A sheet that cannot be read does not fit; the load of the first one then names it.
		if s, err := w.Scan(name); err == nil && w.fits(ctx, s, false) {
			return s, nil
		}
	}
	return first, ctx.Err()
}

// askForSheet fails if the first sheet would define a table although a later one, with other headings, has more values.
func (w *workbook) askForSheet(ctx context.Context, first *spreadsheet.Sheet, others []string) error {
	headings := func(s *spreadsheet.Sheet) []string {
		if file, err := w.header(ctx, s); err == nil {
			return file.Names
		}
		return nil
	}
	reading := func(s *spreadsheet.Sheet) infer.Reading {
		return infer.Reading{Option: "sheet", Value: s.Name, Effect: fmt.Sprintf("sheet %q, with %s and %s",
			s.Name, plural.Count(s.Width(), "column"), plural.Count(s.Values(), "number"))}
	}

	readings := []infer.Reading{reading(first)}
	for _, name := range others {
		s, err := w.Scan(name)
		if err == nil && s.Values() > first.Values() && !slices.Equal(headings(s), headings(first)) {
			readings = append(readings, reading(s))
		}
	}
	if len(readings) == 1 {
		return ctx.Err()
	}
	return infer.Ask("several sheets have data, and the first is not the largest", readings...)
}

// fits reports whether most fields of a sheet have a column, or most columns a field. Only the first sheet may lack a
// header, and only if the table was made from such a file or the sender says so.
func (w *workbook) fits(ctx context.Context, s *spreadsheet.Sheet, first bool) bool {
	file, err := w.header(ctx, s)
	if err != nil {
		return false
	}
	table := w.cfg.Table
	if !file.Named() {
		return first && fillsByPosition(file, table) && (table.Column("col_1") >= 0 || w.cfg.Options.Header != "")
	}

	fields, columns := infer.Unmatched(table, file)
	matched := -len(fields)
	for field := range file.Names {
		if !file.Ignores(field) {
			matched++
		}
	}
	return matched > len(columns) || matched > max(1, len(fields))
}

// Explain adds the sheets that were not read to the refusal of the one that was.
func (b *Body) Explain(err error) {
	if e := errs.As(err); e != nil && b.otherSheets != "" && (e.Kind == errs.Meaning || e.Kind == errs.Limit) {
		e.Detail = strings.TrimSuffix(e.Detail, "\n") + "\nnote: " + b.otherSheets + "\n"
	}
}
