package fragment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// An encoded fragment is a magic byte, a version byte and its fields. Nodes and expressions start with a tag byte.
//
// A node writes version 6, and reads what release 0.6 writes too: versions 3 and 4 lack Disabled, and those before 6
// lack BySource, ByNumber, disjoint counts and colocated joins.
const (
	magic           = 0xA5
	oldestVersion   = 3
	disabledVersion = 5
	sourceVersion   = 6
	newestVersion   = 6
)

// Decoding limits. A fragment comes from another process and is not trusted.
const (
	maxDepth      = 500
	maxStages     = 1 << 16 // above what the largest plan has
	maxColumns    = schema.MaxColumns * 2
	maxBufferRefs = 1 << 20
)

// codec writes or reads a fragment. Concurrent tasks encode the same nodes, so its methods assign only when reading.
type codec struct {
	w       *wire.Codec
	version byte
	depth   int
	scratch []byte // for encoding expressions

	namesZone bool // what has been coded so far depends on the archive of time zones
}

// wireOrdinal codes a column ordinal, or -1 for none.
func (c *codec) wireOrdinal(p *int) {
	wire.Varint(c.w, p)
	if c.w.Reading() && (*p < -1 || *p > maxColumns) {
		c.w.Failf("column %d is out of range", *p)
	}
}

func (c *codec) wireOrdinals(p *[]int) {
	for i := range wire.Slice(c.w, p, 1, maxColumns) {
		c.wireOrdinal(&(*p)[i])
	}
}

func (c *codec) wireType(t *schema.Type) {
	wire.Enum(c.w, &t.Kind, schema.MonthInterval, "type")
	wire.Byte(c.w, &t.Precision)
	wire.Byte(c.w, &t.Scale)
	if !c.w.Reading() {
		return
	}

	if t.Precision > decimal.MaxDigits || t.Scale > t.Precision || t.Kind != schema.Decimal && t.Precision != 0 {
		c.w.Failf("unknown type %d(%d,%d)", t.Kind, t.Precision, t.Scale)
	}
}

func (c *codec) wireValue(v *schema.Value) {
	c.wireType(&v.Type)
	c.w.Bool(&v.Null)
	if v.Null {
		return
	}

	switch v.Type.Class() {
	case schema.ClassInt128:
		wire.Fixed64(c.w, &v.W.Lo)
		wire.Fixed64(c.w, &v.W.Hi)
	case schema.ClassFloat64:
		c.w.Float64(&v.F)
	case schema.ClassBytes:
		c.w.String(&v.S)
	default:
		wire.Varint(c.w, &v.I)
	}
}

func (c *codec) wireRow(p *[]schema.Value) {
	for i := range wire.Slice(c.w, p, 4, maxColumns) {
		c.wireValue(&(*p)[i])
	}
}

func (c *codec) wireFields(p *[]batch.Field) {
	for i := range wire.Slice(c.w, p, 4, maxColumns) {
		c.w.String(&(*p)[i].Name)
		c.wireType(&(*p)[i].Type)
	}
}

func (c *codec) wireSortKeys(p *[]SortKey) {
	for i := range wire.Slice(c.w, p, 2, maxColumns) {
		c.wireOrdinal(&(*p)[i].Column)
		c.w.Bool(&(*p)[i].Desc)
	}
}

// wireName codes the name of column i. A writer's list may be short; missing names are empty.
func (c *codec) wireName(names *[]string, i int) {
	name := ""
	if i < len(*names) {
		name = (*names)[i]
	}
	c.w.String(&name)
	if c.w.Reading() {
		*names = append(*names, name)
	}
}

func (c *codec) wireOptionalExpr(p *expr.Expr) {
	present := *p != nil
	c.w.Bool(&present)
	if !present {
		return
	}
	if !c.w.Reading() {
		c.scratch = expr.Append(c.scratch[:0], *p)
		c.w.Append(c.scratch...)
	} else {
		e, rest, err := expr.Decode(c.w.Rest())
		if err != nil {
			c.w.Fail(err)
			return
		}
		c.w.Next(c.w.Remaining() - len(rest))
		*p = e
	}
	c.namesZone = c.namesZone || expr.ConvertsZones(*p)
}

func (c *codec) wireExpr(p *expr.Expr) {
	c.wireOptionalExpr(p)
	if c.w.Reading() && *p == nil {
		c.w.Failf("an expression is missing")
	}
}

func (c *codec) wireAggregateSpec(s *aggregate.Spec) {
	c.w.String(&s.Name)
	for i := range wire.Slice(c.w, &s.Args, 3, maxColumns) {
		c.wireType(&s.Args[i])
	}
	c.w.Bool(&s.Distinct)
	c.wireRow(&s.Params)
	for i := range wire.Slice(c.w, &s.Order, 1, maxColumns) {
		c.w.Bool(&s.Order[i])
	}
	c.wireType(&s.Result)

	if c.w.Reading() && c.w.Err() == nil {
		if _, err := aggregate.StateTypes(*s); err != nil {
			c.w.Failf("an aggregate is malformed: %w", err)
		}
	}
}

func (c *codec) wireWindowSpec(s *window.Spec, extended bool) {
	c.w.String(&s.Name)
	wire.Varint(c.w, &s.Number)
	if wire.Optional(c.w, &s.Aggregate) {
		c.wireAggregateSpec(s.Aggregate)
	}

	lastUnit := window.ByRows
	if extended {
		lastUnit = window.ByGroups
	}
	wire.Enum(c.w, &s.Frame.Unit, lastUnit, "frame unit")
	c.w.Bool(&s.Frame.Descending)
	for _, b := range []*window.Bound{&s.Frame.Start, &s.Frame.End} {
		wire.Enum(c.w, &b.Kind, window.UnboundedFollowing, "frame bound")
		wire.Varint(c.w, &b.Rows)
	}
	c.wireType(&s.Result)

	if extended {
		wire.Enum(c.w, &s.Frame.Exclude, window.ExcludeTies, "frame exclusion")
		c.w.Bool(&s.IgnoreNulls)
		c.w.Bool(&s.FromLast)
	}
}
