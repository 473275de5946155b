package expr

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// writeDateFunc is DATE_FORMAT with the extraSpecs.
func writeDateFunc(_ *Call, env *Env) (rowFunc, error) {
	z := newZone(env)
	return func(r *row) error {
		wall, instant := r.wall(0, z), r.i64(0)
		if r.typ(0).Kind == schema.Date {
			instant = z.instant(wall)
		}
		f := formatter{c: clockOf(wall), day: schema.DayOf(wall)}
		dst, format, modifier := r.out.Data, r.text(1), byte(0)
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
			dst, modifier = append(dst[:start], modified(dst[start:], modifier)...), 0
		}
		r.out.Data, r.set = dst, true
		return nil
	}, nil
}

func modified(field []byte, modifier byte) []byte {
	switch modifier {
	case '^':
		upperASCII(field)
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
		w, _ := week(f.day, firstMondayWeeks)
		return appendPadded(dst, int(w), 2)
	case 'N', 'J':
		return append(dst, byte('1'+weekday(f.day, spec == 'J')))
	case 'Q':
		return appendPadded(dst, (f.c.month+2)/3, 1)
	case 'C':
		return appendPadded(dst, f.c.year/100, 2)
	case 'E':
		return strconv.AppendInt(dst, floorDiv(instant, microsPerSecond), 10)
	case 'g':
		return appendPadded(dst, f.c.micros/1000, 3)
	case 'q':
		return f.append(dst, 'y')
	case 'z', 'O', 'o':
		name := offsetName(int((f.c.wall() - instant) / microsPerSecond))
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

// extra reads one of the extraSpecs.
func (d *dateReader) extra(spec byte) (ok bool) {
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
		if ok = d.field(&n, 1, 1, 4); d.c.month == 0 {
			d.c.month = 3*n - 2
		}
	case 'E':
		seconds, digits := d.p.number(11)
		d.c, ok = clockOf(int64(seconds)*microsPerSecond), digits > 0
		d.c.offset = new(int64)
	case 'g':
		return d.time('f')
	case 'q':
		if ok = d.date('y'); d.c.year == 2069 {
			d.c.year = 1969
		}
	case 'z', 'O', 'o':
		return d.p.zone(&d.c)
	default:
		return spec != 'C' // modifiers matter only for writing
	}
	return ok
}

// complete fills in what a format leaves out: the first day of the week, month or year.
func (d *dateReader) complete() {
	if d.hasWeek && d.weekday < 0 && !d.hasDay {
		d.weekday = int(d.weekMode & 1) // odd modes begin on Monday
	}
	d.c.month, d.c.day = max(d.c.month, 1), max(d.c.day, 1)
}
