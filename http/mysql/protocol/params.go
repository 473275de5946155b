package protocol

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// Params decodes the parameters of one prepared statement.
type Params struct {
	Count int

	types     []byte         // code and sign of each; clients send them only when they change
	long      map[int][]byte // values that were sent ahead in pieces
	longBytes int
}

// AddLongData takes the body of COM_STMT_SEND_LONG_DATA, after the statement's ID.
func (p *Params) AddLongData(body []byte) error {
	r := newReader(body)
	i := int(r.fixed(2))
	if i >= p.Count || r.Err() != nil {
		return Malformed("long data for a parameter that does not exist")
	}

	if p.long == nil {
		p.long = map[int][]byte{}
	}
	p.long[i] = append(p.long[i], r.Rest()...)
	p.longBytes += r.Remaining()
	return nil
}

// LongBytes returns the size of the long data.
func (p *Params) LongBytes() int { return p.longBytes }

// Reset drops the long data.
func (p *Params) Reset() { p.long, p.longBytes = nil, 0 }

// Decode reads the body of COM_STMT_EXECUTE, after the statement's ID, and returns the values under "1", "2" and so on.
func (p *Params) Decode(body []byte, zone *timefmt.Zone, charset Charset) (map[string]any, error) {
	r := newReader(body)
	r.Next(1 + 4) // a request for a cursor, which a server may decline, and the iteration count
	if p.Count == 0 {
		return nil, r.check()
	}

	nulls := r.Next((p.Count + 7) / 8)
	if r.fixed(1) != 0 {
		p.types = bytes.Clone(r.Next(2 * p.Count))
	}
	if r.Err() != nil || p.types == nil {
		return nil, Malformed("the parameters have no types")
	}

	values := make(map[string]any, p.Count)
	for i := range p.Count {
		var value any
		if long, ok := p.long[i]; ok {
			value = string(long)
		} else if nulls[i/8]>>(i%8)&1 == 0 {
			value = r.value(p.types[2*i], p.types[2*i+1]&0x80 != 0, zone)
		}
		if text, ok := value.(string); ok && charset == Latin1 {
			value = charset.Decode(text)
		} else if ok && !utf8.ValidString(text) {
			r.Failf("parameter %d is not UTF-8 text", i+1)
		}
		values[strconv.Itoa(i+1)] = value
	}
	return values, r.check()
}

func (r reader) value(code byte, unsigned bool, zone *timefmt.Zone) any {
	if size := integerSize(code); size > 0 {
		n, unused := r.fixed(size), 64-8*size
		if unsigned {
			return n
		}
		return int64(n<<unused) >> unused
	}

	switch code {
	case typeNull:
		return nil
	case typeFloat:
		return float64(math.Float32frombits(uint32(r.fixed(4))))
	case typeDouble:
		return math.Float64frombits(r.fixed(8))
	case typeDecimal, typeNewDecimal:
		return decimalParam(r.text())
	case typeDate, typeDateTime, typeTimestamp:
		return dateParam(r.text(), code, zone)
	case typeTime:
		return timeParam(r.text())
	}
	return string(r.text())
}

// decimalParam returns an exact number. What does not fit stays text, which the statement converts or refuses.
func decimalParam(text []byte) any {
	x, scale, ok := decimal.Parse(text)
	for precision := max(scale, 1); ok && scale >= 0 && precision <= 38; precision++ {
		if x.Fits(precision) {
			return schema.WideValue(schema.DecimalType(precision, scale), x)
		}
	}
	return string(text)
}

// dateParam reads year, month, day, hour, minute, second and microsecond. Clients omit trailing zeros. An impossible
// date stays text, so it is treated like the same date in a literal.
func dateParam(sent []byte, code byte, zone *timefmt.Zone) any {
	var b [11]byte
	copy(b[:], sent)
	year, month, day, micros := int(littleEndian(b[:2])), int(b[2]), int(b[3]), littleEndian(b[7:])

	days := kernel.Days(year, month, day)
	y, m, d := kernel.Civil(days)
	validDate := year >= 1 && year <= 9999 && y == year && m == month && d == day
	switch {
	case !validDate || b[4] > 23 || b[5] > 59 || b[6] > 59 || micros >= microsPerSecond:
		return fmt.Sprintf("%04d-%02d-%02d %02d:%02d:%02d.%06d", year, month, day, b[4], b[5], b[6], micros)
	case code == typeDate:
		return schema.IntValue(schema.TypeDate, days)
	}
	return schema.IntValue(schema.TypeTimestamp, zone.Instant(days*microsPerDay+clockMicros(b[4:])))
}

// timeParam reads sign, days, hour, minute, second and microsecond.
func timeParam(sent []byte) any {
	var b [12]byte
	copy(b[:], sent)
	days := int64(littleEndian(b[1:5]))
	if days > 10_000*366 {
		return fmt.Sprintf("%d days", days)
	}

	micros := days*microsPerDay + clockMicros(b[5:])
	if b[0] != 0 {
		micros = -micros
	}
	return schema.IntValue(schema.Type{Kind: schema.Time}, micros)
}

func clockMicros(b []byte) int64 {
	return (int64(b[0])*3600+int64(b[1])*60+int64(b[2]))*microsPerSecond + int64(littleEndian(b[3:]))
}
