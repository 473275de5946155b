package sourcelist

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// listField is what a column in a file of hospitals holds.
type listField uint8

const (
	ignoredField listField = iota
	codeField
	nameField
	contactField
	firstField
	lastField
)

const hospitalWords = "hospital site lab clinic facility klinik krankenhaus"

// listFieldOf recognizes a heading, such as "Hospital code", "E-Mail 2" or "Erster Monat".
func listFieldOf(heading string) listField {
	word := strings.TrimRight(sources.Fold(heading), "0123456789")
	has := func(parts string) bool {
		return slices.ContainsFunc(strings.Fields(parts), func(p string) bool { return strings.Contains(word, p) })
	}
	is := func(words string) bool { return slices.Contains(strings.Fields(words), word) }

	for body := range strings.FieldsSeq("source " + hospitalWords) {
		if rest, ok := strings.CutPrefix(word, body); ok && rest != "" {
			word = rest
			break
		}
	}
	dated := has("period month monat date")
	switch {
	case has("contact kontakt mail phone telefon ansprech") || is("tel"):
		return contactField
	case is("source code id key kürzel kennung nr no number"):
		return codeField
	case is("name title bezeichnung"):
		return nameField
	case is("first from since start joined von ab beginn") || has("first start erste") && dated:
		return firstField
	case is("last to until end left bis ende") || has("last end letzte") && dated:
		return lastField
	}
	return ignoredField
}

// listFields recognizes a header. A bare "Hospital" is the code or the name, whichever no other column is.
func listFields(names []string) ([]listField, error) {
	fields := make([]listField, len(names))
	for i, name := range names {
		if f := listFieldOf(name); f == contactField || !slices.Contains(fields, f) {
			fields[i] = f
		}
	}
	for i, name := range names {
		if !slices.Contains(strings.Fields(hospitalWords), sources.Fold(name)) {
			continue
		}
		for _, f := range []listField{codeField, nameField} {
			if fields[i] == ignoredField && !slices.Contains(fields, f) {
				fields[i] = f
			}
		}
	}

	if !slices.Contains(fields, codeField) {
		return nil, sources.ErrBad("none of the columns %.200q holds the codes", names).
			WithHint("name the columns in the first line: code, name, contacts, first_period, last_period")
	}
	return fields, nil
}

// Read reads hospitals from CSV or a workbook, in any convention that a load accepts. It returns their
// entries as they should be stored: what the file has no column for stays as it is in snap. Several lines with one code
// add up their contacts.
func Read(
	ctx context.Context, snap *catalog.Snapshot, r io.Reader, encoding string,
) (list []sources.Source, warnings []string, _ error) {
	names, records, err := readTextTable(ctx, r, encoding)
	if err != nil {
		return nil, nil, err
	}
	fields, err := listFields(names)
	if err != nil {
		return nil, nil, err
	}
	for i, f := range fields {
		if f == ignoredField {
			warnings = append(warnings, fmt.Sprintf("column %.80q was not read", names[i]))
		}
	}

	at := map[string]int{}
	for _, record := range records {
		read := sourceIn(record.cells, fields)
		i, seen := at[read.Code]
		if !seen {
			stored, _, err := sources.Get(snap, read.Code)
			if err != nil {
				return nil, nil, err
			}
			i = len(list)
			list = append(list, withoutFields(stored, fields))
			at[read.Code] = i
		}

		err := mergeSource(&list[i], read)
		if err == nil {
			err = coverage.CheckSource(&list[i])
		}
		if e := errs.As(err); e != nil {
			e.Detail = fmt.Sprintf("line %d: %s; nothing was imported", record.line, e.Detail)
			return nil, nil, e
		}
	}
	return list, warnings, nil
}

func sourceIn(cells []string, fields []listField) (s sources.Source) {
	for i, cell := range cells[:min(len(cells), len(fields))] {
		cell = strings.TrimSpace(cell)
		if strings.HasPrefix(cell, "'") && spreadsheet.NeedsApostrophe([]byte(cell)) {
			cell = cell[1:] // an export has defused it
		}
		switch fields[i] {
		case codeField:
			s.Code = cell
		case nameField:
			s.Name = strings.Join(strings.Fields(cell), " ")
		case contactField:
			s.Contacts = append(s.Contacts,
				strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(";\r\n\t", r) })...)
		case firstField:
			s.FirstPeriod = cell
		case lastField:
			s.LastPeriod = cell
		}
	}
	return s
}

func withoutFields(s sources.Source, fields []listField) sources.Source {
	for _, f := range fields {
		switch f {
		case nameField:
			s.Name = ""
		case contactField:
			s.Contacts = nil
		case firstField:
			s.FirstPeriod = ""
		case lastField:
			s.LastPeriod = ""
		}
	}
	return s
}

// mergeSource refuses two names for one code, which are two hospitals rather than two contacts.
func mergeSource(into *sources.Source, read sources.Source) error {
	if into.Name != "" && read.Name != "" && into.Name != read.Name {
		return sources.ErrBad("the code %.80q is given to both %.80q and %.80q", read.Code, into.Name, read.Name)
	}

	into.Contacts = append(into.Contacts, read.Contacts...)
	into.Name = cmp.Or(read.Name, into.Name)
	into.FirstPeriod = cmp.Or(read.FirstPeriod, into.FirstPeriod)
	into.LastPeriod = cmp.Or(read.LastPeriod, into.LastPeriod)
	return nil
}
