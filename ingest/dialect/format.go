package dialect

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
)

// PickFormat returns the declared format, or else the detected one. It clears a declaration that matches detection, so
// that the same bytes have the same identity however they were sent.
func PickFormat(body *source.Reader, opts *Options) (source.Format, error) {
	declared, err := source.ParseFormat(opts.Format)
	if err != nil {
		return "", err
	}

	shown, err := body.Format()
	if declared == "" {
		return shown, err
	}
	if opts.Format = string(declared); shown == declared {
		opts.Format = ""
	}
	if declared == source.CSV && shown == source.Parquet || declared == source.Parquet && shown != source.Parquet {
		return "", errs.New(errs.MediaType, "bad-format",
			"the upload is declared to be %s, but does not begin like that", declared).
			WithHint("leave out format= and the Content-Type")
	}
	return declared, nil
}

// openJSON opens JSON Lines. Its keys are known only if there was an earlier pass.
func (f *File) openJSON(known *Config) (err error) {
	opts, keys := &known.Options, known.keys
	if f.Dialect, err = opts.Apply(Dialect{Format: string(source.JSONLines), Decimal: "."}); err != nil {
		return err
	}
	d := &f.Dialect
	d.Delimiter, d.Quote, d.Escape, d.Header, d.Skip, d.Trailer = "", "", "", nil, 0, nil
	f.DecimalDeclared = opts.Decimal != ""

	f.warnIgnored(opts)
	f.explainFormat(opts, "the first line begins with an object")
	f.explainCharset(opts)
	if f.isFHIR(f.head, known) {
		f.openFHIR(f.content(), known)
		return nil
	}

	cfg := jsonscan.Config{LineBytes: f.Limits.LineBytes, MaxKeys: f.Limits.Columns, Keys: keys, Nested: f.nesting}
	f.paths = f.parsePaths()
	cfg.Paths = f.paths
	if f.Dialect.Decimal != "" && !f.HasSchema() {
		cfg.Point = f.Dialect.Decimal[0]
	}

	if keys == nil && known.GuessKeys {
		cfg.Keys = f.guessKeys(cfg)
	}
	f.json = jsonscan.New(f.content(), cfg)
	if f.Scanner = f.json; f.isGuessed {
		f.Scanner = guessChecker{f.json, f.documents}
	}
	if cfg.Keys != nil {
		f.NameKeys()
	}
	return nil
}

// warnIgnored warns about declared options that do not apply to the format: those of CSV, and some others.
func (f *File) warnIgnored(opts *Options, others ...string) {
	declared := opts.Parameters()
	names := append(others, "delimiter", "quote", "escape", "header", "skip", "trailer")
	if names = slices.DeleteFunc(names, func(name string) bool { return declared[name] == "" }); len(names) > 0 {
		slices.Sort(names)
		f.warn("%s: passed over, since the file is %s", strings.Join(names, ", "), f.Dialect.Format)
	}
}

func (f *File) explainFormat(opts *Options, why string) {
	if opts.Format != "" {
		why = "declared"
	}
	f.explain("format", f.Dialect.Format, certain, 1, "%s", why)
}

// NameKeys derives Width and Names from the JSON keys seen so far.
func (f *File) NameKeys() {
	keys := f.json.Keys()
	f.Width = len(keys)
	if f.Corrections {
		if i := slices.IndexFunc(keys, func(k string) bool { return strings.EqualFold(k, ErrorColumn) }); i >= 0 &&
			(f.table == nil || f.table.Column(ErrorColumn) < 0) {
			f.ignore(i, len(keys))
		}
	}
	for i, key := range keys {
		if f.HasSchema() && IsVirtual(key) {
			f.ignore(i, len(keys))
		}
	}
	f.name(f.ignoreFlattened(keys))
}

// nameColumns takes the field names from the Parquet schema. Unreadable columns are an error unless the mapping ignores
// them. Virtual columns, which mirrored files contain, are ignored.
func (f *File) nameColumns() error {
	for _, r := range f.Parquet.Refused() {
		probe := &File{mapping: f.mapping}
		if probe.rename([]string{r.Name}); !probe.Ignores(0) {
			return errs.New(errs.Meaning, "unsupported-column", "column %q of the Parquet file cannot be loaded: %s",
				r.Name, r.Reason).
				WithHint("write the file without it or with plain columns in its place, or leave it out by the " +
					"source's mapping")
		}
		f.warn("column %q was left out, as the mapping says", r.Name)
	}

	if f.Width > f.Limits.Columns {
		return errs.New(errs.Limit, "too-many-columns", "the file has %d columns, at most %d are allowed (max-columns)",
			f.Width, f.Limits.Columns)
	}

	names := make([]string, f.Width)
	for i, c := range f.Parquet.Columns() {
		if names[i] = c.Name; IsVirtual(c.Name) {
			f.ignore(i, f.Width)
		}
	}
	f.name(names)
	return nil
}
