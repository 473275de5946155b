package convert

import (
	"bytes"
	"cmp"
	"fmt"
	"time"
	"unicode"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// Rules are the options that apply to every cell of a file.
type Rules struct {
	Null            []string // words that mean NULL
	QuotedNull      bool     // they do so in text columns even if quoted
	QuotedEmptyNull bool     // "" is NULL in text columns too

	DateFormat      *timefmt.Pattern // nil: ISO, or inferred
	TimestampFormat *timefmt.Pattern
	FieldFormats    map[int]*timefmt.Pattern // by field; overrides both
	Zone            *time.Location           // of times without an offset; nil is UTC

	Point       byte // declared decimal separator; 0: inferred
	Thousands   byte // declared thousands separator; 0: inferred
	NoThousands bool // do not infer one
	Typed       bool // unquoted cells are numbers by the format's syntax, as in JSON
	CommaLocale bool // the delimiter is common where the comma is the decimal separator
	Semicolons  bool // it is the one that spreadsheets write there

	Escape  byte // within quoted fields
	MaxCell int  // in bytes; 0: unlimited
	Ends    bool // records end with a delimiter, so one extra empty field is ignored

	CutSubseconds bool // digits below a microsecond are dropped instead of rejected
	RoundPlaces   bool // numbers with more than maxWidenedScale places are rounded instead of rejected

	CutFlags   bool   // 5.9 H is read as 5.9
	FlagFields []bool // by field: whether CutFlags applies; nil means to all
}

func (r *Rules) point() byte { return cmp.Or(r.Point, '.') }

func (r *Rules) isNull(cell []byte) bool {
	for _, w := range r.Null {
		if string(cell) == w {
			return true
		}
	}
	return false
}

// formats returns the patterns declared for a field.
func (r *Rules) formats(field int) (date, stamp *timefmt.Pattern) {
	switch p := r.FieldFormats[field]; {
	case p == nil:
		return r.DateFormat, r.TimestampFormat
	case p.HasTime():
		return nil, p
	default:
		return p, nil
	}
}

// Form is how one column is read. The zero value means that the file's Rules suffice.
type Form struct {
	Point     byte // decimal separator
	Thousands byte
	Date      *timefmt.Pattern // in a TIMESTAMP column, a time of day may follow
	Stamp     *timefmt.Pattern
	Handling
}

// Handling says what becomes of the cells of a column that are no plain values.
type Handling struct {
	RejectCodes bool `json:"reject_codes,omitempty"` // 01067 and +49 are not numbers
	NullWords   bool `json:"null_words,omitempty"`   // NA, NULL, \N and NaN mean NULL
	Unwrap      bool `json:"unwrap,omitempty"`       // ="00123" and '00123 mean 00123
	Comparator  bool `json:"comparator,omitempty"`   // <0.5 is stored as 0.5, with the sign in a companion
	KeepText    bool `json:"keep_text,omitempty"`    // other non-values are NULL, with the text in a companion

	RejectStrays bool `json:"reject_strays,omitempty"` // a value in another notation is rejected, even with KeepText
	Placeholders bool `json:"placeholders,omitempty"`  // the column has no type yet, and every cell is NULL
	Signs        bool `json:"signs,omitempty"`         // it is a comparator that the file fills
}

// IsZero reports whether the file's rules suffice.
func (f Form) IsZero() bool { return f == Form{} }

// Plan maps the fields of a file to the columns of a table.
type Plan struct {
	Rules      Rules
	Types      []schema.Type // per column
	Fields     []int         // per column, its field; -1 if it has none
	Forms      []Form        // per column, or nil
	Companions []Companion   // required by Form.Comparator and Form.KeepText
	Key        []int         // the columns that a row must not leave empty
	Times      []int         // the VARCHAR columns that hold the text of a TIME
	Width      int           // fields per record
}

// form returns a column's form, completed from the rules.
func (p *Plan) form(column int) (f Form) {
	if p.Forms != nil {
		f = p.Forms[column]
	}
	if f.Point == 0 {
		f.Point, f.Thousands = p.Rules.point(), p.Rules.Thousands
	}
	date, stamp := p.Rules.formats(p.Fields[column])
	f.Date, f.Stamp = cmp.Or(f.Date, date), cmp.Or(f.Stamp, stamp)
	return f
}

// trim removes surrounding white space, including no-break and zero-width spaces.
func trim(b []byte) []byte {
	if len(b) == 0 || int8(b[0]) > ' ' && int8(b[len(b)-1]) > ' ' {
		return b
	}
	return bytes.TrimFunc(b, isBlank)
}

func isBlank(r rune) bool {
	return r == ' ' || unicode.IsSpace(r) || r >= '\u200b' && r <= '\u200f' || r == '\u2060' || r == '\ufeff'
}

// String returns the load options equivalent to the form's notation, or "".
func (f Form) String() string {
	switch {
	case f.Date != nil:
		return "date_format=" + f.Date.String()
	case f.Stamp != nil:
		return "timestamp_format=" + f.Stamp.String()
	case f.Thousands == ' ':
		return fmt.Sprintf("decimal=%c and thousands=space", f.Point)
	case f.Thousands != 0:
		return fmt.Sprintf("decimal=%c and thousands=%c", f.Point, f.Thousands)
	case f.Point != 0:
		return fmt.Sprintf("decimal=%c", f.Point)
	}
	return ""
}
