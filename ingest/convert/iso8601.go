package convert

import (
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/timefmt"
)

const (
	microsPerSecond = 1_000_000
	secondsPerDay   = 86_400
	dateBytes       = len("2006-01-02")
)

// twoDigits returns 100 for non-digits.
func twoDigits(b []byte) int {
	hi, lo := b[0]-'0', b[1]-'0'
	if hi > 9 || lo > 9 {
		return 100
	}
	return int(hi)*10 + int(lo)
}

// ParseDate reads YYYY-MM-DD as days since 1970-01-01.
func ParseDate(b []byte) (int64, Reason) {
	if len(b) != 10 {
		return 0, NotDate
	}
	return isoDate(b)
}

// isoDate reads the first ten bytes of b.
func isoDate(b []byte) (int64, Reason) {
	c, y, m, d := twoDigits(b), twoDigits(b[2:]), twoDigits(b[5:]), twoDigits(b[8:])
	if b[4] != '-' || b[7] != '-' || c > 99 || y > 99 || m > 99 || d > 99 {
		return 0, NotDate
	}
	y += c * 100
	switch {
	case y < 1:
		return 0, YearRange
	case m < 1 || m > 12 || d < 1 || d > timefmt.DaysIn(y, m):
		return 0, NoSuchDate
	}
	return kernel.Days(y, m, d), OK
}

// ParseTimestamp parses YYYY-MM-DD[{T or space}HH:MM[:SS[.fraction]][zone]] as microseconds since 1970 UTC. A time
// without a zone is UTC.
func ParseTimestamp(b []byte) (int64, Reason) {
	var m moment
	if why := m.parseISO(b); why != OK {
		return 0, why
	}
	return inYears(m.wall - m.offset)
}

func (m *moment) parseISO(b []byte) Reason {
	if len(b) < dateBytes {
		return NotTimestamp
	}
	days, why := isoDate(b)
	*m = moment{wall: days * secondsPerDay * microsPerSecond}
	switch {
	case why == NotDate:
		return NotTimestamp
	case why != OK || len(b) == dateBytes:
		return why
	case b[dateBytes] != ' ' && b[dateBytes]|0x20 != 't':
		return NotTimestamp
	}

	b = b[dateBytes+1:]
	micros, n, why := isoTime(b)
	if why != OK {
		return why
	}
	m.wall += micros
	m.hasTime = true
	return m.setZone(b[n:])
}

// inYears refuses a time that an offset has carried out of the years 1 to 9999.
func inYears(micros int64) (int64, Reason) {
	if !timefmt.WallInRange(micros) {
		return 0, YearRange
	}
	return micros, OK
}

// isoTime reads HH:MM[:SS[.fraction]] and returns microseconds and the bytes read.
func isoTime(b []byte) (micros int64, n int, why Reason) {
	if len(b) < 5 || b[2] != ':' {
		return 0, 0, NotTimestamp
	}

	h, m, s := twoDigits(b), twoDigits(b[3:]), 0
	n = 5
	if len(b) >= 8 && b[5] == ':' {
		s, n = twoDigits(b[6:]), 8
	}

	switch {
	case h > 99 || m > 99 || s > 99:
		return 0, 0, NotTimestamp
	case h > 23 || m > 59 || s > 59:
		return 0, 0, NoSuchDate
	}

	micros = int64(h*3600+m*60+s) * microsPerSecond
	if n == 8 && len(b) > 9 && (b[8] == '.' || b[8] == ',') {
		f, k, why := fraction(b[9:])
		if why != OK {
			return 0, 0, why
		}
		return micros + f, 9 + k, OK
	}
	return micros, n, OK
}

// fraction parses fractional seconds as microseconds. Digits after the sixth must be zeros.
func fraction(b []byte) (micros int64, n int, why Reason) {
	unit := int64(100_000)
	for ; n < len(b) && b[n]-'0' <= 9; n++ {
		d := int64(b[n] - '0')
		if unit == 0 && d != 0 {
			return 0, 0, TooFine
		}
		micros += d * unit
		unit /= 10
	}

	if n == 0 {
		return 0, 0, NotTimestamp
	}
	return micros, n, OK
}
