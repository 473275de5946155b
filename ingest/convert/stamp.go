package convert

import (
	"encoding/binary"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
)

// stampReader is the fast path of ParseTimestamp. It reads YYYY-MM-DD HH:MM:SS, with an optional T or Z, eight bytes at
// a time and caches recent days. XOR with "00:00:00" turns "12:34:56" into the bytes 1 2 0 3 4 0 5 6, and x*10 + x>>8
// then has 12, 34 and 56 in bytes 0, 3 and 6.
type stampReader struct{ days [32]stampDay } // by the day of the month

// stampDay is a cached day.
type stampDay struct {
	month  uint64 // the raw bytes YYYY-MM-; 0 if unused
	micros int64  // of the day's midnight
	day    uint16 // the raw bytes DD
}

const (
	stampBytes = len("2006-01-02 15:04:05")
	dateForm   = 0x2d30302d30303030 // 0000-00-, the first byte lowest
	clockForm  = 0x30303a30303a3030 // 00:00:00
	dateSlack  = 0x7f76767f76767676 // carries into a byte's high bit for a non-digit or a wrong separator
	clockSlack = 0x76767f76767f7676
)

// matchesTemplate checks bytes XORed with a template: digits must be at most 9, and separators 0.
func matchesTemplate(x, slack uint64) bool { return (x|(x+slack))&0x8080808080808080 == 0 }

func (r *stampReader) parse(b []byte) (int64, Reason) {
	if len(b) == stampBytes || len(b) == stampBytes+1 && b[stampBytes]|0x20 == 'z' {
		if x, ok := r.parseFast((*[stampBytes]byte)(b)); ok {
			return x, OK
		}
	}
	return ParseTimestamp(b)
}

// parseFast returns false for any other layout and for invalid times.
func (r *stampReader) parseFast(b *[stampBytes]byte) (int64, bool) {
	month, day := binary.LittleEndian.Uint64(b[:]), binary.LittleEndian.Uint16(b[8:])
	clock := binary.LittleEndian.Uint64(b[11:]) ^ clockForm
	d := &r.days[(day&0xf*10+day>>8&0xf)%32]
	if month != d.month || day != d.day {
		if !d.set(b, month, day) {
			return 0, false
		}
	}
	pairs := clock*10 + clock>>8 // of digits, in the first byte of each
	h, m, s := pairs&0xff, pairs>>24&0xff, pairs>>48&0xff
	sound := matchesTemplate(clock, clockSlack) && (b[10] == ' ' || b[10]|0x20 == 't') && h <= 23 && m <= 59 && s <= 59
	return d.micros + int64(h*3600+m*60+s)*microsPerSecond, sound
}

// set caches a day. It returns false if the day is invalid.
func (d *stampDay) set(b *[stampBytes]byte, month uint64, day uint16) bool {
	x := month ^ dateForm
	of := twoDigits(b[8:10])
	if !matchesTemplate(x, dateSlack) || of > 99 {
		return false
	}
	pairs := x*10 + x>>8
	y, m := int(pairs&0xff)*100+int(pairs>>16&0xff), int(pairs>>40&0xff)
	if validDate(y, m, of) != OK {
		return false
	}
	*d = stampDay{month: month, day: day, micros: civilDays(y, m, of) * secondsPerDay * microsPerSecond}
	return true
}

// stamps is fill specialized for ISO timestamps in UTC.
func (c *Converter) stamps(ch *csvscan.Chunk, rows []rowRef, j int, v *batch.Vector) (bad bool) {
	r, data, fields, field := new(stampReader), ch.Data, ch.Fields, uint32(c.plan.Fields[j])
	// A sentinel such as 1900-01-01 00:00:00 may be declared as NULL.
	fast := !slices.ContainsFunc(c.plan.Rules.Null, func(w string) bool { return len(w) == stampBytes })
	if s := c.readers[j].summary; s != nil && !s.present.has(traitTime) {
		fast = false // the Watch must see the first time of day
	}

	for i := range rows {
		f := fields[rows[i].first+field]
		if fast && int(f.End()-f.Start) == stampBytes {
			if x, ok := r.parseFast((*[stampBytes]byte)(data[f.Start:])); ok {
				v.I[i] = x
				continue
			}
		}
		bad = fill(c, ch, rows[:i+1], i, j, v, v.I, r.parse) || bad
	}
	return bad
}
