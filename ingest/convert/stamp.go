package convert

import (
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

const (
	stampBytes = len("2006-01-02 15:04:05")
	dateForm   = 0x2d30302d30303030 // 0000-00-, the first byte lowest
	clockForm  = 0x30303a30303a3030 // 00:00:00
	dateSlack  = 0x7f76767f76767676 // carries into a byte's high bit for a non-digit or a wrong separator
	clockSlack = 0x76767f76767f7676
)

// matchesTemplate checks bytes XORed with a template: digits must be at most 9, and separators 0.
func matchesTemplate(x, slack uint64) bool { return (x|(x+slack))&0x8080808080808080 == 0 }

// readsPlainTimes reports whether plainTimes may convert the column.
func (r *cellReader) readsPlainTimes() bool {
	if !r.typ.IsTemporal() || r.dates != (dateParser{}) {
		return false
	}
	if s := r.summary; s != nil && (s.present == 0 || r.typ.Kind == schema.Timestamp && !s.present.has(traitTime)) {
		return false // the Watch must see the first date, and the first time of day
	}
	// A sentinel such as 1900-01-01 may be declared as NULL.
	return !slices.ContainsFunc(r.rules.Null, func(w string) bool { return len(w) >= dateBytes && w[4] == '-' })
}

var monthDays = [...]int{0, 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}

// daysFromMarch is the number of days from March 1 to the next first of each month.
var daysFromMarch = [len(monthDays)]uint32{0, 306, 337, 0, 31, 61, 92, 122, 153, 184, 214, 245, 275}

// plainTimes is the fast path for YYYY-MM-DD in a DATE column and YYYY-MM-DD HH:MM:SS, with an optional T or Z, in a
// TIMESTAMP column. It appends the rows of all other cells to rest.
func plainTimes(rest []int32, data []byte, cells []csvscan.Field, v *batch.Vector) []int32 {
	out, isDate := v.I[:len(cells)], v.Type.Kind == schema.Date
	for i, f := range cells {
		ok := false
		switch b := data[f.Start:f.End()]; {
		case isDate:
			if len(b) == dateBytes {
				out[i], ok = plainDate((*[dateBytes]byte)(b))
			}
		case len(b) == stampBytes || len(b) == stampBytes+1 && b[stampBytes]|0x20 == 'z':
			days, isDay := plainDate((*[dateBytes]byte)(b))
			seconds, isTime := plainClock(binary.LittleEndian.Uint64(b[11:]) ^ clockForm)
			out[i] = (days*secondsPerDay + seconds) * microsPerSecond
			ok = isDay && isTime && (b[10] == ' ' || b[10]|0x20 == 't')
		}
		if !ok {
			rest = append(rest, int32(i))
		}
	}
	return rest
}

// plainDate returns the days since 1970. It leaves February 29 to the general parser.
func plainDate(b *[dateBytes]byte) (int64, bool) {
	x := binary.LittleEndian.Uint64(b[:]) ^ dateForm
	pairs := x*10 + x>>8
	y, m := uint32(pairs&0xff*100+pairs>>16&0xff), uint32(pairs>>40&0xff)
	d := uint32(b[8]-'0')*10 + uint32(b[9]-'0')
	if !matchesTemplate(x, dateSlack) || b[9]-'0' > 9 || y == 0 || m > 12 || d-1 >= uint32(monthDays[m]) ||
		m<<8|d == 2<<8|29 {
		return 0, false
	}
	y -= (m - 3) >> 31 // years begin in March, as in kernel.Days
	centuries := y / 100
	return int64(y*1461/4-centuries+centuries/4+daysFromMarch[m]+d-1) - 719_468, true
}

// plainClock returns the seconds since midnight. XOR with clockForm has turned "12:34:56" into the bytes
// 1 2 0 3 4 0 5 6, so x*10 + x>>8 has 12, 34 and 56 in bytes 0, 3 and 6.
func plainClock(x uint64) (int64, bool) {
	pairs := x*10 + x>>8
	h, m, s := pairs&0xff, pairs>>24&0xff, pairs>>48&0xff
	return int64(h*3600 + m*60 + s), matchesTemplate(x, clockSlack) && h <= 23 && m <= 59 && s <= 59
}
