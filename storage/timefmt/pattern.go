package timefmt

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Pattern is a format that identifies a complete date. It is immutable.
type Pattern struct {
	text   string       // as the user wrote it
	format string       // empty for Serial
	fixed  *fixedLayout // or nil
}

// spelledFields translates the notation of data dictionaries, as in DD.MM.YYYY HH:mm:ss. Other letters are literals.
var spelledFields = strings.NewReplacer("YYYY", "%Y", "YY", "%y", "MMMM", "%M", "MMM", "%b", "HH:MM", "%H:%i",
	"MM", "%m", "DD", "%d", "HH24", "%H", "HH12", "%h", "HH", "%H", "hh", "%H", "mm", "%i", "MI", "%i", "ss", "%s",
	"SSSSSS", "%f", "SSS", "%f", "SS", "%s", "AM", "%p", "PM", "%p")

// Compile validates a pattern. It tries MySQL's specifiers or the spelled notation first, and then the dialects of C,
// Java and Postgres.
func Compile(text string) (*Pattern, error) {
	if text == Serial {
		return &Pattern{text: text}, nil
	}

	format, dialects := text, []*Dialect{Strftime}
	if !strings.Contains(text, "%") {
		format, dialects = spelledFields.Replace(text), []*Dialect{Java, Postgres}
	}

	problem := formatProblem(format)
	if problem == "" {
		return &Pattern{text, format, newFixedLayout(format)}, nil
	}
	for _, d := range dialects {
		if format, err := d.Translate(text); err == nil && formatProblem(format) == "" {
			return &Pattern{text, format, newFixedLayout(format)}, nil
		}
	}
	return nil, errs.New(errs.Invalid, "bad-pattern", "date or time pattern %q %s", text, problem).
		WithHint("use the specifiers of STR_TO_DATE, such as %%Y %%y %%m %%b %%M %%d %%H %%i (minutes) %%s %%f " +
			"%%p, and %%z")
}

// formatProblem explains why a format cannot be used for loads, or returns "".
func formatProblem(format string) string {
	const known = DateSpecs + timeSpecs + ExtraSpecs + "#.@%"
	for i := 0; i < len(format); i++ {
		if format[i] != '%' {
			continue
		}
		if i++; i == len(format) || strings.IndexByte(known, format[i]) < 0 {
			return "has an unknown specifier"
		}
	}

	switch {
	case !HasSpec(format, DateSpecs) || PartialDate(strings.ReplaceAll(format, "%q", "%y")):
		return "does not name a year, a month and a day"
	case HasSpec(format, "M") && HasSpec(format, "mcbj"): // %M means minutes in C
		return "names the month twice"
	}
	return ""
}

// String returns the pattern as the user wrote it.
func (p *Pattern) String() string { return p.text }

// HasTime reports whether the pattern includes a time of day.
func (p *Pattern) HasTime() bool { return HasTime(p.format) }

// Format returns the pattern in MySQL's specifiers. Serial has none.
func (p *Pattern) Format() string { return p.format }

// Parse reads all of text in StrictMode. A date that does not exist is OutOfRange.
func (p *Pattern) Parse(text []byte) (c Clock, _ Status) {
	rest, status := p.ParsePrefix(text, &c)
	if len(rest) > 0 {
		status = Mismatch
	}
	return c, status
}

// ParsePrefix is like Parse but returns any text that follows the match. It fills c, which must be zero, in place
// because loads call it for every cell.
func (p *Pattern) ParsePrefix(text []byte, c *Clock) (rest []byte, status Status) {
	if p.fixed != nil && p.fixed.read(text, c) {
		if !c.Valid() {
			status = OutOfRange
		}
		return text[p.fixed.size:], status
	}

	if p.format == "" {
		if !readSerial(text, c) {
			return text, Mismatch
		}
		return nil, OK
	}

	var d dateReader
	d.init(text, StrictMode)
	switch {
	case !d.read(p.format):
		status = Mismatch
	case d.outOfRange || !d.resolve() || !d.c.Valid():
		status = OutOfRange
	}
	*c = d.c
	return text[d.i:], status
}
