package timefmt

import (
	"bytes"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/assaydb/assay/storage/schema"
)

// AppendExtended formats a moment, given as both wall clock time and instant, using MySQL's specifiers and ExtraSpecs.
func AppendExtended(dst, format []byte, wall, instant int64) []byte {
	f := formatter{c: ClockOf(wall), day: schema.DayOf(wall)}
	var modifier byte
	for i := 0; i < len(format); i++ {
		if format[i] != '%' || i+1 == len(format) {
			dst = append(dst, format[i])
			continue
		}
		if i++; strings.IndexByte(modifierSpecs, format[i]) >= 0 {
			modifier = format[i]
			continue
		}
		start := len(dst)
		dst = f.extra(dst, format[i], instant)
		dst = append(dst[:start], modified(dst[start:], modifier)...)
		modifier = 0
	}
	return dst
}

func modified(field []byte, modifier byte) []byte {
	switch modifier {
	case '^':
		for i, c := range field {
			field[i] = byte(unicode.ToUpper(rune(c)))
		}
	case '~':
		return bytes.ToLower(field)
	case '_':
		if field[0] == '0' {
			field[0] = ' '
		}
	case '-':
		for len(field) > 1 && field[0] == '0' {
			field = field[1:]
		}
	}
	return field
}

// firstMondayWeeks is the mode of WEEK that C's %W counts by.
const firstMondayWeeks = 5

func (f *formatter) extra(dst []byte, spec byte, instant int64) []byte {
	switch spec {
	case 'K':
		w, _ := Week(f.day, firstMondayWeeks)
		return appendPadded(dst, int(w), 2)
	case 'N', 'J':
		return append(dst, byte('1'+Weekday(f.day, spec == 'J')))
	case 'Q':
		return appendPadded(dst, (f.c.Month+2)/3, 1)
	case 'C':
		return appendPadded(dst, f.c.Year/100, 2)
	case 'E':
		return strconv.AppendInt(dst, time.UnixMicro(instant).Unix(), 10)
	case 'g':
		return appendPadded(dst, f.c.Micros/1000, 3)
	case 'q':
		return f.append(dst, 'y')
	case 'z', 'O', 'o':
		name := OffsetName(int((f.c.Wall() - instant) / MicrosPerSecond))
		switch spec {
		case 'z':
			name = strings.TrimSuffix(name, ":00")
		case 'O':
			name = strings.Replace(name, ":", "", 1)
		}
		return append(dst, name...)
	}
	return f.append(dst, spec)
}
