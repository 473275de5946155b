package dialect

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// The values of quoted_null, which says which quoted cells of text columns are NULL.
const (
	quotedNullWords = "words" // the words of null=
	quotedNullAll   = "all"   // those and ""
)

// applyCellOptions applies tz=, date_formats=, subseconds=, places=, flags=, odd_cells= and quoted_null=.
func (o *Options) applyCellOptions(d *Dialect) error {
	if _, err := expr.Location(o.TimeZone); err != nil {
		return loadoption.BadValue("tz", o.TimeZone, "a zone such as Europe/Vienna or +01:00")
	}
	if err := loadoption.Check("quoted_null", o.QuotedNull); err != nil {
		return err
	}
	if o.Decimals != "" && !decimalsList.MatchString(o.Decimals) {
		return loadoption.BadValue("decimals", o.Decimals, "column:. or column:, and | between several")
	}
	if o.DateFormat == timefmt.Serial || o.TimestampFormat == timefmt.Serial {
		// For the whole file, it would turn every number of five digits into a date.
		return loadoption.BadValue("date_format", timefmt.Serial, "date_formats=COLUMN:serial, which names the column")
	}
	d.Decimals = cmp.Or(o.Decimals, d.Decimals)
	d.TimeZone = cmp.Or(o.TimeZone, d.TimeZone)
	d.DateFormats = cmp.Or(o.DateFormats, d.DateFormats)
	d.QuotedNull = cmp.Or(o.QuotedNull, d.QuotedNull)
	_, err := parseDateFormats(o.DateFormats)
	return cmp.Or(err, applyChoice("subseconds", o.Subseconds, "cut", &d.CutSubseconds),
		applyChoice("places", o.Places, "round", &d.RoundPlaces),
		applyChoice("flags", o.Flags, "cut", &d.CutFlags),
		applyChoice("odd_cells", o.OddCells, "keep", &d.KeepOddCells))
}

var decimalsList = regexp.MustCompile(`^[^|]+:[.,](\|[^|]+:[.,])*$`)

// TakesDecimals reports whether decimals= applies. The numbers of a sheet are all rendered with one separator.
func (f *File) TakesDecimals() bool { return !f.container.Sheet }

// DeclaredPoint returns the decimal separator that decimals= gives to a field, or 0.
func (f *File) DeclaredPoint(field int) byte {
	if f.Dialect.Decimals == "" || !f.TakesDecimals() {
		return 0
	}
	for item := range strings.SplitSeq(f.Dialect.Decimals, "|") {
		if SameName(item[:len(item)-len(":.")], f.Names[field]) {
			return item[len(item)-1]
		}
	}
	return 0
}

type columnFormat struct {
	column  string
	pattern *timefmt.Pattern
}

// parseDateFormats parses a list such as born:%d/%m/%y|taken:%m/%d/%Y %H:%i.
func parseDateFormats(list string) (formats []columnFormat, err error) {
	if list == "" {
		return nil, nil
	}

	for item := range strings.SplitSeq(list, "|") {
		column, text, ok := strings.Cut(item, ":")
		if !ok {
			return nil, loadoption.BadValue("date_formats", list, "column:pattern, several separated by |")
		}
		pattern, err := timefmt.Compile(text)
		if err != nil {
			return nil, err
		}
		formats = append(formats, columnFormat{strings.TrimSpace(column), pattern})
	}
	return formats, nil
}

// FieldFormats resolves date_formats= against the fields named so far. If it names an unknown column, the other formats
// are returned along with the error.
func (f *File) FieldFormats() (map[int]*timefmt.Pattern, error) {
	formats, err := parseDateFormats(f.Dialect.DateFormats)
	if formats == nil {
		return nil, err
	}

	byField := map[int]*timefmt.Pattern{}
	for _, format := range formats {
		field := f.fieldNamed(format.column)
		if field < 0 {
			err = errs.New(errs.Meaning, "unknown-column", "date_formats names column %q, which the file does not have",
				format.column).
				WithHint("use the names of the header, or col_1, col_2 and so on without one")
			continue
		}
		byField[field] = format.pattern
	}
	return byField, err
}

// addCellRules completes the rules with the options for dates, separators and NULL.
func (f *File) addCellRules(r *convert.Rules) (err error) {
	d := &f.Dialect
	r.NoThousands = d.NoThousands
	r.CutFlags, r.FlagFields = d.CutFlags, f.FlagFields()
	r.CommaLocale, r.Semicolons = d.Delimiter != ",", d.Delimiter == ";"
	r.QuotedEmptyNull = d.QuotedNull == quotedNullAll
	r.QuotedNull = r.QuotedEmptyNull || d.QuotedNull == quotedNullWords
	if f.Wide != nil { // it has applied both
		r.QuotedEmptyNull, r.QuotedNull = false, false
	}
	r.FieldFormats, _ = f.FieldFormats() // checked once all fields are named

	if d.DateFormat != "" {
		if r.DateFormat, err = timefmt.Compile(d.DateFormat); err != nil {
			return err
		}
	}
	if d.TimestampFormat != "" {
		r.TimestampFormat, err = timefmt.Compile(d.TimestampFormat)
	}
	return err
}

// detectCellOptions completes the dialect of an opened file.
func (f *File) detectCellOptions(cfg *Config) {
	o, table := &cfg.Options, cfg.Table
	f.addUsualFormats()
	f.Dialect.RoundPlaces = f.Dialect.RoundPlaces || cfg.RoundPlaces

	// Not in Apply, whose result must keep the digests of stored deliveries.
	f.Dialect.NoThousands = strings.EqualFold(o.Thousands, "none")
	if f.Dialect.Format == "" && f.Dialect.Quote != "" && o.QuotedNull == "" {
		isTyped := func(c schema.Column) bool { return !c.Type.IsText() }
		typed := table == nil || table.Inferred || slices.ContainsFunc(table.Columns, isTyped)
		f.detectQuotedNull(typed && !cfg.Verbatim)
	}
}

// detectQuotedNull decides from the first records whether quotes distinguish text from NULL. R writes NA for NULL and
// "NA" for sodium, but a program that quotes every cell can only write "NA".
func (f *File) detectQuotedNull(mayHaveNumbers bool) {
	const sampleBytes = 64 << 10
	d, sample := &f.Dialect, f.head[:min(len(f.head), sampleBytes)]
	if !bytes.Contains(sample, []byte(d.Quote)) {
		return
	}

	q := quoting{null: d.Null, quote: d.Quote[0]}
	for ch, rec := range f.records(headReader(sample, f.whole && len(sample) == len(f.head))) {
		next := q
		next.observe(ch, rec, f.SentWidth())
		changed := next.bareEmpty != q.bareEmpty || next.bareValue != q.bareValue
		if !changed || f.layout.isOrdinary(ch, rec) {
			q = next
		}
	}

	allQuoted := !q.bareValue && !q.bareWord && !q.bareEmpty
	var why string
	switch line := q.quotedWord + f.BaseLine; {
	case allQuoted && mayHaveNumbers && q.quotedNumber > 0:
		d.QuotedNull, why = quotedNullAll, "every cell is quoted, even numbers"
	case d.Null != nil && !q.bareWord && !q.bareValue:
		d.QuotedNull, why = quotedNullWords, "every value is quoted"
	case q.quotedWord > 0 && !q.bareWord:
		f.warn("line %d has a NULL word in quotes: in text columns it stays text unless quoted_null=words is given",
			line)
	}
	if why != "" {
		f.explain("quoted_null", d.QuotedNull, 0.9, f.BaseLine+cmp.Or(q.quotedNumber, q.quotedWord), "%s", why)
	}
}

// isOrdinary reports whether a record is neither malformed nor like a trailer, which is often quoted differently.
func (l *layout) isOrdinary(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	return l.hasWidth(ch, rec) && l.profile.trailerRole(copyRecord(ch, rec, l.dialect.CSV().Escape)) == NotTrailer
}

// quoting records which kinds of cells a file writes with and without quotes.
type quoting struct {
	null                           []string
	quote                          byte
	bareEmpty, bareWord, bareValue bool
	quotedWord, quotedNumber       int64 // first lines
}

func (q *quoting) observe(ch *csvscan.Chunk, rec *csvscan.Record, width int) {
	endsWithQuote := rec.End > rec.Start && ch.Data[rec.End-1] == q.quote
	for _, field := range ch.Row(rec)[:min(width, int(rec.Fields))] {
		cell := ch.Bytes(field)
		switch isWord := slices.Contains(q.null, string(cell)); {
		case field.Start == rec.End && endsWithQuote: // padding of a short record
		case len(cell) == 0:
			q.bareEmpty = q.bareEmpty || !field.Quoted()
		case !field.Quoted():
			q.bareWord = q.bareWord || isWord
			q.bareValue = q.bareValue || !isWord
		case isWord:
			q.quotedWord = cmp.Or(q.quotedWord, rec.Line)
		case q.quotedNumber == 0 && isDigit(rune(cell[len(cell)-1])) && kindOf(string(cell)).isValue():
			q.quotedNumber = rec.Line
		}
	}
}
