package dialect

import (
	"cmp"
	"maps"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/ingest/source"
)

// Options is the sender's declaration of how a file is written. A zero value means "detect".
type Options struct {
	Format    string // csv, jsonl or parquet
	Preset    string // PresetFHIR or "none"
	Delimiter string // one byte, or "tab"
	Quote     string // one byte, or "none"
	Escape    string // `""` (doubled quotes) or `\`
	Header    string // "1" or "0"
	Skip      string // lines before the header
	Trailer   string // records after the data
	Charset   string // see source.ParseCharset

	HeaderRows string // records in the header, of which the first has the names
	RowNames   string // "1" if the header does not name the first field
	Ragged     string // "1" or "0": whether records may omit or add empty cells at their end
	Trim       string // "1" or "0": whether spaces around cells are ignored
	Filler     string // "keep" loads records without a value and repeated headers

	HeaderJoin  string // rows of the header whose names are joined
	Backslashes string // "1" or "0": whether \N is NULL and \t a tab
	Hidden      string // "load" loads the hidden columns of a sheet
	Merged      string // "fill" repeats a value that is merged down
	Places      string // "round" rounds numbers to ten decimal places
	Subseconds  string // "cut" drops digits below a microsecond
	Flags       string // "cut" drops the H of 5.9 H
	OddCells    string // "keep" stores them in the text companion, however many they are

	FHIRBase      string // the base URLs of the source's own server, with | between them, or "none"
	FHIRContained string // "id" or "identifier": what names a contained patient
	FHIRSystem    string // the names of the system of the source's patient numbers, with | between them
	FHIREarlier   string // "keep" or "ignore": whether stored numbers may be identifiers of other systems

	EscapesResolved bool // the caller has dealt with escapes outside quotes, so none are detected
	DetectPreset    bool // the file is meant for a table of results

	Null            []string
	DateFormat      string // such as %d.%m.%Y
	TimestampFormat string
	DateFormats     string // per column: born:%d/%m/%y|taken:%m/%d/%Y
	TimeZone        string // of times without an offset
	QuotedNull      string // none, words or all
	Decimal         string // "." or ","; applies to every column
	Thousands       string // "," "." "'" "_" "space" or "none"
	Decimals        string // per column: ph:.|weight:,
}

// ParseOptions collects the options from upload parameters, without validating them.
func ParseOptions(get func(name string) string) Options {
	var o Options
	for name, field := range o.fields() {
		*field = get(name)
	}
	if s := get("null"); s != "" {
		o.Null = strings.Split(s, ",")
	}
	return o
}

// Apply returns d with the declared options overriding its values.
func (o *Options) Apply(d Dialect) (Dialect, error) {
	switch s := strings.ToLower(o.Delimiter); {
	case s == "":
	case s == "tab" || s == `\t`:
		d.Delimiter = "\t"
	case len(s) == 1 && s != "\n" && s != "\r" && s != `"` && s != "\x00" && s[0] < 0x80:
		d.Delimiter = s
	default:
		return d, loadoption.BadValue("delimiter", o.Delimiter, "one ASCII character such as , ; | or tab")
	}

	switch {
	case o.Quote == "":
	case strings.EqualFold(o.Quote, "none"):
		d.Quote = ""
	case len(o.Quote) == 1 && o.Quote != d.Delimiter && o.Quote[0] >= ' ' && o.Quote[0] < 0x7f:
		d.Quote = o.Quote
	default:
		return d, loadoption.BadValue("quote", o.Quote, `one ASCII character that is not the delimiter, or none`)
	}

	switch o.Escape {
	case "":
	case `""`, `"`, "double", d.Quote:
		d.Escape = d.Quote
	case `\`:
		if d.Delimiter == `\` { // an escaped delimiter could open a quote in every line and close none
			return d, loadoption.BadValue("escape", o.Escape, "one that is not the delimiter")
		}
		d.Escape = `\`
	default:
		return d, loadoption.BadValue("escape", o.Escape, `"" (doubled quotes) or \`)
	}
	return o.applyRest(d)
}

func (o *Options) applyRest(d Dialect) (Dialect, error) {
	if err := o.applyLayout(&d); err != nil {
		return d, err
	}

	if err := loadoption.Check("decimal", o.Decimal); err != nil {
		return d, err
	}
	d.Decimal = cmp.Or(o.Decimal, d.Decimal)

	if err := o.applyThousands(&d); err != nil {
		return d, err
	}
	if err := o.applySkip(&d); err != nil {
		return d, err
	}
	if err := o.applyCellOptions(&d); err != nil {
		return d, err
	}
	if o.Null != nil {
		d.Null = o.Null
	}
	if o.DateFormat != "" {
		d.DateFormat = o.DateFormat
	}

	if o.TimestampFormat != "" {
		d.TimestampFormat = o.TimestampFormat
	}
	return d, nil
}

func (o *Options) applyThousands(d *Dialect) error {
	mark := o.Thousands
	switch strings.ToLower(mark) {
	case "":
		return nil
	case "space":
		mark = " "
	case "none":
		d.Thousands = ""
		return nil
	}

	if err := loadoption.Check("thousands", mark); err != nil {
		return err
	}

	point := d.Decimal
	if point == "" {
		point = "."
	}
	if mark == point {
		if o.Decimal != "" {
			return loadoption.BadValue("thousands", o.Thousands, "a mark that is not the decimal point")
		}
		d.Decimal = "." // thousands=. implies a decimal comma
		if mark == "." {
			d.Decimal = ","
		}
	}
	d.Thousands = mark
	return nil
}

// applySkip applies skip= and trailer=.
func (o *Options) applySkip(d *Dialect) error {
	if o.Skip != "" {
		n, err := strconv.Atoi(o.Skip)
		if err != nil || n < 0 || n > MaxPreamble {
			return loadoption.BadValue("skip", o.Skip, "a number of lines from 0 to "+strconv.Itoa(MaxPreamble))
		}
		d.Skip = n
	}
	if o.Trailer != "" {
		n, err := strconv.Atoi(o.Trailer)
		if err != nil || n < 0 || n > MaxTrailer {
			return loadoption.BadValue("trailer", o.Trailer, "a number of records from 0 to "+strconv.Itoa(MaxTrailer))
		}
		d.Trailer = &n
	}
	return nil
}

// fields maps parameter names to the string options.
func (o *Options) fields() map[string]*string {
	return map[string]*string{
		"format":           &o.Format,
		"preset":           &o.Preset,
		"fhir_base":        &o.FHIRBase,
		"fhir_contained":   &o.FHIRContained,
		"fhir_system":      &o.FHIRSystem,
		"fhir_earlier":     &o.FHIREarlier,
		"delimiter":        &o.Delimiter,
		"quote":            &o.Quote,
		"escape":           &o.Escape,
		"header":           &o.Header,
		"header_rows":      &o.HeaderRows,
		"row_names":        &o.RowNames,
		"ragged":           &o.Ragged,
		"trim":             &o.Trim,
		"filler":           &o.Filler,
		"skip":             &o.Skip,
		"trailer":          &o.Trailer,
		"encoding":         &o.Charset,
		"date_format":      &o.DateFormat,
		"timestamp_format": &o.TimestampFormat,
		"decimal":          &o.Decimal,
		"decimals":         &o.Decimals,
		"thousands":        &o.Thousands,
		"date_formats":     &o.DateFormats,
		"tz":               &o.TimeZone,
		"quoted_null":      &o.QuotedNull,
		"header_join":      &o.HeaderJoin,
		"backslashes":      &o.Backslashes,
		"hidden":           &o.Hidden,
		"merged":           &o.Merged,
		"places":           &o.Places,
		"subseconds":       &o.Subseconds,
		"flags":            &o.Flags,
		"odd_cells":        &o.OddCells,
	}
}

// Parameters is the inverse of ParseOptions.
func (o *Options) Parameters() map[string]string {
	all := map[string]string{"null": strings.Join(o.Null, ",")}
	for name, field := range o.fields() {
		all[name] = *field
	}
	maps.DeleteFunc(all, func(_, value string) bool { return value == "" })
	return all
}

// FillFrom copies the options that o leaves undeclared from defaults.
func (o *Options) FillFrom(defaults *Options) {
	from := defaults.fields()
	for name, field := range o.fields() {
		*field = cmp.Or(*field, *from[name])
	}
	if o.Null == nil {
		o.Null = defaults.Null
	}
}

// Validate checks the options.
func (o *Options) Validate() error {
	if _, err := source.ParseFormat(o.Format); err != nil {
		return err
	}
	_, err := o.Apply(Dialect{})
	return cmp.Or(err, loadoption.Check("preset", o.Preset), o.validateFHIR())
}
