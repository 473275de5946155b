package logical

import (
	"math/big"
	"strconv"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// difference is an expression that says how far one value lies after another, such as TIMESTAMPDIFF. It never falls as
// to grows or as from shrinks, so that rows can be ordered by one of the two without knowing the other.
type difference struct {
	from, to expr.Expr
	unit     int64                              // if positive, it is (to - from) DIV unit
	of       func(from, to expr.Expr) expr.Expr // the same difference of other values
}

// longMonth is the length of each month on a scale on which months can be counted by division.
const longMonth = 32 * timefmt.MicrosPerDay

var unitMicros = map[string]int64{
	"microsecond": 1, "millisecond": 1e3, "second": 1e6, "minute": 60e6, "hour": 3600e6,
	"day": timefmt.MicrosPerDay, "week": 7 * timefmt.MicrosPerDay,
	"month": longMonth, "quarter": 3 * longMonth, "year": 12 * longMonth,
}

// asDifference matches the difference of a value from a join's left side and one from its right, in either order.
func asDifference(e expr.Expr, left int) (d difference, ok bool) {
	call, ok := e.(*expr.Call)
	if !ok || !expr.Infallible(e) || expr.HasQuotient(e) {
		return d, false
	}
	switch args := call.Operands; {
	case len(args) == 2 && (call.Name == "-" && call.Typ.IsExact() ||
		call.Name == "datediff" && args[0].Type().Kind == schema.Date):
		d = difference{args[1], args[0], 0, func(from, to expr.Expr) expr.Expr { return callWith(call, to, from) }}
	case call.Name == "elapsed" && args[0].Type().Kind == schema.Timestamp:
		d = difference{args[0], args[1], 0, func(from, to expr.Expr) expr.Expr { return callWith(call, from, to) }}
	case call.Name == "interval_part" && (expr.Equal(args[0], textLiteral("length")) ||
		expr.Equal(args[0], textLiteral("epoch"))):
		span, ok := asDifference(args[1], left)
		d = span
		d.of = func(from, to expr.Expr) expr.Expr { return callWith(call, args[0], span.of(from, to)) }
		return d, ok
	case call.Name == "timestampdiff" && unitMicros[args[0].(*expr.Literal).Value.S] > 0:
		unit := unitMicros[args[0].(*expr.Literal).Value.S]
		from, to := wallClock(args[1], unit), wallClock(args[2], unit)
		if expr.CountsElapsed(call) {
			from, to = sinceEpoch(schema.TypeTimestamp, args[1]), sinceEpoch(schema.TypeTimestamp, args[2])
		}
		d = difference{from, to, unit, func(from, to expr.Expr) expr.Expr {
			return intCall("div", intCall("-", to, from), intLiteral(unit))
		}}
	default:
		return d, false
	}
	sides := [2]Side{Sides(d.from, left), Sides(d.to, left)}
	return d, sides == [2]Side{LeftSide, RightSide} || sides == [2]Side{RightSide, LeftSide}
}

// wallClock returns the microseconds of a date or timestamp as TIMESTAMPDIFF sees them for a unit. Unlike the instant,
// they go back when the clocks do.
func wallClock(time expr.Expr, unit int64) expr.Expr {
	if unit < longMonth {
		return sinceEpoch(schema.TypeDate, time)
	}
	scaled := func(high expr.Expr, factor int64, low expr.Expr) expr.Expr {
		return intCall("+", intCall("*", high, intLiteral(factor)), low)
	}
	months := scaled(intCall("year", time), 12, intCall("month", time))
	days := scaled(months, longMonth/timefmt.MicrosPerDay, intCall("day", time))
	return scaled(days, timefmt.MicrosPerDay, since(&expr.Cast{Operand: time, To: schema.TypeDate}, time))
}

// since counts microseconds: on the clock from a DATE, and as they elapse from a TIMESTAMP.
func since(origin, time expr.Expr) expr.Expr {
	return intCall("timestampdiff", textLiteral("microsecond"), origin, time)
}

func sinceEpoch(origin schema.Type, time expr.Expr) expr.Expr {
	return since(&expr.Literal{Value: schema.IntValue(origin, 0)}, time)
}

// operands returns the left side's value and the right side's, and whether the difference grows with the latter.
func (d difference) operands(left int) (own, other expr.Expr, grows bool) {
	if Sides(d.to, left) == RightSide {
		return d.from, d.to, true
	}
	return d.to, d.from, false
}

// separateSides turns a limit on a difference, such as DATEDIFF(a, b) > 2, into a comparison with one side of a join in
// each operand. It returns any other condition as it is.
func separateSides(e expr.Expr, left int) expr.Expr {
	test, ok := e.(*expr.Call)
	if !ok || !isInequality(test) {
		return e
	}
	op, measure, other := test.Name, test.Operands[0], test.Operands[1]
	if _, first := measure.(*expr.Literal); first {
		op, measure, other = map[byte]string{'<': ">", '>': "<"}[op[0]]+op[1:], other, measure
	}
	d, isDifference := asDifference(measure, left)
	limit, isLimit := unscaled(other, measure.Type())
	if !isDifference || !isLimit || max(limit, ^limit) > d.maxLimit() {
		return e
	}

	if t := d.to.Type(); t.IsTemporal() {
		origin := func(n int64) expr.Expr { return &expr.Literal{Value: schema.IntValue(t, n)} }
		return comparison(op, d.of(origin(limit), d.to), d.of(origin(0), d.from))
	}
	if d.unit > 0 {
		op, limit = beforeDivision(op, limit, d.unit)
		other = intLiteral(limit)
	}
	var err error // the left side takes the limit, since only the right side's operand needs a guard if it can fail
	if Sides(d.from, left) == LeftSide {
		d.from, err = expr.NewCall("+", d.from, other)
	} else {
		d.to, err = expr.NewCall("-", d.to, other)
	}
	if err != nil {
		return e
	}
	if out, err := expr.NewCall(op, d.to, d.from); err == nil && (d.unit > 0 || expr.Infallible(out)) {
		return out
	}
	return e
}

// maxLimit keeps a time that is moved by a limit far from any overflow.
func (d difference) maxLimit() int64 {
	const days = 100_000
	if d.to.Type().Kind == schema.Date {
		return days
	}
	return days * timefmt.MicrosPerDay / max(d.unit, 1)
}

// beforeDivision restates "x DIV unit op limit" for x. DIV rounds toward zero.
func beforeDivision(op string, limit, unit int64) (string, int64) {
	if op == ">" || op == "<=" {
		limit++
	}
	least := limit * unit // of the numbers whose quotient reaches the limit
	if limit <= 0 {
		least -= unit - 1
	}
	if op[0] == '>' {
		return ">=", least
	}
	return "<", least
}

// unscaled returns a constant as a count of the last digit of t.
func unscaled(e expr.Expr, t schema.Type) (int64, bool) {
	l, ok := e.(*expr.Literal)
	if !ok || l.Value.Null || !l.Type().IsExact() || l.Type().Unrounded || !t.IsExact() {
		return 0, false
	}
	n, ok := new(big.Rat).SetString(l.Value.String() + "e" + strconv.Itoa(int(t.Scale)))
	if !ok {
		return 0, false
	}
	return n.Num().Int64(), n.IsInt() && n.Num().IsInt64()
}

func callWith(c *expr.Call, operands ...expr.Expr) expr.Expr {
	return &expr.Call{Name: c.Name, Operands: operands, Typ: c.Typ}
}

func intCall(name string, operands ...expr.Expr) expr.Expr {
	return &expr.Call{Name: name, Operands: operands, Typ: schema.TypeInt64}
}

func comparison(op string, a, b expr.Expr) expr.Expr {
	return &expr.Call{Name: op, Operands: []expr.Expr{a, b}, Typ: schema.TypeBoolean}
}

func textLiteral(s string) expr.Expr { return &expr.Literal{Value: schema.TextValue(s)} }
