package sessions

import (
	"encoding/binary"
	"encoding/json"
	"math"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// decoder reads what append wrote. After the first fault it yields zero values.
type decoder struct {
	b   []byte
	bad bool
}

// decode reads a state. Anyone may have written the bytes, so values are held to what their types can be.
func decode(raw []byte) (*State, error) {
	d := &decoder{b: raw}
	s := &State{Settings: d.values(), Variables: d.values(), Prepared: map[string]Prepared{}}
	last := ""
	for range d.count() {
		name, flags, text := d.name(&last), d.byte(), d.text()
		if d.bad = d.bad || flags > 1 || text == ""; d.bad {
			break
		}
		s.Prepared[name] = Prepared{text, flags == 1}
	}
	if d.bad || len(d.b) > 0 {
		return nil, invalidToken("is damaged")
	}
	return s, nil
}

func (d *decoder) uint() uint64 {
	v, n := binary.Uvarint(d.b)
	if d.bad = d.bad || n <= 0; d.bad {
		return 0
	}
	d.b = d.b[n:]
	return v
}

// count reads a number of things that the bytes left must be able to hold.
func (d *decoder) count() int {
	v := d.uint()
	if d.bad = d.bad || v > uint64(len(d.b)); d.bad {
		return 0
	}
	return int(v)
}

func (d *decoder) byte() byte {
	if d.bad = d.bad || len(d.b) == 0; d.bad {
		return 0
	}
	c := d.b[0]
	d.b = d.b[1:]
	return c
}

func (d *decoder) text() string {
	n := d.count()
	s := string(d.b[:n])
	d.b = d.b[n:]
	d.bad = d.bad || !utf8.ValidString(s)
	return s
}

// name reads the next name, which comes after the last one by the alphabet: no state has two forms.
func (d *decoder) name(last *string) string {
	name := d.text()
	d.bad = d.bad || name <= *last
	*last = name
	return name
}

func (d *decoder) values() map[string]schema.Value {
	out, last := map[string]schema.Value{}, ""
	for range d.count() {
		name := d.name(&last)
		if d.bad {
			break
		}
		v, rest, err := expr.DecodeValue(d.b)
		if d.bad = err != nil || !isValid(v); d.bad {
			break
		}
		d.b, out[name] = rest, v
	}
	return out
}

// isValid reports whether v is a non-NULL value within the range of its type.
func isValid(v schema.Value) bool {
	if v.Null {
		return false
	}
	switch v.Type.Kind {
	case schema.Boolean:
		return v.I == 0 || v.I == 1
	case schema.Int8, schema.Int16, schema.Int32:
		limit := int64(1) << (8<<(v.Type.Kind-schema.Int8) - 1)
		return v.I >= -limit && v.I < limit
	case schema.Uint8, schema.Uint16, schema.Uint32:
		return v.I >= 0 && v.I < int64(1)<<(8<<(v.Type.Kind-schema.Uint8))
	case schema.Decimal:
		return v.Wide().Fits(int(v.Type.Precision))
	case schema.Double:
		return v.F != 0 || !math.Signbit(v.F)
	case schema.Date:
		return v.I >= kernel.Days(1, 1, 1) && v.I <= kernel.Days(9999, 12, 31)
	case schema.Timestamp, schema.Time:
		day := schema.DayOf(v.I)
		return day >= kernel.Days(1, 1, 1) && day <= kernel.Days(9999, 12, 31)
	case schema.Varchar:
		return utf8.ValidString(v.S)
	case schema.JSON:
		return json.Valid([]byte(v.S))
	}
	return v.Type.Kind == schema.Int64 || v.Type.Kind == schema.Uint64
}
