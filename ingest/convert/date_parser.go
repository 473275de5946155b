package convert

import "github.com/assaydb/assay/storage/timefmt"

// moment is a parsed date with an optional time of day and UTC offset.
type moment struct {
	wall, offset       int64 // microseconds
	day                uint8 // of the month; set by patterns only
	hasTime, hasOffset bool
}

// dateParser reads the cells of a DATE or TIMESTAMP column. ISO 8601 is accepted alongside any pattern.
type dateParser struct {
	date, stamp *timefmt.Pattern
	zone        *timefmt.Zone // nil is UTC
}

func (p *dateParser) hasPatterns() bool { return p.date != nil || p.stamp != nil }

func (p *dateParser) byPattern(cell []byte, m *moment) Reason {
	if p.stamp != nil {
		var c timefmt.Clock
		if rest, status := p.stamp.ParsePrefix(cell, &c); status != timefmt.Mismatch && len(rest) == 0 {
			m.setClock(&c)
			m.hasTime = true
			return reasonOf(status)
		}
	}
	if p.date != nil {
		return m.parseLocal(p.date, cell)
	}
	return NotTimestamp
}

func (p *dateParser) parse(cell []byte, m *moment) Reason {
	if why := p.byPattern(cell, m); why != NotTimestamp {
		return why
	}
	return m.parseISO(cell)
}

// days reads a DATE. A time of day must be midnight.
func (p *dateParser) days(cell []byte) (int64, Reason) {
	var m moment
	switch why := p.parse(cell, &m); {
	case why == NotTimestamp:
		return 0, NotDate
	case why == OK && (m.wall%timefmt.MicrosPerDay != 0 || m.offset != 0):
		return 0, HasTime
	default:
		return m.wall / timefmt.MicrosPerDay, why
	}
}

// isoDays is the fast path of days for a column without patterns.
func (p *dateParser) isoDays(cell []byte) (int64, Reason) {
	if len(cell) == dateBytes {
		return isoDate(cell)
	}
	return p.days(cell)
}

// micros reads a TIMESTAMP. In an hour that the zone repeats, it picks the first occurrence.
func (p *dateParser) micros(cell []byte) (int64, Reason) {
	var m moment
	if why := p.parse(cell, &m); why != OK {
		return 0, why
	}
	if m.hasOffset || p.zone == nil {
		return inYears(m.wall - m.offset)
	}
	instant := p.zone.Instant(m.wall)
	if m.hasTime && p.zone.Wall(instant) != m.wall {
		return 0, SkippedTime
	}
	return inYears(instant)
}

func reasonOf(status timefmt.Status) Reason {
	return [...]Reason{timefmt.OK: OK, timefmt.Mismatch: NotTimestamp, timefmt.OutOfRange: NoSuchDate}[status]
}

func (m *moment) setClock(c *timefmt.Clock) {
	timeOfDay := c.TimeOfDay()
	m.wall = c.Days()*timefmt.MicrosPerDay + timeOfDay
	m.offset, m.hasOffset = c.Offset, c.HasOffset
	m.day = uint8(c.Day)
	m.hasTime = timeOfDay != 0
}

// parseLocal reads a date by a pattern, followed by an optional time of day. The time needs no pattern because it is
// unambiguous, and exports often omit zero seconds or midnight.
func (m *moment) parseLocal(p *timefmt.Pattern, cell []byte) Reason {
	var c timefmt.Clock
	rest, status := p.ParsePrefix(cell, &c)
	if status == timefmt.Mismatch {
		return NotTimestamp
	}

	m.setClock(&c)
	if len(rest) > 0 {
		if m.hasTime {
			return NotTimestamp
		}
		if why := m.addTime(rest); why != OK {
			return why
		}
	}
	return reasonOf(status)
}

// addTime reads a separator and h:m[:s[.f]][ AM][zone].
func (m *moment) addTime(b []byte) Reason {
	if c := b[0]; c != ' ' && c != 'T' && c != ',' && c != ':' {
		return NotTimestamp
	}
	for b = b[1:]; len(b) > 0 && b[0] == ' '; {
		b = b[1:]
	}

	m.hasTime = true
	if micros, n, why := isoTime(b); why == OK && n == len(b) {
		m.wall += micros
		return OK
	}

	clock := b
	hms, fields, b := cutClock(clock, ":")
	if fields < 2 {
		if hms, fields, b = cutClock(clock, "."); fields < 3 { // as Oracle writes it
			return NotTimestamp
		}
	}
	if fields == 3 && len(b) > 0 && (b[0] == '.' || b[0] == ',') {
		micros, n, why := fraction(b[1:])
		if why != OK {
			return why
		}
		m.wall += micros
		b = b[1+n:]
	}

	if suffix := trim(b); len(suffix) >= 2 && (foldEqual(suffix[:2], "am") || foldEqual(suffix[:2], "pm")) {
		if hms[0] < 1 || hms[0] > 12 {
			return NoSuchDate
		}
		if hms[0] %= 12; suffix[0]|0x20 == 'p' {
			hms[0] += 12
		}
		b = suffix[2:]
	}
	if hms[0] > 23 || hms[1] > 59 || hms[2] > 59 {
		return NoSuchDate
	}
	m.wall += (hms[0]*3600 + hms[1]*60 + hms[2]) * microsPerSecond
	return m.setZone(b)
}

// cutClock reads up to three numbers of one or two digits.
func cutClock(b []byte, separator string) (hms [3]int64, fields int, rest []byte) {
	for len(b) > 0 && b[0]-'0' <= 9 {
		hms[fields], rest = int64(b[0]-'0'), b[1:]
		if len(rest) > 0 && rest[0]-'0' <= 9 {
			hms[fields], rest = hms[fields]*10+int64(rest[0]-'0'), rest[1:]
		}
		if fields++; fields == len(hms) || !hasPrefix(rest, separator) {
			break
		}
		b = rest[1:]
	}
	return hms, fields, rest
}

func (m *moment) setZone(suffix []byte) Reason {
	if len(suffix) == 0 {
		return OK
	}
	if m.offset, m.hasOffset = timefmt.ZoneSuffix(string(suffix)); !m.hasOffset {
		return NotTimestamp
	}
	return OK
}
