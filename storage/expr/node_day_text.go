package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// dayTextNode evaluates text functions of the day alone, such as DATE_FORMAT(c, '%Y-%m'). It returns a dictionary
// vector, so grouping by the result works on codes.
type dayTextNode struct {
	arg     node
	write   func(dst []byte, day int64) []byte
	zone    *timefmt.Zone
	out     batch.Vector
	x       []int64
	wall    []int64
	days    dayCodes
	texts   *batch.Vector // the dictionary being written
	byText  map[string]int32
	dict    *batch.Dictionary
	scratch []byte
}

func newDayTextNode(write func([]byte, int64) []byte, arg node, env *Env) *dayTextNode {
	n := &dayTextNode{arg: arg, write: write, zone: zoneOf(env)}
	n.days.add = n.code
	n.reset()
	return n
}

// maxDailyTexts bounds the dictionary; beyond it a new one begins with the next batch.
const maxDailyTexts = 4096

func (n *dayTextNode) reset() {
	n.texts, n.byText, n.dict = &batch.Vector{Type: schema.TypeVarchar, Off: []uint32{0}}, map[string]int32{}, nil
	n.days.reset()
}

// dayFormatter returns the formatter of a call whose text depends only on the day, or nil.
func dayFormatter(c *Call) func([]byte, int64) []byte {
	if len(c.Operands) == 0 || c.Operands[0].Type().Kind == schema.Time {
		return nil
	}

	format := ""
	switch c.Name {
	case "dayname":
		format = "%W"
	case "monthname":
		format = "%M"
	case "date_format":
		l, ok := c.Operands[1].(*Literal)
		if !ok || l.Value.Null || timefmt.HasTime(l.Value.S) {
			return nil
		}
		format = l.Value.S
	default:
		return nil
	}
	return func(dst []byte, day int64) []byte {
		return timefmt.AppendFormat(dst, format, day*timefmt.MicrosPerDay, false)
	}
}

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
		if clock {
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
