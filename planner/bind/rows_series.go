package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// seriesBinder holds the bound arguments of a series while it chooses their types.
type seriesBinder struct {
	*statement
	exprBuilder
	written           *sqlparse.Call
	start, stop, step expr.Expr // step is nil if it was left out
}

// bindSeries binds GENERATE_SERIES and its relatives, each with the meaning that it has where it comes from: DuckDB's
// RANGE excludes the stop, and Athena's SEQUENCE counts down by itself and returns to the end of a long month.
func (st *statement) bindSeries(c clause, e *sqlparse.Call) (*rowsCall, error) {
	if err := st.checkArity(e, 1, 3, "start, stop, step"); err != nil {
		return nil, err
	}
	args, err := st.bindExprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	if len(args) == 1 {
		args = slices.Insert(args, 0, literal.Int(0))
	}

	b := &seriesBinder{statement: st, written: e, start: st.typeBound(args[0]), stop: st.typeBound(args[1])}
	if len(args) == 3 {
		b.step = args[2]
	}

	var out *rowsCall
	switch start, stop := b.start.Type(), b.stop.Type(); {
	case start.Kind == schema.Time || stop.Kind == schema.Time:
		out = b.timesOfDay()
	case start.IsTemporal() || stop.IsTemporal() || b.step != nil && b.step.Type().IsInterval():
		out = b.times()
	default:
		out = b.numbers()
	}
	out.call.Exclusive = e.Name == "range"
	return out, b.err
}

// typeBound reads a constant text as the date, timestamp or number that it spells.
func (st *statement) typeBound(e expr.Expr) expr.Expr {
	l, ok := st.fold(e).(*expr.Literal)
	if !ok || !l.Value.Type.IsText() || l.Value.Null {
		return e
	}
	if number := expr.NumberIfPossible(l); number.Type().IsNumeric() {
		return number
	}

	clock, ok := timefmt.ParseDateTime(strings.TrimSpace(l.Value.S))
	switch {
	case !ok:
		return e
	case clock.DateOnly:
		return &expr.Cast{Operand: l, To: schema.TypeDate}
	}
	return &expr.Cast{Operand: l, To: schema.TypeTimestamp}
}

// defaultStep returns 1, or for SEQUENCE -1 if the stop is below the start.
func (b *seriesBinder) defaultStep() expr.Expr {
	if b.written.Name != "sequence" {
		return literal.Int(1)
	}
	return b.choose(b.call(">", b.start, b.stop), literal.Int(-1), literal.Int(1))
}

func (b *seriesBinder) refuse() {
	b.check(nil, b.report.Errorf(b.written.Pos, errs.Meaning, "bad-series", 1210,
		"%s needs numbers, dates with an interval, or times of day with an interval of hours or less",
		strings.ToUpper(b.written.Name)).
		WithHint("write GENERATE_SERIES(1, 10, 2) or GENERATE_SERIES(DATE '2025-01-01', d, INTERVAL 1 DAY)"))
}

func (b *seriesBinder) numbers() *rowsCall {
	if b.step == nil {
		b.step = b.defaultStep()
	}
	args := []expr.Expr{b.start, b.stop, b.typeBound(b.step)}
	for i, e := range args {
		if t := e.Type(); !t.IsNumeric() && t.Kind != schema.Null {
			b.refuse()
		}
		args[i] = quotient.WithGuardDigits(e)
	}

	isWhole := func(e expr.Expr) bool { return e.Type().IsInteger() || e.Type().Kind == schema.Null }
	t := schema.TypeInt64
	switch {
	case b.err != nil:
	case !isWhole(args[0]) || !isWhole(args[2]):
		_, common, err := expr.Unify(args)
		b.check(nil, err)
		t = common
	case !isWhole(args[1]): // GENERATE_SERIES(1, n / 2) still counts in integers
		up, down := b.call("floor", b.stop), b.call("ceil", b.stop)
		if b.written.Name == "range" {
			up, down = down, up
		}
		args[1] = b.choose(b.call(">", args[2], literal.Int(0)), up, down)
	}

	for i := range args {
		args[i] = b.cast(args[i], t)
	}
	return newRowsCall(tablefunc.Call{Kind: tablefunc.Numbers, Type: t}, args...)
}

func (b *seriesBinder) timesOfDay() *rowsCall {
	step := b.interval()
	if b.step == nil || b.step.Type().IsNumeric() || step.Type().Kind == schema.MonthInterval {
		b.refuse()
	}
	return newRowsCall(tablefunc.Call{Kind: tablefunc.Numbers, Type: schema.TypeTime},
		b.cast(b.start, schema.TypeTime), b.cast(b.stop, schema.TypeTime), step)
}

func (b *seriesBinder) times() *rowsCall {
	if b.start.Type().IsNumeric() || b.stop.Type().IsNumeric() {
		b.refuse()
	}

	step := b.interval()
	days, whole := b.calendarDays(step)
	out := newRowsCall(tablefunc.Call{Kind: tablefunc.Times, Anchored: b.written.Name == "sequence"},
		b.cast(b.start, schema.TypeTimestamp), b.cast(b.stop, schema.TypeTimestamp), step, days)

	// Postgres and DuckDB make timestamps of dates; Athena and BigQuery do not.
	keepsDates := b.written.Name == "sequence" || b.written.Name == "generate_date_array"
	if keepsDates && whole && b.start.Type().Kind == schema.Date {
		out.values[0] = b.cast(out.values[0], schema.TypeDate)
	}
	return out
}

// interval returns the step as an interval. A number counts days.
func (b *seriesBinder) interval() expr.Expr {
	switch {
	case b.step == nil:
		return b.call("to_interval", b.defaultStep(), literal.Text("day"))
	case b.step.Type().IsInterval():
		return b.step
	case b.step.Type().IsInteger():
		return b.call("to_interval", b.step, literal.Text("day"))
	}
	return b.call("to_interval", b.fold(b.step))
}

// calendarDays returns how many days of a step follow the calendar, and whether it is written without smaller units. An
// interval does not record whether it was 1 day or 24 hours, which differ when the clocks change, so its text decides.
func (b *seriesBinder) calendarDays(step expr.Expr) (days expr.Expr, whole bool) {
	if len(b.written.Args) == 3 {
		if span, ok := writtenSpan(b.written.Args[2]); ok {
			return literal.Int(span.Days), span.Micros == 0
		}
	}

	calendar, clock := writtenUnits(step)
	if !calendar {
		return literal.Int(0), !clock && step.Type().Kind == schema.MonthInterval
	}
	return b.call("interval_part", literal.Text("day"), step), !clock
}

// writtenSpan parses '1 day', INTERVAL '1 day' and '1 day'::INTERVAL.
func writtenSpan(e sqlparse.Expr) (schema.Span, bool) {
	switch e := e.(type) {
	case *sqlparse.Literal:
		if e.Kind == sqlparse.StringLiteral {
			return schema.ParseSpan(e.Text)
		}
	case *sqlparse.Cast:
		return writtenSpan(e.Operand)
	case *sqlparse.Call:
		if e.Name == "to_interval" && len(e.Args) == 1 {
			return writtenSpan(e.Args[0])
		}
	}
	return schema.Span{}, false
}

// writtenUnits reports whether an interval is built from days or weeks, and whether from smaller units.
func writtenUnits(e expr.Expr) (calendar, clock bool) {
	if c, ok := e.(*expr.Call); ok && c.Name == "to_interval" && len(c.Operands) == 2 {
		unit := c.Operands[1].(*expr.Literal).Value.S
		calendar = unit == "week" || strings.HasPrefix(unit, "day")
		clock = strings.Contains(unit, "hour") || strings.Contains(unit, "minute") || strings.Contains(unit, "second")
	}
	for _, operand := range e.Args() {
		inDays, inHours := writtenUnits(operand)
		calendar, clock = calendar || inDays, clock || inHours
	}
	return calendar, clock
}
