package dialect

import (
	"cmp"
	"maps"
	"reflect"
	"strings"

	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/ingest/source"
)

// Options is the sender's declaration of how a file is written. A zero value means "detect".
type Options struct {
	Format    string `option:"format"`    // csv, jsonl or parquet
	Preset    string `option:"preset"`    // PresetFHIR or "none"
	Delimiter string `option:"delimiter"` // one byte, or "tab"
	Quote     string `option:"quote"`     // one byte, or "none"
	Escape    string `option:"escape"`    // `""` (doubled quotes) or `\`
	Header    string `option:"header"`    // "1" or "0"
	Skip      string `option:"skip"`      // lines before the header
	Trailer   string `option:"trailer"`   // records after the data
	Charset   string `option:"encoding"`  // see source.ParseCharset

	HeaderRows string `option:"header_rows"` // records in the header, of which the first has the names
	RowNames   string `option:"row_names"`   // "1" if the header does not name the first field
	Ragged     string `option:"ragged"`      // "1" or "0": whether records may lack or add empty last cells
	Trim       string `option:"trim"`        // "1" or "0": whether spaces around cells are ignored
	Filler     string `option:"filler"`      // "keep" loads records without a value and repeated headers

	HeaderJoin  string `option:"header_join"` // rows of the header whose names are joined
	Backslashes string `option:"backslashes"` // "1" or "0": whether \N is NULL and \t a tab
	Hidden      string `option:"hidden"`      // "load" loads the hidden columns of a sheet
	Merged      string `option:"merged"`      // "fill" repeats a value that is merged down
	Places      string `option:"places"`      // "round" rounds numbers to ten decimal places
	Subseconds  string `option:"subseconds"`  // "cut" drops digits below a microsecond
	Flags       string `option:"flags"`       // "cut" drops the H of 5.9 H
	OddCells    string `option:"odd_cells"`   // "keep" stores them in the text companion, however many they are

	FHIRBase      string `option:"fhir_base"`      // the source's own base URLs, with | between them, or "none"
	FHIRContained string `option:"fhir_contained"` // "id" or "identifier": what names a contained patient
	FHIRSystem    string `option:"fhir_system"`    // the names of its patient numbers' system, with | between them
	FHIREarlier   string `option:"fhir_earlier"`   // "keep" or "ignore": whether stored numbers may be of other systems

	EscapesResolved bool // the caller has dealt with escapes outside quotes, so none are detected
	DetectPreset    bool // the file is meant for a table of results

	Null            []string
	DateFormat      string `option:"date_format"` // such as %d.%m.%Y
	TimestampFormat string `option:"timestamp_format"`
	DateFormats     string `option:"date_formats"` // per column: born:%d/%m/%y|taken:%m/%d/%Y
	TimeZone        string `option:"tz"`           // of times without an offset
	QuotedNull      string `option:"quoted_null"`  // none, words or all
	Decimal         string `option:"decimal"`      // "." or ","; applies to every column
	Thousands       string `option:"thousands"`    // "," "." "'" "_" "space" or "none"
	Decimals        string `option:"decimals"`     // per column: ph:.|weight:,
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

	if o.Null != nil {
		d.Null = o.Null
	}
	d.Decimal = cmp.Or(o.Decimal, d.Decimal)
	d.DateFormat = cmp.Or(o.DateFormat, d.DateFormat)
	d.TimestampFormat = cmp.Or(o.TimestampFormat, d.TimestampFormat)
	err := cmp.Or(o.applyLayout(&d), loadoption.Check("decimal", o.Decimal), o.applyThousands(&d),
		o.applyCellOptions(&d))
	return d, err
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

	if mark == cmp.Or(d.Decimal, ".") {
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

// fields maps parameter names to the string options.
func (o *Options) fields() map[string]*string {
	all := map[string]*string{}
	for field, value := range reflect.ValueOf(o).Elem().Fields() {
		if name := field.Tag.Get("option"); name != "" {
			all[name] = value.Addr().Interface().(*string)
		}
	}
	return all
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
