package profile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/schema"
)

// These lists are never modified.
var (
	// recalledOptions apply to a source's later files too. Notation is recorded by column instead, so the only
	// value of thousands is none.
	recalledOptions = []string{
		"tz", "encoding", "null", "quoted_null", "subseconds", "sheet", "exports", "fhir_contained", "thousands",
		"flags", "fhir_earlier",
	}
	// watchedOptions describe one file. If the next lacks one and is read otherwise for that, it gets a warning.
	watchedOptions = []string{
		"delimiter", "quote", "escape", "header", "skip", "trailer", "header_rows", "header_join", "row_names", "trim",
		"filler", "backslashes", "hidden", "merged",
	}
)

func isRecorded(option string) bool {
	return slices.Contains(recalledOptions, option) || slices.Contains(watchedOptions, option)
}

// Rolls reports whether a value of the option exports says that each file of a source covers several months.
func Rolls(exports string) bool { return exports == "rolling" || exports == "cumulative" }

// Memory is what one load knows of its source. A load without a source has one with only Declared.
type Memory struct {
	Record   receipt.StoredRecord
	Previous *receipt.Receipt  // of the source's latest file, or nil
	Declared map[string]string // the options of the request itself
	Notes    []string          // for the receipt: the options that came from the record

	headers    []storedRemembered // with the columns that the source has confirmed for them
	mapped     map[string]string  // the options that came from the mapping
	unreadable bool               // the latest receipt could not be read, so Record may be out of date
}

// Recall returns the memory for a load whose request declares the given options. It fails if a document of the source
// is damaged, since the file could be misread without it. A lost receipt only causes a warning, because sending a file
// again is how that is mended.
func (rs Records) Recall(
	ctx context.Context, t *schema.Table, source string, declared map[string]string,
) (Memory, error) {
	snap := rs.Receipts.Snapshot()
	if _, _, err := recordDocumentOf(snap, t, source); err != nil {
		return Memory{}, err
	}
	headers, err := rememberedOf(snap, t, source)
	if err != nil {
		return Memory{}, err
	}

	record, previous, err := rs.Learned(ctx, snap, t, source)
	if err != nil {
		rs.Logger.Warn("cannot read the source's record", "table", t.Name, "source", source, "error", err)
	}
	return Memory{Record: record, Previous: previous, Declared: declared, headers: headers, unreadable: err != nil}, nil
}

// Apply fills in the options that neither the request nor the mapping has put into input. They are no part of the
// content's identity, so a file that is sent twice is a duplicate whatever the source has declared in between.
// isStanding says that the request's options were set once for all files, as those of an inbox are.
func (m *Memory) Apply(input *dialect.Config, isStanding bool) {
	given := input.Options.Parameters()
	m.mapped = maps.Clone(given)
	maps.DeleteFunc(m.mapped, func(name, _ string) bool { return m.Declared[name] != "" || !isRecorded(name) })

	usual := dialect.ParseOptions(func(name string) string {
		applies := name == "tz" || name == "subseconds" || name == "flags" || name == "fhir_contained" ||
			name == "fhir_earlier" ||
			(name == "null" || name == "quoted_null" || name == "thousands") && input.Format != source.Parquet
		if !applies || given[name] != "" || m.Record.Options[name] == "" {
			return ""
		}
		m.Notes = append(m.Notes, fmt.Sprintf("read with %s=%s, as this source's record says",
			name, m.Record.Options[name]))
		return m.Record.Options[name]
	})
	slices.Sort(m.Notes)
	input.Options.FillFrom(&usual)

	input.Usual = dialect.Usual{Charset: m.Record.Options["encoding"], DateFormats: map[string]string{}}
	if (isStanding || m.mapped["encoding"] != "") && isCodePage(input.Options.Charset) {
		// Nobody has said it of this file, so it gives way to UTF-8 as the record's does.
		input.Usual.Charset, input.Options.Charset = input.Options.Charset, ""
	}
	for column, n := range m.Record.Notation {
		if form, err := n.Form(); err == nil && form.Date != nil && !convert.IsInferable(form.Date) {
			input.Usual.DateFormats[strings.ToLower(column)] = n.DateFormat
		}
	}
}

func isCodePage(name string) bool {
	charset, _ := source.ParseCharset(name)
	return charset != "" && !strings.HasPrefix(string(charset), "utf")
}

// PriorsOfCorrections is Memory.Priors for corrected lines, which are read like the delivery that rejected them.
func PriorsOfCorrections(amended *receipt.Receipt) map[string]infer.Prior {
	priors := amended.Priors()
	for name, n := range amended.Notations("") {
		if p := priors[name]; n.Decimal != "" {
			p.Form.Point = n.Decimal[0]
			priors[name] = p
		}
	}
	return priors
}

// Priors returns, by column, the notation that decides a cell with two readings, such as 1,234 or 03/04/2025.
func (m *Memory) Priors() map[string]infer.Prior {
	priors := map[string]infer.Prior{}
	for name, p := range m.Previous.Priors() {
		// Its notation may have been a guess.
		p.Form = convert.Form{Handling: convert.Handling{NullWords: p.Form.NullWords}}
		priors[name] = p
	}
	for name, n := range m.Record.Notation {
		if form, err := n.Form(); err == nil {
			p := priors[name]
			form.NullWords = p.Form.NullWords
			p.Form = form
			p.Unconfirmed = n.Basis == receipt.BasisUnconfirmed
			priors[name] = p
		}
	}
	return priors
}

// NextRecord returns the source's record with what a file adds. r is the file's receipt, input is how it was opened,
// and proven has the forms that its cells have proved, by column.
func (m *Memory) NextRecord(
	r *receipt.Receipt, input *dialect.Config, proven map[string]convert.Form,
) *receipt.StoredRecord {
	next := &receipt.StoredRecord{Edit: m.Record.Edit, Usual: m.Record.Usual}
	next.EncodingBasis = receipt.BasisDeclared
	declared := maps.Clone(m.Declared)
	if charset, _ := source.ParseCharset(declared["encoding"]); charset == source.UTF8 {
		delete(declared, "encoding") // many clients always say so, and the source's next file may be in its code page
	}
	if m.Record.EncodingBasis == receipt.BasisUnconfirmed && declared["encoding"]+m.mapped["encoding"] == "" {
		next.EncodingBasis = receipt.BasisUnconfirmed
	}
	if len(m.mapped) > 0 {
		next.Mapped = m.mapped
	}
	next.Habits = receipt.Habits{Options: map[string]string{}, Notation: map[string]receipt.Notation{}}
	for _, name := range recalledOptions {
		if m.mapped[name] == "" {
			next.Options[name] = cmp.Or(declared[name], m.Record.Options[name])
		}
	}
	for _, name := range watchedOptions {
		next.Options[name] = m.Declared[name]
	}
	if m.Declared["sheet"] != "" { // by name, since a position may shift
		next.Options["sheet"] = r.Sheet
	}
	if !strings.EqualFold(next.Options["thousands"], "none") {
		delete(next.Options, "thousands")
	}
	maps.DeleteFunc(next.Options, func(_, value string) bool { return value == "" })

	maps.Copy(next.Notation, m.Record.Notation)
	for _, column := range r.Columns {
		n := receipt.NotationFrom(proven[column.Name], column.Type, receipt.BasisProved)
		old := next.Notation[column.Name]
		if n.IsEmpty() || !r.ShowsNotation(column) {
			continue
		}
		if n.Decimal == old.Decimal && n.DateFormat == old.DateFormat && old.Basis != receipt.BasisUnconfirmed {
			n.Thousands = cmp.Or(n.Thousands, old.Thousands)
			n.Basis = old.Basis
		}
		usual, recalled := input.Usual.DateFormats[strings.ToLower(column.Name)]
		if r.Declares(column) && (!recalled || usual != n.DateFormat) {
			n.Basis = receipt.BasisDeclared
		}
		n.ShortYearFormat = keptShortYears(old, n.DateFormat)
		next.Notation[column.Name] = n
	}
	return next
}

// keptShortYears returns the format with two-digit years that stays known when a column's dates get a new format.
// Cells never prove such a format, so its loss would mean the same question again. It is dropped if the source has
// swapped day and month.
func keptShortYears(old receipt.Notation, format string) string {
	short := old.ShortYearFormat
	if strings.Contains(old.DateFormat, "%y") {
		short = old.DateFormat
	}
	isSwapped := dayMonthOrder(short)*dayMonthOrder(format) < 0
	if isSwapped || strings.Contains(format, "%y") {
		return ""
	}
	return short
}

// dayMonthOrder is negative if a format begins with the day, positive if with the month as a number, and otherwise 0.
func dayMonthOrder(format string) int {
	switch {
	case strings.HasPrefix(format, "%d"), strings.HasPrefix(format, "%e"):
		return -1
	case strings.HasPrefix(format, "%m"), strings.HasPrefix(format, "%c"):
		return 1
	}
	return 0
}

// EarlierAnswer returns the format in which the source's two-digit years were read before, if it is among the answers
// to a question. Otherwise it returns "".
func (m *Memory) EarlierAnswer(q infer.Question) string {
	earlier := m.Record.Notation[q.Column].ShortYearFormat
	isEarlier := func(a convert.Answer) bool {
		isContradicted := q.Witnessed != nil && q.Witnessed != a.Form.Date
		return !isContradicted && strings.HasPrefix(earlier, a.Form.Date.String()) // a time of day may follow
	}
	if !q.ShortYears || !slices.ContainsFunc(q.Answers, isEarlier) {
		return ""
	}
	return earlier
}

// Remark says on a receipt which options came from the record, and warns of options that the sender may have forgotten.
// A load that heals a lost delivery gets no warning of an unreadable record, since it is about to replace that receipt.
func (m *Memory) Remark(r *receipt.Receipt, input *dialect.Config, heals bool) {
	r.Notes = append(r.Notes, m.Notes...)
	if m.unreadable && !heals {
		r.Warn("the source's last receipt could not be read; check that no option, such as tz=, is missing")
	}

	if input.Options.Charset == "" && !strings.HasPrefix(cmp.Or(r.Dialect.Charset, "utf"), "utf") {
		note := fmt.Sprintf("read with encoding=%s, as is usual for this source", r.Dialect.Charset)
		if m.Record.EncodingBasis == receipt.BasisUnconfirmed {
			note += "; an earlier version has only guessed that, so declare encoding= once"
		}
		r.Notes = append(r.Notes, note)
	}

	given := input.Options.Parameters()
	for _, name := range slices.Concat(recalledOptions, watchedOptions) {
		value, mappedBefore := m.Record.Options[name], m.Record.Mapped[name]
		warn := r.Warn
		if name == "tz" { // every time moves
			warn = func(format string, args ...any) { r.Find(finding.MisreadDate, format, args...) }
		}
		switch isWatched := name == "encoding" || slices.Contains(watchedOptions, name); {
		case value != "" && m.mapped[name] != "" && readWithout(r, name, value):
			warn("the source's last file was sent with %s=%s, and this one was read with %[1]s=%[3]s, as its "+
				"mapping says; if that is wrong, send the file again with the option, and have the mapping changed",
				name, value, m.mapped[name])
		case given[name] != "":
		case value == "" && mappedBefore != "" && readWithout(r, name, mappedBefore):
			warn("the source's last file was read with %s=%s, which its mapping no longer says; if it still "+
				"applies, send the file again with it", name, mappedBefore)
		case value != "" && isWatched && readWithout(r, name, value):
			r.Warn("the source's last file was sent with %s=%s, and this one was read without; if it still applies, "+
				"send the file again with it", name, value)
		}
	}
}

// readWithout reports whether an option could have changed how a file was read.
func readWithout(r *receipt.Receipt, name, value string) bool {
	switch {
	case name == "encoding":
		usual, _ := source.ParseCharset(value) // it has loaded a file
		return r.Dialect.Charset != "" && !strings.HasPrefix(r.Dialect.Charset, "utf") &&
			r.Dialect.Charset != string(usual)
	case name == "tz":
		hasTime := func(c receipt.Column) bool { return c.Type.Kind == schema.Timestamp }
		return value != cmp.Or(r.Dialect.TimeZone, "UTC") && slices.ContainsFunc(r.Columns, hasTime)
	case r.Dialect.Format != "":
		return false
	case name == "trailer":
		return value != strconv.FormatInt(r.Trailer, 10)
	}
	option := dialect.ParseOptions(url.Values{name: {value}}.Get)
	with, err := option.Apply(r.Dialect)
	return err != nil || !reflect.DeepEqual(with, r.Dialect)
}
