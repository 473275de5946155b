package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// valueRange bounds the values of an expression over a set of rows.
type valueRange struct {
	min, max  schema.Value
	hasValues bool // there may be rows that are not NULL
	nulls     bool // there may be rows that are NULL
	nan       bool // there may be NaN, above max
	exact     bool // min and max are attained by some row
}

// rangeOf bounds a column, a constant, a condition, or a monotone function of a column.
func (p *pruner) rangeOf(e Expr) (valueRange, bool) {
	switch x := e.(type) {
	case *Column:
		return p.column(x)
	case *Literal:
		return valueRange{
			min:       x.Value,
			max:       x.Value,
			hasValues: !x.Value.Null,
			nulls:     x.Value.Null,
			exact:     true,
			nan:       x.Value.F != x.Value.F,
		}, true
	case *Cast:
		return p.cast(x)
	case *Call:
		if i, ok := monotoneIn(x); ok {
			return p.monotone(x, i)
		}
		if i, ok := linearIn(x); ok {
			return p.linear(x, i)
		}
		if len(x.Operands) == 1 && (x.Name == "month" || x.Name == "quarter") {
			return p.withinYear(x)
		}
	}
	if e.Type().Kind != schema.Boolean {
		return valueRange{}, false
	}
	may := p.condition(e)
	lo, hi := schema.BoolValue(!may.maybeFalse), schema.BoolValue(may.maybeTrue)
	return valueRange{min: lo, max: hi, hasValues: may.maybeTrue || may.maybeFalse, nulls: may.maybeNull}, true
}

func (p *pruner) column(c *Column) (valueRange, bool) {
	b, ok := p.bound(c.Index)
	if !ok {
		return valueRange{}, false
	}

	r := valueRange{
		min:       b.Min,
		max:       b.Max,
		nulls:     b.Nulls != 0,
		hasValues: b.Nulls < p.rows,
		nan:       c.Typ.Kind == schema.Double && !b.NoNaN,
		exact:     b.Exact,
	}
	if b.Min.Null || b.Max.Null {
		// All rows are NULL, or NaN, which leaves no bounds.
		if r.hasValues || r.nan {
			return valueRange{}, false
		}
		r.min, r.max = schema.NullValue(c.Typ), schema.NullValue(c.Typ)
		r.hasValues = false
		return r, true
	}
	return r, b.Min.Type == c.Typ && b.Max.Type == c.Typ
}

// compare bounds a comparison with a constant.
func (r valueRange) compare(op kernel.Op, v schema.Value) outcomes {
	return r.compareRange(op, valueRange{
		min:       v,
		max:       v,
		hasValues: !v.Null,
		nulls:     v.Null,
		nan:       v.F != v.F,
		exact:     true,
	})
}

// compareRange bounds a comparison of two independent spans of one type.
func (r valueRange) compareRange(op kernel.Op, o valueRange) outcomes {
	out := outcomes{maybeNull: r.nulls || o.nulls}
	if !r.hasValues || !o.hasValues {
		return out
	}
	if r.nan || o.nan {
		if out.maybeTrue = true; !r.nan || o.nan || o.min.Compare(o.max) != 0 || o.min.F != o.min.F {
			return anything
		}
		return r.withNaN(op, o, out)
	}

	below, above := r.max.Compare(o.min), r.min.Compare(o.max)
	switch op {
	case kernel.EQ, kernel.NE:
		out.maybeTrue = below >= 0 && above <= 0
		out.maybeFalse = !(r.min.Compare(r.max) == 0 && o.min.Compare(o.max) == 0 && below == 0)
		return negateIf(op == kernel.NE, out)
	case kernel.LT, kernel.GE:
		out.maybeTrue = r.min.Compare(o.max) < 0
		out.maybeFalse = r.max.Compare(o.min) >= 0
		return negateIf(op == kernel.GE, out)
	}

	out.maybeTrue = r.min.Compare(o.max) <= 0
	out.maybeFalse = r.max.Compare(o.min) > 0
	return negateIf(op == kernel.GT, out)
}

// withNaN compares a DOUBLE column, which may hold NaN above its maximum, with an ordinary number: NaN fails = < <=,
// and satisfies <> > >=.
func (r valueRange) withNaN(op kernel.Op, o valueRange, out outcomes) outcomes {
	plain := r
	plain.nan = false
	out = plain.compareRange(op, o)
	switch op {
	case kernel.EQ, kernel.LT, kernel.LE:
		out.maybeFalse = true
	default:
		out.maybeTrue = true
	}
	return out
}

// monotoneIn returns the operand in which a call is non-decreasing, given that the others are constant.
func monotoneIn(c *Call) (operand int, ok bool) {
	switch c.Name {
	case "year", "to_days", "last_day", "year_month":
		return 0, len(c.Operands) == 1
	case "date_trunc":
		return 1, true
	case "date_add", "date_sub":
		n, ok := isLiteral(c.Operands[1])
		return 0, ok && !n.Null
	case "date_format":
		format, ok := isLiteral(c.Operands[1])
		return 0, ok && sortable(format.S)
	}
	return 0, false
}

// sortable reports whether texts in a format sort as the dates do.
func sortable(format string) bool {
	switch format {
	case "%Y", "%Y-%m", "%Y-%m-%d", "%Y%m", "%Y%m%d", "%Y/%m", "%Y/%m/%d":
		return true
	}
	return false
}

// monotone bounds f(x) by f of x's bounds. A TIMESTAMP is read in a time zone that pruning does not know: its bounds
// are widened by a day on both sides.
func (p *pruner) monotone(c *Call, operand int) (valueRange, bool) {
	r, ok := p.rangeOf(c.Operands[operand])
	if !ok || !r.hasValues {
		r.min, r.max = schema.NullValue(c.Typ), schema.NullValue(c.Typ)
		return r, ok
	}

	lo, hi, ok := widened(r)
	if !ok {
		return valueRange{}, false
	}

	r.min, r.max, r.exact, r.nan = valueAt(c, operand, lo), valueAt(c, operand, hi), false, false
	if c.Typ.Kind == schema.Timestamp {
		// The unit begins at another instant in another zone.
		r.min.I, r.max.I = r.min.I-timefmt.MicrosPerDay, r.max.I+timefmt.MicrosPerDay
	}

	if c.Typ.Kind == schema.Timestamp && operand == 0 {
		// Adding months clamps the day but keeps the time, so results can be up to a day out of order.
		r.min.I, r.max.I = r.min.I-timefmt.MicrosPerDay, r.max.I+timefmt.MicrosPerDay
	}
	return r, !r.min.Null && !r.max.Null
}

// valueAt evaluates a call with one operand replaced by v. It returns NULL if that fails.
func valueAt(c *Call, operand int, v schema.Value) schema.Value {
	args := slices.Clone(c.Operands)
	args[operand] = &Literal{v}
	l, ok := evaluate(&Call{Name: c.Name, Operands: args, Typ: c.Typ}, nil).(*Literal)
	if !ok {
		return schema.NullValue(c.Typ)
	}
	return l.Value
}

// linearIn returns the only operand that is not constant, if the call is -x, or an exact sum, difference or product.
func linearIn(c *Call) (operand int, ok bool) {
	if c.Name == "-" && len(c.Operands) == 1 {
		return 0, true
	}
	if c.Name != "+" && c.Name != "-" && c.Name != "*" || len(c.Operands) != 2 || !c.Typ.IsExact() {
		return 0, false
	}
	if _, ok := isLiteral(c.Operands[1]); ok {
		return 0, true
	}
	_, ok = isLiteral(c.Operands[0])
	return 1, ok
}

// linear bounds a call that rises or falls with one operand. If neither bound overflows, no value between them does.
func (p *pruner) linear(c *Call, operand int) (valueRange, bool) {
	r, ok := p.rangeOf(c.Operands[operand])
	if !ok || !r.hasValues {
		r.min, r.max = schema.NullValue(c.Typ), schema.NullValue(c.Typ)
		return r, ok
	}

	r.min, r.max, r.exact = valueAt(c, operand, r.min), valueAt(c, operand, r.max), false
	if r.min.Null || r.max.Null {
		return valueRange{}, false
	}
	if r.min.Compare(r.max) > 0 {
		r.min, r.max = r.max, r.min
	}
	return r, !r.nan
}

// withinYear bounds MONTH and QUARTER, which are non-decreasing within a year.
func (p *pruner) withinYear(c *Call) (valueRange, bool) {
	r, ok := p.monotone(&Call{Name: "year_month", Operands: c.Operands, Typ: c.Typ}, 0)
	if !ok || !r.hasValues {
		return r, ok
	}

	first, last := r.min.I%100, r.max.I%100
	if r.min.I/100 != r.max.I/100 {
		first, last = 1, 12
	}
	if c.Name == "quarter" {
		first, last = (first+2)/3, (last+2)/3
	}
	r.min, r.max = schema.IntValue(c.Typ, first), schema.IntValue(c.Typ, last)
	return r, true
}

// widened moves the bounds of a TIMESTAMP a day outwards; other temporal types stay.
func widened(r valueRange) (lo, hi schema.Value, ok bool) {
	lo, hi = r.min, r.max
	if lo.Type.Kind == schema.Timestamp {
		if !timefmt.WallInRange(lo.I-timefmt.MicrosPerDay) || !timefmt.WallInRange(hi.I+timefmt.MicrosPerDay) {
			return lo, hi, false
		}
		lo.I -= timefmt.MicrosPerDay
		hi.I += timefmt.MicrosPerDay
	}
	return lo, hi, lo.Type.IsTemporal()
}

// cast bounds conversions that keep the order: between dates and timestamps, and among numbers.
func (p *pruner) cast(c *Cast) (valueRange, bool) {
	from := c.Operand.Type()
	dated := func(t schema.Type) bool { return t.Kind == schema.Date || t.Kind == schema.Timestamp }
	exact := from.IsExact() && c.To.IsExact()
	if !exact && !(dated(from) && dated(c.To)) {
		return valueRange{}, false
	}

	r, ok := p.rangeOf(c.Operand)
	if !ok || !r.hasValues {
		r.min.Type, r.max.Type = c.To, c.To
		return r, ok
	}

	lo, hi := r.min, r.max
	if dated(from) {
		lo, hi, ok = p.dayWider(r, c.To)
	} else {
		lo, hi, ok = castBounds(lo, hi, c.To)
	}

	r.min, r.max, r.exact = lo, hi, false
	r.nulls = r.nulls || c.Try
	return r, ok
}

func castBounds(lo, hi schema.Value, to schema.Type) (schema.Value, schema.Value, bool) {
	a, okA := evaluate(&Cast{Operand: &Literal{lo}, To: to}, nil).(*Literal)
	b, okB := evaluate(&Cast{Operand: &Literal{hi}, To: to}, nil).(*Literal)
	if !okA || !okB {
		return lo, hi, false
	}
	return a.Value, b.Value, true
}

// dayWider converts bounds between DATE and TIMESTAMP, a day wider on both sides for the unknown time zone.
func (p *pruner) dayWider(r valueRange, to schema.Type) (lo, hi schema.Value, ok bool) {
	lo, hi = r.min, r.max
	step := int64(1)
	if lo.Type.Kind == schema.Timestamp {
		step = timefmt.MicrosPerDay
	}
	lo.I, hi.I = lo.I-step, hi.I+step
	return castBounds(lo, hi, to)
}
