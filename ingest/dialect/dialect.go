package dialect

import (
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
)

// Dialect describes how a file encodes its table.
type Dialect struct {
	Format          string   `json:"format,omitempty"` // jsonl or parquet; empty for CSV
	Preset          string   `json:"preset,omitempty"`
	Charset         string   `json:"charset"`
	Delimiter       string   `json:"delimiter"`
	Quote           string   `json:"quote"` // empty: no quoting
	Escape          string   `json:"escape"`
	Header          *bool    `json:"header"` // nil: not decided yet
	Null            []string `json:"null,omitempty"`
	DateFormat      string   `json:"date_format,omitempty"`
	TimestampFormat string   `json:"timestamp_format,omitempty"`
	DateFormats     string   `json:"date_formats,omitempty"`
	Decimals        string   `json:"decimals,omitempty"`
	TimeZone        string   `json:"tz,omitempty"`
	QuotedNull      string   `json:"quoted_null,omitempty"`
	NoThousands     bool     `json:"no_thousands,omitempty"`
	Decimal         string   `json:"decimal"`
	Thousands       string   `json:"thousands,omitempty"` // digit group separator
	LineEnd         string   `json:"line_end,omitempty"`  // lf, crlf, cr or mixed, judged by the head
	Skip            int      `json:"skip,omitempty"`      // lines before the header
	Trailer         *int     `json:"trailer,omitempty"`   // records after the data; nil if undeclared

	// See Options. A nil flag was neither declared nor detected in the head.
	HeaderRows int   `json:"header_rows,omitempty"`
	RowNames   *bool `json:"row_names,omitempty"`
	Ragged     *bool `json:"ragged,omitempty"`
	Trim       *bool `json:"trim,omitempty"`
	KeepFiller bool  `json:"keep_filler,omitempty"`

	HeaderJoin    int   `json:"header_join,omitempty"`
	Backslashes   *bool `json:"backslashes,omitempty"`
	LoadHidden    bool  `json:"load_hidden,omitempty"`
	FillMerged    bool  `json:"fill_merged,omitempty"`
	RoundPlaces   bool  `json:"round_places,omitempty"`
	CutSubseconds bool  `json:"cut_subseconds,omitempty"`
	CutFlags      bool  `json:"cut_flags,omitempty"`
	KeepOddCells  bool  `json:"keep_odd_cells,omitempty"`
}

// CSV returns the scanner settings of a complete dialect.
func (d *Dialect) CSV() csvscan.Dialect {
	s := csvscan.Dialect{Delimiter: d.Delimiter[0], EOFMark: true}
	if d.Quote != "" {
		s.Quote, s.Escape = d.Quote[0], d.Escape[0]
		s.PaddedQuotes = (d.Trim == nil || *d.Trim) && s.Delimiter != ' ' && s.Quote != ' '
	}
	return s
}

// QuoteField formats text as one field. In a dialect without quotes, delimiters become spaces.
func (d *Dialect) QuoteField(text string) string {
	text = strings.NewReplacer("\r", " ", "\n", " ").Replace(text)
	if d.Quote == "" {
		return strings.ReplaceAll(text, d.Delimiter, " ")
	}
	return d.Enclose(text)
}

// Enclose puts text in the quotes of a dialect that has some, and escapes those inside it.
func (d *Dialect) Enclose(text string) string {
	if d.Escape != d.Quote {
		text = strings.ReplaceAll(text, d.Escape, d.Escape+d.Escape)
	}
	return d.Quote + strings.ReplaceAll(text, d.Quote, d.Escape+d.Quote) + d.Quote
}
