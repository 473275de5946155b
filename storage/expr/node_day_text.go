package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// dayTextNode evaluates text functions of the day alone, such as DATE_FORMAT(c, '%Y-%m'). It returns a dictionary
// vector, so grouping by the result works on codes. For a format that shows hours, the hour takes the place of the day.
type dayTextNode struct {
	arg     node
	format  string
	hourly  bool
	zone    *timefmt.Zone
	out     batch.Vector
	x       []int64
	wall    []int64
	hours   []int64
	days    dayCodes
	texts   *batch.Vector // the dictionary being written
	byText  map[string]int32
	dict    *batch.Dictionary
	scratch []byte
}

func newDayTextNode(format string, arg node, env *Env) *dayTextNode {
	n := &dayTextNode{arg: arg, format: format, hourly: timefmt.HasTime(format), zone: zoneOf(env)}
	n.days.add = n.code
	n.reset()
	return n
}

// maxDailyTexts bounds the dictionary; beyond it a new one begins with the next batch.
const maxDailyTexts = maxCachedDays

func (n *dayTextNode) reset() {
	n.texts, n.byText, n.dict = &batch.Vector{Type: schema.TypeVarchar, Off: []uint32{0}}, map[string]int32{}, nil
	n.days.reset()
}

// dayFormat returns the format of a call whose text depends only on the day or the hour.
func dayFormat(c *Call) (format string, ok bool) {
	if len(c.Operands) == 0 || c.Operands[0].Type().Kind == schema.Time {
		return "", false
	}
	switch c.Name {
	case "dayname":
		return "%W", true
	case "monthname":
		return "%M", true
	case "date_format":
		l, ok := c.Operands[1].(*Literal)
		if !ok || l.Value.Null || timefmt.HasMinutes(l.Value.S) {
			return "", false
		}
		return l.Value.S, !timefmt.HasTime(l.Value.S) || c.Operands[0].Type().Kind == schema.Timestamp
	}
	return "", false
}

func (n *dayTextNode) write(dst []byte, day int64) []byte {
	if n.hourly {
		return timefmt.AppendFormat(dst, n.format, day*kernel.Hour, false)
	}
	return timefmt.AppendFormat(dst, n.format, day*timefmt.MicrosPerDay, false)
}

// hourOf counts the hours from 1970 to a wall-clock time, rounding down.
func hourOf(wall int64) int64 { return wall/kernel.Hour + wall%kernel.Hour>>63 }

func (n *dayTextNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil {
		return nil, err
	}

	clock := v.Type.Kind == schema.Timestamp
	if v.Enc == batch.Const {
		if v.IsNull(0) {
			return constant(schema.NullValue(schema.TypeVarchar), b.Len), nil
		}
		day := v.I[0]
		if n.hourly {
			day = hourOf(n.zone.Wall(day))
		} else if clock {
			day = schema.DayOf(n.zone.Wall(day))
		}
		return constant(schema.TextValue(string(n.write(nil, day))), b.Len), nil
	}

	if n.texts.Len > maxDailyTexts {
		n.reset()
	}

	x, valid := flatInts(v, &n.x), rowValid(v)
	if clock {
		x = n.zone.Walls(&n.wall, x)
	}

	if n.hourly {
		n.hours, clock = resize(n.hours, len(x)), false
		for i, wall := range x {
			n.hours[i] = hourOf(wall)
		}
		x = n.hours
	}

	wayDailyTexts.Hit()
	codes := n.days.encode(x, clock, valid, rows)
	n.out = batch.Vector{
		Type:  schema.TypeVarchar,
		Enc:   batch.Dict,
		Len:   b.Len,
		Codes: codes,
		Dict:  n.dictionary(),
		Valid: valid,
	}
	return &n.out, nil
}

// code finds the code of a day's text.
func (n *dayTextNode) code(day int64) int32 {
	n.scratch = n.write(n.scratch[:0], day)
	c, ok := n.byText[string(n.scratch)]
	if !ok {
		c = int32(n.texts.Len)
		n.byText[string(n.scratch)] = c
		n.append(n.scratch)
	}
	return c
}

func (n *dayTextNode) append(s []byte) {
	n.texts.Data = append(n.texts.Data, s...)
	n.texts.Off = append(n.texts.Off, uint32(len(n.texts.Data)))
	n.texts.Len++
}

// dictionary returns a snapshot of the entries. An empty dictionary gets one unused entry.
func (n *dayTextNode) dictionary() *batch.Dictionary {
	if n.texts.Len == 0 {
		n.byText[""] = 0
		n.append(nil)
	}
	if n.dict == nil || n.dict.Values.Len < n.texts.Len {
		values := *n.texts
		n.dict = &batch.Dictionary{Values: &values}
	}
	return n.dict
}
