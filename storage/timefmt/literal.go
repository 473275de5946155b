package timefmt

import (
	"strconv"
	"strings"
)

// ParseDateTime parses MySQL's DATE and DATETIME literals: YYYY-MM-DD[ T]hh:mm[:ss[.ffffff]] with any punctuation
// between date fields, one-digit fields and two-digit years; YYYYMMDD and YYYYMMDDhhmmss; and a trailing Z or +hh:mm.
func ParseDateTime(s string) (Clock, bool) {
	p := parser{s: s}
	c, ok := p.date()
	if !ok {
		return c, false
	}
	if p.done() {
		c.DateOnly = c.DateOnly || c.Hour|c.Minute|c.Second|c.Micros == 0 && len(s) < 12
		return c, c.Valid()
	}
	if c.Hour|c.Minute|c.Second == 0 && (p.skip('T') || p.skip('t') || p.skip(' ')) {
		for p.skip(' ') {
		}
		if !p.timeOfDay(&c) {
			return c, false
		}
	}

	if !p.zone(&c) || !p.done() {
		return c, false
	}
	return c, c.Valid()
}

// parser is a cursor on a short text.
type parser struct {
	s string
	i int
}

func (p *parser) done() bool { return p.i == len(p.s) }

func (p *parser) peek() byte {
	if p.done() {
		return 0
	}
	return p.s[p.i]
}

func (p *parser) skip(c byte) bool {
	if p.i < len(p.s) && p.s[p.i] == c {
		p.i++
		return true
	}
	return false
}

// number reads up to limit digits and returns their value and count.
func (p *parser) number(limit int) (n, digits int) {
	s := p.s[p.i:]
	for digits < limit && digits < len(s) && s[digits]-'0' <= 9 {
		n = n*10 + int(s[digits]-'0')
		digits++
	}
	p.i += digits
	return n, digits
}

func punctuation(c byte) bool { return strings.IndexByte("-/.:,_^@%+*", c) >= 0 }

func (p *parser) date() (Clock, bool) {
	var c Clock
	y, n := p.number(14)
	if n > 4 || n != 0 && p.done() {
		return compactDate(p, y, n)
	}
	if n == 2 {
		y = FullYear(y)
	} else if n != 4 {
		return c, false
	}

	c.Year = y
	var ok bool
	if c.Month, ok = p.part(); !ok {
		return c, false
	}
	c.Day, ok = p.part()
	return c, ok
}

// part reads one separator and one or two digits.
func (p *parser) part() (int, bool) {
	if !punctuation(p.peek()) {
		return 0, false
	}
	p.i++
	v, n := p.number(2)
	return v, n > 0
}

// compactDate splits YYMMDD, YYYYMMDD, YYMMDDhhmmss or YYYYMMDDhhmmss.
func compactDate(p *parser, v, digits int) (Clock, bool) {
	var c Clock
	if digits == 12 || digits == 14 {
		c.Second, c.Minute, c.Hour = v%100, v/100%100, v/10_000%100
		v, digits = v/1_000_000, digits-6
		if !p.fraction(&c) {
			return c, false
		}
	} else {
		c.DateOnly = true
	}

	c.Day, c.Month, c.Year = v%100, v/100%100, v/10_000
	if digits == 6 {
		c.Year = FullYear(c.Year)
	}
	return c, digits == 6 || digits == 8
}

// FullYear applies MySQL's pivot to two-digit years.
func FullYear(y int) int {
	if y < 70 {
		return 2000 + y
	}
	return 1900 + y
}

func (p *parser) timeOfDay(c *Clock) bool {
	var n int
	if c.Hour, n = p.number(2); n == 0 {
		return false
	}
	if !p.skip(':') {
		return p.done()
	}
	if c.Minute, n = p.number(2); n == 0 {
		return false
	}

	if !p.skip(':') {
		return true
	}
	if c.Second, n = p.number(2); n == 0 {
		return false
	}
	return p.fraction(c)
}

// fraction reads .ffffff; digits beyond six are refused unless zero, since nothing is dropped silently.
func (p *parser) fraction(c *Clock) bool {
	if !p.skip('.') {
		return true
	}
	v, n := p.number(6)
	for range 6 - n {
		v *= 10
	}
	for p.skip('0') {
	}
	c.Micros = v
	return p.peek() < '0' || p.peek() > '9'
}

func (p *parser) zone(c *Clock) bool {
	var off int64
	switch {
	case p.done():
		return true
	case p.skip('Z') || p.skip('z'):
	case p.peek() == '+' || p.peek() == '-':
		neg := p.peek() == '-'
		p.i++
		h, n := p.number(2)
		p.skip(':')
		m, k := p.number(2)
		if n != 2 || k == 1 || h > 14 || m > 59 {
			return false
		}
		if off = int64(h)*MicrosPerHour + int64(m)*MicrosPerMinute; neg {
			off = -off
		}
	default:
		return false
	}
	c.Offset, c.HasOffset = off, true
	return true
}

// MaxTime is MySQL's limit of TIME: 838:59:59.
const MaxTime = 839*MicrosPerHour - MicrosPerSecond

// ParseTime reads [-][D ]hh:mm[:ss[.ffffff]], hhmmss or ss, or the time of a date and time.
func ParseTime(s string) (int64, bool) {
	p := parser{s: s}
	neg := p.skip('-')
	v, n := p.number(10)
	if n == 0 {
		return 0, false
	}

	days := 0
	if p.skip(' ') {
		days = v
		if v, n = p.number(3); n == 0 {
			return 0, false
		}
	}

	c := Clock{}
	switch p.peek() {
	case ':':
		if !p.minutesSeconds(&c) {
			return 0, false
		}
	case '-', '/':
		return timeOfDate(s)
	default:
		if days == 0 {
			c.Second, c.Minute, v = v%100, v/100%100, v/10_000
		}
		if !p.fraction(&c) {
			return 0, false
		}
	}

	us := int64(days*24+v)*MicrosPerHour + int64(c.Minute)*MicrosPerMinute + int64(c.Second)*MicrosPerSecond +
		int64(c.Micros)
	if !p.done() || c.Minute > 59 || c.Second > 59 || us > MaxTime {
		return 0, false
	}
	if neg {
		us = -us
	}
	return us, true
}

// minutesSeconds reads :mm[:ss[.ffffff]].
func (p *parser) minutesSeconds(c *Clock) bool {
	p.i++
	var n int
	if c.Minute, n = p.number(2); n == 0 {
		return false
	}
	if !p.skip(':') {
		return true
	}
	if c.Second, n = p.number(2); n == 0 {
		return false
	}
	return p.fraction(c)
}

func timeOfDate(s string) (int64, bool) {
	c, ok := ParseDateTime(s)
	if !ok {
		return 0, false
	}
	return c.Wall() - c.Days()*MicrosPerDay, true
}

// DateFromNumber reads YYYYMMDD, YYMMDD, YYYYMMDDhhmmss or YYMMDDhhmmss.
func DateFromNumber(v int64) (Clock, bool) {
	if v < 0 {
		return Clock{}, false
	}
	s := strconv.FormatInt(v, 10)
	switch {
	case len(s) < 6:
		s = "000000"[len(s):] + s
	case len(s) == 7 || len(s) == 11 || len(s) == 13:
		s = "0" + s
	}
	return ParseDateTime(s)
}

// ParseOffset parses a UTC offset such as +05:30 and returns the seconds east of UTC.
func ParseOffset(s string) (seconds int, ok bool) {
	p, c := parser{s: s}, Clock{}
	ok = p.zone(&c) && p.done() && c.HasOffset
	return int(c.Offset / MicrosPerSecond), ok
}
