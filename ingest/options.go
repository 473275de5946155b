package ingest

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/loadoption"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/unpack"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Options controls how a file is read. Zero values select detection or the default.
type Options struct {
	dialect.Options

	Member string // of a ZIP archive
	Sheet  string // of a workbook

	Exports string // periodic, rolling or cumulative; empty for what the source's record says

	TextTypes  bool // types=text: every new column is VARCHAR
	BadRow     BadRow
	MaxRejects MaxRejects

	profile.Reading // overrides the source's mapping

	SourceColumn string // a column to fill with Request.Source
	PeriodColumn string // a column to fill with Request.Period
	MissingKey   string // refuse or generate; empty for what the source's record says

	mapping string // the applied column mapping, which is part of the content's identity
}

// MaxRejects limits a load's rejects to Percent of its records, or to Count if Counted. The zero value is 1%, with an
// allowance for small files.
type MaxRejects struct {
	Percent float64
	Count   int64
	Counted bool
	Set     bool
}

// DefaultMaxRejectsPercent is the percentage of records that may be rejected by default.
const DefaultMaxRejectsPercent = 1.0

// ParseMaxRejects reads "0.1%" or "250".
func ParseMaxRejects(s string) (MaxRejects, error) {
	bad := errs.New(errs.Invalid, "bad-max-rejects", "max_rejects %q is neither a percentage nor a count", s).
		WithHint("write 0.1%% or 250")
	if p, ok := strings.CutSuffix(strings.TrimSpace(s), "%"); ok {
		v, err := strconv.ParseFloat(p, 64)
		if err != nil || !(v >= 0 && v <= 100) {
			return MaxRejects{}, bad
		}
		return MaxRejects{Percent: v, Set: true}, nil
	}

	n, err := strconv.ParseInt(strings.TrimSpace(s), 10, 64)
	if err != nil || n < 0 {
		return MaxRejects{}, bad
	}
	return MaxRejects{Count: n, Counted: true, Set: true}, nil
}

// Exceeded reports whether rejected out of records is over the limit.
func (m MaxRejects) Exceeded(rejected, records int64) bool {
	if m.Counted {
		return rejected > m.Count
	}
	return m.overPercent(rejected, records) && !m.tolerates(rejected, records)
}

// smallFileRejects is the default allowance of files too small for the percentage to allow as many.
const smallFileRejects = 3

// tolerates reports whether only the small-file allowance admits the rejects. A file that loses more than a third of
// its records was probably misread, and gets none.
func (m MaxRejects) tolerates(rejected, records int64) bool {
	few := rejected <= smallFileRejects && 3*rejected <= records
	return m == MaxRejects{} && few && m.overPercent(rejected, records)
}

func (m MaxRejects) overPercent(rejected, records int64) bool {
	return float64(rejected) > m.percent()/100*float64(records)
}

func (m MaxRejects) percent() float64 {
	if m.Set {
		return m.Percent
	}
	return DefaultMaxRejectsPercent
}

// String returns the form that ParseMaxRejects reads.
func (m MaxRejects) String() string {
	if m.Counted {
		return strconv.FormatInt(m.Count, 10)
	}
	return strconv.FormatFloat(m.percent(), 'g', -1, 64) + "%"
}

// ParseOptions parses the upload parameters that concern the file's content (see loadoption). get returns "" for
// an absent parameter.
func ParseOptions(get func(name string) string) (Options, error) {
	o := Options{
		Options:      dialect.ParseOptions(get),
		Member:       get("member"),
		Sheet:        get("sheet"),
		SourceColumn: get("source_column"),
		PeriodColumn: get("period_column"),
		MissingKey:   get(profile.MissingKey),
	}
	var err error
	if o.Reading, err = profile.ParseReading(get("columns")); err != nil {
		return o, err
	}

	for _, name := range []string{"exports", "types", "on_bad_row", profile.MissingKey} {
		if err := loadoption.Check(name, get(name)); err != nil {
			return o, err
		}
	}
	o.Exports = get("exports")
	o.TextTypes = get("types") == "text"
	if get("on_bad_row") == "reject_file" {
		o.BadRow = RejectFile
	}

	if s := get("max_rejects"); s != "" {
		if o.MaxRejects, err = ParseMaxRejects(s); err != nil {
			return o, err
		}
	}
	return o, o.Validate()
}

func (o *Options) unpackConfig() unpack.Config {
	return unpack.Config{Member: o.Member, Sheet: o.Sheet, Options: o.Options, Rename: o.Columns, Verbatim: o.TextTypes}
}

// ParseMode reads mode=replace|append.
func ParseMode(s string) (Mode, error) {
	return map[string]Mode{"replace": ModeReplace, "append": ModeAppend}[s], loadoption.Check("mode", s)
}

// parseAck reads ack=local|quorum|mirror.
func parseAck(s string) (write.Ack, error) {
	levels := map[string]write.Ack{"local": write.AckLocal, "quorum": write.AckQuorum, "mirror": write.AckMirror}
	return levels[s], loadoption.Check("ack", s)
}

// Digest identifies the options that affect a file's meaning. Reject limits are excluded: they decide whether a file is
// loaded, not what it contains.
func (o *Options) Digest() schema.Digest {
	d, _ := o.Apply(dialect.Dialect{})
	text, err := json.Marshal(struct {
		Version int
		Dialect dialect.Dialect
		Charset string
		Text    bool
		Decimal string `json:",omitempty"` // declaring the default stops columns from proving another
		Skip    string `json:",omitempty"`
		Trailer string `json:",omitempty"`
		Mapping string `json:",omitempty"`
		Format  string `json:",omitempty"` // only if it overrides detection
		Source  string `json:",omitempty"`
		Period  string `json:",omitempty"`
		Preset  string `json:",omitempty"`
		FHIR    string `json:",omitempty"`
	}{
		1, d, strings.ToLower(o.Charset), o.TextTypes, o.Decimal, o.Skip, o.Trailer, o.mapping, o.Format,
		o.SourceColumn, o.PeriodColumn, o.Preset, o.FHIRBase + o.FHIRContained + o.FHIRSystem + o.FHIREarlier,
	})
	if err != nil {
		panic("BUG: ingest: options do not marshal: " + err.Error())
	}
	return schema.Digest(sha256.Sum256(text))
}

// applyMapping fills in the options that the upload leaves undeclared from those of a mapping.
func (o *Options) applyMapping(options map[string]string) error {
	defaults, err := ParseOptions(func(name string) string { return options[name] })
	if err != nil {
		return fmt.Errorf("the mapping of the source: %w", err)
	}

	o.FillFrom(&defaults.Options)
	o.Reading = o.Over(defaults.Reading)
	o.Member, o.Sheet = cmp.Or(o.Member, defaults.Member), cmp.Or(o.Sheet, defaults.Sheet)
	o.SourceColumn = cmp.Or(o.SourceColumn, defaults.SourceColumn)
	o.PeriodColumn = cmp.Or(o.PeriodColumn, defaults.PeriodColumn)
	o.MissingKey = cmp.Or(o.MissingKey, defaults.MissingKey)
	o.TextTypes = o.TextTypes || defaults.TextTypes
	if o.BadRow == RejectRow {
		o.BadRow = defaults.BadRow
	}
	if !o.MaxRejects.Set && !o.MaxRejects.Counted {
		o.MaxRejects = defaults.MaxRejects
	}
	return nil
}

// columnParams returns the parameters that assign columns, or nil. Corrections inherit them through the receipt.
func (o *Options) columnParams() map[string]string {
	params := map[string]string{
		"columns":       o.Reading.String(),
		"source_column": o.SourceColumn,
		"period_column": o.PeriodColumn,
	}
	if maps.DeleteFunc(params, func(_, value string) bool { return value == "" }); len(params) == 0 {
		return nil
	}
	return params
}

// suppliedColumns returns the columns that the load fills by itself.
func (o *Options) suppliedColumns() []string { return []string{o.SourceColumn, o.PeriodColumn} }
