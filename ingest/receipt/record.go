package receipt

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// StoredRecord is a source's record as of one delivery. It travels in the receipt, so it is committed with the rows and
// reverted with them. Package profile maintains it.
type StoredRecord struct {
	Habits
	Edit  string   `json:"edit,omitempty"`  // identifies the latest edit that it includes
	Usual []string `json:"usual,omitempty"` // hashes of usual remarks and approved findings

	// EncodingBasis is BasisUnconfirmed while the option encoding is what a release before 0.7 has guessed, and
	// otherwise BasisDeclared. Those releases left it empty.
	EncodingBasis string `json:"encoding_basis,omitempty"`

	Mapped map[string]string `json:"mapped,omitempty"` // the options that the file got from the mapping

	Shapes map[string]Shape `json:"shapes,omitempty"` // of its subject and key columns
	Gaps   []int            `json:"gaps,omitempty"`   // the longest run of days without a result, by month
}

// Shape describes how a source writes the identifiers of a column. It reveals none of them.
type Shape struct {
	Patterns []string `json:"patterns,omitempty"` // such as A-9 for PAT-0017

	// These describe the identifiers that are all digits.
	Shortest    int  `json:"shortest,omitempty"`
	Longest     int  `json:"longest,omitempty"`
	Zeros       bool `json:"zeros,omitempty"` // some begin with a zero
	MostlyZeros bool `json:"mostly_zeros,omitempty"`
}

// Habits is the part of a source's record that is learned from its files.
type Habits struct {
	Options  map[string]string   `json:"options,omitzero"`  // as the sender declared them
	Notation map[string]Notation `json:"notation,omitzero"` // by column
}

// Notation is how a source writes the numbers or dates of one column.
type Notation struct {
	Decimal    string `json:"decimal,omitempty"`
	Thousands  string `json:"thousands,omitempty"`
	DateFormat string `json:"date_format,omitempty"`
	Basis      string `json:"basis,omitempty"` // declared, proved or unconfirmed

	// ShortYearFormat is the DateFormat that the column had when its years last had two digits, if it has another now.
	ShortYearFormat string `json:"short_year_format,omitempty"`
}

// The values of Notation.Basis.
const (
	BasisDeclared    = "declared"
	BasisProved      = "proved"
	BasisUnconfirmed = "unconfirmed" // inferred by a release that let one cell decide
)

// NotationFrom describes the form in which a column of type t was read.
func NotationFrom(f convert.Form, t schema.Type, basis string) Notation {
	described := cmp.Or(infer.DescribeForm(f), &infer.ColumnForm{})
	n := Notation{Decimal: described.Decimal, Thousands: described.Thousands, Basis: basis}
	n.DateFormat = cmp.Or(described.DateFormat, described.TimestampFormat)
	if t.Kind == schema.Timestamp {
		n.DateFormat = cmp.Or(described.TimestampFormat, n.DateFormat)
	}
	return n
}

// IsEmpty reports whether the notation has neither a decimal separator nor a date format.
func (n Notation) IsEmpty() bool { return n.Decimal == "" && n.DateFormat == "" }

// Form parses the notation for a converter.
func (n Notation) Form() (convert.Form, error) {
	return (&infer.ColumnForm{Decimal: n.Decimal, Thousands: n.Thousands, DateFormat: n.DateFormat}).Parse()
}

// String returns the equivalent load options.
func (n Notation) String() string {
	form, _ := n.Form() // checked before it was stored
	return form.String()
}

// RecordFor returns the source's record in the receipt of d, under the names that the columns now have in t.
func (r *Receipt) RecordFor(d *catalog.Delivery, t *schema.Table) StoredRecord {
	stored := r.Record
	if stored == nil {
		stored = &StoredRecord{Habits: r.earlierRecord()}
	}
	record := *stored
	record.Notation = map[string]Notation{}
	for i, c := range r.Columns {
		n, known := stored.Notation[c.Name]
		if !known {
			continue
		}
		at := t.Column(c.Name) // a retyped column has another ID
		if len(d.ColumnBytes) == len(r.Columns) && t.ColumnByID(d.ColumnBytes[i].Column) >= 0 {
			at = t.ColumnByID(d.ColumnBytes[i].Column)
		}
		if at >= 0 {
			record.Notation[t.Columns[at].Name] = n
		}
	}
	return record
}

// GuessedCharset returns the charset other than UTF-8 in which the file was read although nobody had named one, or "".
func (r *Receipt) GuessedCharset() string {
	record, charset := cmp.Or(r.Record, &StoredRecord{}), r.Dialect.Charset
	wasDetected := record.EncodingBasis == "" && record.Options["encoding"]+record.Mapped["encoding"] == "" &&
		(charset == "windows-1252" || strings.HasPrefix(charset, "utf-16"))
	if wasDetected || record.EncodingBasis == BasisUnconfirmed && charset == record.Options["encoding"] {
		return charset
	}
	return ""
}

// earlierRecord derives a record from the receipt of a release that kept none.
func (r *Receipt) earlierRecord() Habits {
	declared := dialect.Options{TimeZone: r.Dialect.TimeZone, Null: r.Dialect.Null}
	if charset := r.Dialect.Charset; !strings.HasPrefix(charset, "utf") && charset != "windows-1252" {
		declared.Charset = charset // no other was ever detected
	}
	return Habits{Options: declared.Parameters(), Notation: r.Notations(BasisUnconfirmed)}
}

// Notations returns how each column of the delivery was read. A notation that was not declared gets the given basis.
func (r *Receipt) Notations(basis string) map[string]Notation {
	all := map[string]Notation{}
	priors := r.Priors()
	for _, c := range r.Columns {
		n := NotationFrom(priors[c.Name].Form, c.Type, basis)
		readWithPoint := func(e dialect.Evidence) bool { return e.What == "decimal" && e.Value == "." }
		if n.IsEmpty() && c.Type.IsNumeric() && (r.DecimalDeclared || slices.ContainsFunc(c.Evidence, readWithPoint)) {
			n.Decimal = "."
		}
		if r.Declares(c) {
			n.Basis = BasisDeclared
		}
		if c.Type.IsNumeric() {
			n.Thousands = cmp.Or(n.Thousands, r.Dialect.Thousands)
		}
		if !n.IsEmpty() && r.ShowsNotation(c) {
			all[c.Name] = n
		}
	}
	return all
}

// ShowsNotation reports whether a column's notation is the sender's. It is false for the numbers of a workbook, whose
// separators come from rendering them as text.
func (r *Receipt) ShowsNotation(c Column) bool { return r.Sheet == "" || !c.Type.IsNumeric() }

// Declares reports whether a load option gave a column its notation.
func (r *Receipt) Declares(c Column) bool {
	d := &r.Dialect
	lists := func(list string) bool {
		return strings.Contains(strings.ToLower("|"+list), strings.ToLower("|"+c.Name+":"))
	}
	if c.Type.IsNumeric() {
		return r.DecimalDeclared || d.Decimal == "," || d.Thousands != "" || lists(d.Decimals)
	}
	inferred := c.Form != nil && c.Form.DateFormat != ""
	return lists(d.DateFormats) || d.DateFormat+d.TimestampFormat != "" && !inferred
}

// Priors returns the forms that the delivery proved or declared, by column name. r may be nil.
func (r *Receipt) Priors() map[string]infer.Prior {
	if r == nil {
		return nil
	}

	priors := map[string]infer.Prior{}
	for _, c := range r.Columns {
		described := *cmp.Or(c.Form, &infer.ColumnForm{})
		if c.Type.IsNumeric() && r.Dialect.Decimal == "," {
			described.Decimal = ","
		}
		if c.Type.IsTemporal() && described.DateFormat+described.TimestampFormat == "" {
			described.DateFormat, described.TimestampFormat = r.Dialect.DateFormat, r.Dialect.TimestampFormat
		}
		if form, err := described.Parse(); err == nil {
			p := infer.Prior{Form: form, Signed: strings.HasPrefix(c.Min, "-"), Untyped: c.isUntyped()}
			if largest, err := strconv.ParseFloat(c.Max, 64); err == nil && 0 < largest && largest < 100 {
				p.Small = r.Accepted - c.Nulls
			}
			priors[c.Name] = p
		}
	}
	return priors
}

// ProofOfPoint returns the evidence that a column has a decimal point, or nil. A point is the default and has no Form,
// so this evidence is its only record, and every later version of the receipt must keep it.
func (c *Column) ProofOfPoint() []dialect.Evidence {
	for i, e := range c.Evidence {
		if e.What == "decimal" && e.Value == "." && e.Confidence >= 1 {
			return c.Evidence[i : i+1]
		}
	}
	return nil
}
