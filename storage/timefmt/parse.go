package timefmt

import (
	"strings"
	"unsafe"

	"github.com/assaydb/assay/storage/kernel"
)

// Mode selects how closely text must follow a format. The specifiers mean the same in every mode.
type Mode uint8

const (
	// MySQLMode follows STR_TO_DATE: spaces are optional, and %Y accepts fewer than four digits.
	MySQLMode Mode = iota
	// ExtendedMode is MySQLMode plus ExtraSpecs. A missing month or day defaults to 1.
	ExtendedMode
	// StrictMode is for loads, where a guess would be stored. It accepts ExtraSpecs, requires every literal and every
	// digit of the year, and drops no fraction digits other than zeros. Its %b also accepts full month names.
	StrictMode
)

// Status is the outcome of Parse.
type Status uint8

// The outcomes.
const (
	OK         Status = iota
	Mismatch          // the text does not have the format
	OutOfRange        // it has the format, but a field is impossible, such as month 13
)

// Parse reads all of text using a format. It checks each field's range; call Valid on the result to check the date as a
// whole.
func Parse(text []byte, format string, mode Mode) (Clock, Status) {
	var d dateReader
	d.init(text, mode)
	switch {
	case !d.read(format) || !d.done():
		return Clock{}, Mismatch
	case d.outOfRange || !d.resolve():
		return Clock{}, OutOfRange
	}
	return d.c, OK
}

// dateReader collects the fields of one text.
type dateReader struct {
	parser
	c          Clock
	mode       Mode
	outOfRange bool

	twelveHour bool // the hour field counts from 1 to 12
	am, pm     bool

	hasDay, hasWeek         bool
	yearDay, week, weekYear int
	weekday                 int   // 0 is Sunday, -1 is absent
	weekMode                int64 // as in MySQL's WEEK
}

func (d *dateReader) init(text []byte, mode Mode) {
	d.s = unsafe.String(unsafe.SliceData(text), len(text)) // does not outlive the call that parses it
	d.mode = mode
	d.weekday = -1
}

func (d *dateReader) read(format string) bool {
	lenient := d.mode != StrictMode
	for i := 0; i < len(format); i++ {
		c := format[i]
		if c != '%' || i+1 == len(format) {
			if c == ' ' && lenient {
				d.skipSpaces()
			} else if !d.skip(c) {
				return false
			}
			continue
		}

		i++
		spec := format[i]
		if lenient && spec != '%' {
			if d.done() && strings.IndexByte("#.@", spec) < 0 {
				return false
			}
			d.skipSpaces()
		}
		if !d.commonSpec(spec) {
			return false
		}
	}

	if lenient {
		d.skipSpaces()
	}
	return true
}

// skipFold skips an optional word, ignoring case.
func (p *parser) skipFold(word string) {
	if rest := p.s[p.i:]; len(rest) >= len(word) && strings.EqualFold(rest[:len(word)], word) {
		p.i += len(word)
	}
}

func (p *parser) skipSpaces() {
	for p.skip(' ') {
	}
}

// field reads up to width digits into dst and checks their range.
func (d *dateReader) field(dst *int, width, lo, hi int) bool {
	v, n := d.number(width)
	*dst = v
	if v < lo || v > hi {
		d.outOfRange = true
	}
	return n > 0
}

func (d *dateReader) commonSpec(spec byte) bool {
	switch spec {
	case 'Y':
		return d.year(4)
	case 'y':
		return d.year(2)
	case 'm', 'c':
		return d.field(&d.c.Month, 2, 1, 12)
	case 'd', 'e':
		d.hasDay = true
		return d.field(&d.c.Day, 2, 1, 31)
	case 'H', 'k':
		return d.field(&d.c.Hour, 2, 0, 23)
	case 'h', 'I', 'l':
		d.twelveHour = true
		return d.field(&d.c.Hour, 2, 1, 12)
	case 'i':
		return d.field(&d.c.Minute, 2, 0, 59)
	case 'S', 's':
		return d.field(&d.c.Second, 2, 0, 59)
	case 'f':
		return d.micros()
	case 'p':
		return d.meridiem()
	case 'T':
		return d.hms(23)
	}
	return d.rareSpec(spec)
}

func (d *dateReader) rareSpec(spec byte) bool {
	switch spec {
	case 'M', 'b':
		d.c.Month = d.name(monthNames[:], spec == 'b') + 1
		if spec == 'b' && d.mode == StrictMode && d.c.Month > 0 {
			d.skipFold(monthNames[d.c.Month-1][3:])
		}
		return d.c.Month > 0
	case 'W', 'a':
		d.weekday = d.name(dayNames[:], spec == 'a')
		return d.weekday >= 0
	case 'w':
		return d.field(&d.weekday, 1, 0, 6)
	case 'D': // 1st, 2nd
		ok := d.commonSpec('d') && len(d.s)-d.i >= 2
		d.i = min(d.i+2, len(d.s))
		return ok
	case 'j':
		return d.field(&d.yearDay, 3, 1, 366)
	case 'U', 'u', 'V', 'v':
		d.hasWeek, d.weekMode = true, int64(strings.IndexByte("UuVv", spec))
		return d.field(&d.week, 2, 0, 53)
	case 'X', 'x':
		return d.field(&d.weekYear, 4, 0, 9999)
	case 'r':
		d.twelveHour = true
		ok := d.hms(12)
		d.skipSpaces()
		return ok && d.meridiem()
	case '#', '.', '@':
		d.skipWhile(spec)
		return true
	case '%':
		return d.skip('%')
	}
	return d.mode != MySQLMode && d.extraSpec(spec)
}

func (d *dateReader) extraSpec(spec byte) (ok bool) {
	var n int
	switch spec {
	case 'K':
		d.hasWeek, d.weekMode = true, firstMondayWeeks
		return d.field(&d.week, 2, 0, 53)
	case 'N':
		ok = d.field(&n, 1, 1, 7)
		d.weekday = n % 7
	case 'J':
		ok = d.field(&n, 1, 1, 7)
		d.weekday = n - 1
	case 'Q':
		if ok = d.field(&n, 1, 1, 4); d.c.Month == 0 {
			d.c.Month = 3*n - 2
		}
	case 'E':
		seconds, digits := d.number(11)
		d.c = ClockOf(int64(seconds) * MicrosPerSecond)
		d.c.HasOffset = true
		return digits > 0
	case 'g':
		return d.micros()
	case 'q':
		if ok = d.year(2); d.c.Year == 2069 {
			d.c.Year = 1969
		}
	case 'z', 'O', 'o':
		return d.offset()
	default:
		return strings.IndexByte(modifierSpecs, spec) >= 0 // modifiers affect only formatting
	}
	return ok
}

func (d *dateReader) year(width int) bool {
	v, n := d.number(width)
	if n == 2 || width == 2 {
		v = FullYear(v)
	}
	d.c.Year = v
	return n == width || n > 0 && d.mode != StrictMode
}

func (d *dateReader) micros() bool {
	v, n := d.number(6)
	d.c.Micros = v * pow10Int(6-n)
	for d.mode == StrictMode && d.skip('0') {
	}
	return n > 0
}

func (d *dateReader) offset() (ok bool) {
	if d.mode != StrictMode || d.done() {
		return d.zone(&d.c)
	}
	d.c.Offset, ok = ZoneSuffix(d.s[d.i:])
	d.c.HasOffset = true
	d.i = len(d.s)
	return ok
}

// ZoneSuffix parses the zone that ends a timestamp in a file: an optional space, then Z, UTC, GMT or an offset (±hh,
// ±hhmm or ±hh:mm), which may also follow UTC or GMT. It returns microseconds east of UTC.
func ZoneSuffix(s string) (offset int64, ok bool) {
	s = strings.TrimPrefix(s, " ")
	if s == "Z" || s == "z" {
		return 0, true
	}
	if len(s) >= 3 && s[0] > '9' && (strings.EqualFold(s[:3], "UTC") || strings.EqualFold(s[:3], "GMT")) {
		if s = s[3:]; s == "" {
			return 0, true
		}
	}

	p := parser{s: strings.TrimSuffix(s, " UTC")} // Go writes +0000 UTC
	west := p.skip('-')
	if !west && !p.skip('+') {
		return 0, false
	}
	hours, digits := p.number(2)
	minutes := 0
	if digits == 2 && !p.done() {
		p.skip(':')
		minutes, digits = p.number(2)
	}

	offset = int64(hours*60+minutes) * MicrosPerMinute
	if west {
		offset = -offset
	}
	return offset, digits == 2 && p.done() && hours <= 18 && minutes <= 59
}

// name reads one of names, or its first three letters, in any case. It returns the index or -1.
func (d *dateReader) name(names []string, abbreviated bool) int {
	rest := d.s[d.i:]
	for i, name := range names {
		if abbreviated {
			name = name[:3]
		}
		if len(rest) >= len(name) && rest[0]&^0x20 == name[0] && strings.EqualFold(rest[:len(name)], name) {
			d.i += len(name)
			return i
		}
	}
	return -1
}

func (d *dateReader) hms(maxHour int) bool {
	return d.field(&d.c.Hour, 2, 0, maxHour) &&
		d.skip(':') && d.field(&d.c.Minute, 2, 0, 59) &&
		d.skip(':') && d.field(&d.c.Second, 2, 0, 59)
}

func (d *dateReader) meridiem() bool {
	rest := d.s[d.i:]
	if len(rest) < 2 || rest[1]|0x20 != 'm' {
		return false
	}
	d.i += 2
	d.am, d.pm = rest[0]|0x20 == 'a', rest[0]|0x20 == 'p'
	return d.am || d.pm
}

// resolve derives the hour from AM or PM, and the date from a day of the year or a week.
func (d *dateReader) resolve() bool {
	if d.mode == ExtendedMode {
		if d.hasWeek && d.weekday < 0 && !d.hasDay {
			d.weekday = int(d.weekMode & 1) // odd modes begin on Monday
		}
		d.c.Month, d.c.Day = max(d.c.Month, 1), max(d.c.Day, 1)
	}

	// MySQL rejects %H with PM. Loads accept it, so 03:00 PM must become 15:00.
	halfDay := d.twelveHour || d.mode == StrictMode && (d.pm || d.am && d.c.Hour == 12)
	if halfDay {
		if d.c.Hour %= 12; d.pm {
			d.c.Hour += 12
		}
	} else if d.pm {
		return false
	}

	switch year := d.c.Year; {
	case d.yearDay > 0 && year > 0:
		d.c.Year, d.c.Month, d.c.Day = kernel.Civil(kernel.Days(year, 1, 1) + int64(d.yearDay) - 1)
		return d.c.Year == year || d.mode != StrictMode
	case d.hasWeek && d.weekday >= 0:
		return d.byWeek()
	}
	return true
}

func (d *dateReader) skipWhile(s byte) {
	letter := func(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }
	for !d.done() {
		c := d.peek()
		digit := c >= '0' && c <= '9'
		if s == '#' && !digit || s == '@' && !letter(c) || s == '.' && (digit || letter(c) || c == ' ') {
			return
		}
		d.i++
	}
}

// byWeek finds the date of a weekday in a week of a year.
func (d *dateReader) byWeek() bool {
	year, ownYear := d.c.Year, d.weekMode&2 != 0
	if ownYear {
		year = d.weekYear
	}
	if year == 0 || d.week == 0 && ownYear {
		return false
	}

	sunday := d.weekMode == 0 || d.weekMode == 2
	first := kernel.Days(year, 1, 1)
	wd := Weekday(first, sunday)
	start := first - wd
	if wd >= 4 || wd != 0 && (sunday || d.weekMode == firstMondayWeeks) {
		start += 7
	}

	at := int64(d.weekday)
	if !sunday {
		at = (at + 6) % 7
	}

	day := start + int64(d.week-1)*7 + at
	if !DayInRange(day) {
		return false
	}
	d.c.Year, d.c.Month, d.c.Day = kernel.Civil(day)
	return true
}
