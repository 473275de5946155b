package timefmt

import (
	"strconv"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

var (
	dayNames   = [...]string{"Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"}
	monthNames = [...]string{
		"January", "February", "March", "April", "May", "June", "July", "August", "September", "October",
		"November", "December",
	}
)

// AppendFormat formats a wall clock time using MySQL's specifiers. With isTime, wall is a signed duration.
func AppendFormat(dst []byte, format string, wall int64, isTime bool) []byte {
	f := formatter{c: ClockOf(wall), day: schema.DayOf(wall)}
	if isTime {
		us := max(wall, -wall)
		f.c, f.day = Clock{}, 0
		f.c.SetTime(us)
		if wall < 0 {
			dst = append(dst, '-')
		}
	}

	for i := 0; i < len(format); i++ {
		if format[i] != '%' || i+1 == len(format) {
			dst = append(dst, format[i])
			continue
		}
		i++
		dst = f.append(dst, format[i])
	}
	return dst
}

// formatter writes the specifiers of one moment.
type formatter struct {
	c   Clock
	day int64
}

func (f *formatter) append(dst []byte, spec byte) []byte {
	c := &f.c
	switch spec {
	case 'Y':
		return appendPadded(dst, c.Year, 4)
	case 'y':
		return appendPadded(dst, c.Year%100, 2)
	case 'm':
		return appendPadded(dst, c.Month, 2)
	case 'c':
		return appendPadded(dst, c.Month, 1)
	case 'd':
		return appendPadded(dst, c.Day, 2)
	case 'e':
		return appendPadded(dst, c.Day, 1)
	case 'D':
		return append(appendPadded(dst, c.Day, 1), ordinal(c.Day)...)
	case 'j':
		return appendPadded(dst, int(DayOfYear(f.day)), 3)
	case 'M', 'b', 'W', 'a', 'w':
		return f.name(dst, spec)
	case 'U', 'u', 'V', 'v', 'X', 'x':
		return f.week(dst, spec)
	}
	return f.time(dst, spec)
}

func (f *formatter) time(dst []byte, spec byte) []byte {
	c := &f.c
	switch spec {
	case 'H':
		return appendPadded(dst, c.Hour, 2)
	case 'k':
		return appendPadded(dst, c.Hour, 1)
	case 'h', 'I':
		return appendPadded(dst, (c.Hour%24+11)%12+1, 2)
	case 'l':
		return appendPadded(dst, (c.Hour%24+11)%12+1, 1)
	case 'i':
		return appendPadded(dst, c.Minute, 2)
	case 'S', 's':
		return appendPadded(dst, c.Second, 2)
	case 'f':
		return appendPadded(dst, c.Micros, 6)
	case 'p':
		return append(dst, halfDay(c.Hour)...)
	case 'T':
		return appendClock(dst, c)
	case 'r':
		half := *c
		half.Hour = (c.Hour%24+11)%12 + 1
		return append(append(appendClock(dst, &half), ' '), halfDay(c.Hour)...)
	}
	return append(dst, spec)
}

func halfDay(hour int) string {
	if hour%24 < 12 {
		return "AM"
	}
	return "PM"
}

func ordinal(n int) string {
	if n%100 >= 11 && n%100 <= 13 {
		return "th"
	}
	switch n % 10 {
	case 1:
		return "st"
	case 2:
		return "nd"
	case 3:
		return "rd"
	}
	return "th"
}

func (f *formatter) name(dst []byte, spec byte) []byte {
	wd := Weekday(f.day, true)
	switch spec {
	case 'W':
		return append(dst, dayNames[wd]...)
	case 'a':
		return append(dst, dayNames[wd][:3]...)
	case 'w':
		return append(dst, byte('0'+wd))
	}

	if f.c.Month == 0 {
		return dst
	}

	name := monthNames[f.c.Month-1]
	if spec == 'b' {
		name = name[:3]
	}
	return append(dst, name...)
}

func (f *formatter) week(dst []byte, spec byte) []byte {
	mode := map[byte]int64{'U': 0, 'u': 1, 'V': 2, 'v': 3, 'X': 2, 'x': 3}[spec]
	w, y := Week(f.day, mode)
	if spec == 'X' || spec == 'x' {
		return appendPadded(dst, int(y), 4)
	}
	return appendPadded(dst, int(w), 2)
}

// AppendDate appends YYYY-MM-DD.
func AppendDate(dst []byte, days int64) []byte {
	y, m, d := kernel.Civil(days)
	return appendCivil(dst, y, m, d)
}

func appendCivil(dst []byte, y, m, d int) []byte {
	dst = appendPadded(dst, y, 4)
	dst = append(dst, '-')
	dst = appendPadded(dst, m, 2)
	dst = append(dst, '-')
	return appendPadded(dst, d, 2)
}

// AppendWall appends YYYY-MM-DD hh:mm:ss and, unless zero, the fraction in six digits.
func AppendWall(dst []byte, wall int64) []byte {
	c := ClockOf(wall)
	dst = appendCivil(dst, c.Year, c.Month, c.Day)
	dst = append(dst, ' ')
	dst = appendClock(dst, &c)
	if c.Micros != 0 {
		dst = append(dst, '.')
		dst = appendPadded(dst, c.Micros, 6)
	}
	return dst
}

// appendClock appends hh:mm:ss.
func appendClock(dst []byte, c *Clock) []byte {
	dst = append(appendPadded(dst, c.Hour, 2), ':')
	dst = append(appendPadded(dst, c.Minute, 2), ':')
	return appendPadded(dst, c.Second, 2)
}

// appendPadded appends a number of at least width digits.
func appendPadded(dst []byte, v, width int) []byte {
	switch {
	case width == 2 && 0 <= v && v < 100:
		return append(dst, '0'+byte(v/10), '0'+byte(v%10))
	case width == 4 && 0 <= v && v < 10000:
		return append(dst, '0'+byte(v/1000), '0'+byte(v/100%10), '0'+byte(v/10%10), '0'+byte(v%10))
	case v < 0:
		dst, v = append(dst, '-'), -v
	}
	for ; width > 1; width-- {
		if v < pow10Int(width-1) {
			dst = append(dst, '0')
		}
	}
	return strconv.AppendInt(dst, int64(v), 10)
}

func pow10Int(n int) int {
	p := 1
	for range n {
		p *= 10
	}
	return p
}
