package convert

import (
	"bytes"
	"fmt"
	"strings"
	"time"
)

// AppendMerged appends the one cell that a sign and its value, or a date and its time of day, stand for. For other
// cells it returns dst and false.
func AppendMerged(dst, first, second []byte) (_ []byte, ok bool) {
	if sign, isSign := SignOf(first); isSign {
		own, value := cutComparator(second)
		if own != "" && own != sign {
			return dst, false
		}
		return append(append(dst, sign...), value...), true
	}

	day, isDay := cutMidnight(first)
	clock, isClock := parseClock(second)
	if !isDay || !isClock {
		return dst, false
	}
	if leadingDigits(day) == len("20250201") && startsWithCentury(string(day)) {
		dst = fmt.Appendf(dst, "%s-%s-%s", day[:4], day[4:6], day[6:])
	} else {
		dst = append(dst, day...)
	}

	layout := " 15:04:05.999999"
	if clock.hasOffset {
		layout += "-07:00"
	}
	zone := time.FixedZone("", int(clock.offset/microsPerSecond))
	return time.UnixMicro(clock.wall-clock.offset).In(zone).AppendFormat(dst, layout), true
}

// MayBeDay reports whether AppendMerged would add a time of day to a cell.
func MayBeDay(cell []byte) bool {
	_, mayBeDay := cutMidnight(cell)
	return mayBeDay
}

// cutMidnight returns a date without the 00:00:00 that databases add. Whether it is a valid one is left to its column.
func cutMidnight(cell []byte) (day []byte, mayBeDay bool) {
	if colon := bytes.IndexByte(cell, ':'); colon >= 0 {
		end := bytes.LastIndexAny(cell[:colon], " T")
		clock, isClock := parseClock(cell[end+1:])
		if end < 0 || !isClock || clock.wall != 0 {
			return nil, false
		}
		cell = cell[:end]
	}
	var n numeral
	isCompact := len(cell) == len("20250201") && leadingDigits(cell) == len(cell)
	return cell, isCompact || len(cell) >= len("1/2/25") && !n.scan(cell) && cell[len(cell)-1]-'0' <= 9
}

// parseClock reads 07:05, 7.05, 7h05, 7:05:30 PM, 0705, 070530 and 705, and a time on day 0 of a spreadsheet.
func parseClock(cell []byte) (m moment, ok bool) {
	if day := len("1899-12-30 "); hasPrefix(cell, "1899-12-3") && len(cell) > day {
		cell = cell[day:]
	}
	var buf [32]byte
	text := append(buf[:0], ' ')
	isCompact := leadingDigits(cell) == len(cell)
	for i, c := range cell {
		if isCompact && i > 0 && (len(cell)-i)%2 == 0 { // pairs of digits, counted from the end
			text = append(text, ':')
		}
		if (c == '.' || c == 'h') && i <= 2 && len(cell) == i+len(".05") {
			c = ':'
		}
		text = append(text, c)
	}
	why := m.addTime(text)
	return m, why == OK
}

func startsWithCentury(cell string) bool {
	return strings.HasPrefix(cell, "19") || strings.HasPrefix(cell, "20")
}
