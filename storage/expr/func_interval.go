package expr

import (
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// intervalFunctions construct intervals and extract their fields. Interval operators are rewritten to them.
func intervalFunctions() []*function {
	return []*function{
		withRow(toIntervalFunc, timeFunction("to_interval", "n, unit",
			"INTERVAL n unit as a value; without a unit, reads a text such as '2 days 3 hours'.",
			1, 2, bindToInterval, nil)),
		timeFunction("age", "b, a", "The years, months, days and time from a to b; of one date, from it to today. "+
			"AGE(unit, a, b) counts whole units.", 1, 3, bindAge, ageRow),
		timeFunction("epoch", "x", "The seconds of an interval or a TIME, or since 1970 UTC.", 1, 1, bindEpoch, nil),
		timeFunction("elapsed", "a, b", "The interval from a to b.", 2, 2, bindElapsed,
			func(r *row, _ *timefmt.Zone) { r.setInt(r.i64(1) - r.i64(0)) }),
		withRow(stateless(intervalAddRow),
			timeFunction("interval_add", "a, b", "The sum.", 2, 2, bindIntervalAdd, nil)),
		withRow(intervalPartFunc, timeFunction("interval_part", "part, x", "A field.", 2, 2, bindIntervalPart, nil)),
	}
}

func withRow(row rowBuilder, f *function) *function {
	f.row = row
	return f
}

func bindElapsed(f *function, args []Expr) (Expr, error) {
	if args[0].Type().Kind == schema.Time {
		return signature(schema.TypeInterval, "M")(f, args)
	}
	return signature(schema.TypeInterval, "T")(f, args)
}

func bindEpoch(_ *function, args []Expr) (Expr, error) {
	switch x := args[0]; {
	case isInterval(x) || isDayCount(x) || x.Type().Kind == schema.Time:
		return NewCall("interval_part", textConst("epoch"), x)
	case x.Type().IsNumeric():
		return nil, errs.As(typeMismatch(x, "a timestamp or an interval")).
			WithHint("the difference of two dates is a number of days: multiply it by 86400")
	}
	return NewCall("unix_timestamp", args...)
}

func bindToInterval(f *function, args []Expr) (Expr, error) {
	if len(args) == 1 {
		return bindIntervalText(f, args[0])
	}

	u, err := unitOf(args[1])
	if err != nil {
		return nil, err
	}

	n, t := args[0], schema.TypeInterval
	if u.one.months != 0 || u.name == "year_month" {
		t = schema.TypeMonthInterval
	}

	text, notText := literalText(n)
	v, number := parseNumber(strings.TrimSpace(text))
	switch {
	case u.fields != nil:
		n, err = toText(n)
	case number:
		n = &Literal{v}
	case notText == nil || n.Type().IsTemporal():
		err = typeMismatch(n, "a number")
	default:
		n, err = toNumber(n)
	}
	return &Call{Name: f.Name, Operands: []Expr{n, textConst(u.name)}, Typ: t}, err
}

// bindIntervalText types a constant by whether it has months. Non-constant text must not have any.
func bindIntervalText(f *function, x Expr) (Expr, error) {
	if !x.Type().IsText() {
		return toInterval(x)
	}
	v, constant := isLiteral(x)
	if !constant || v.Null {
		return &Call{Name: f.Name, Operands: []Expr{x}, Typ: schema.TypeInterval}, nil
	}
	s, ok := schema.ParseSpan(v.S)
	if !ok {
		return nil, typeMismatch(x, "an interval such as '2 days 3 hours'")
	}

	var b builder
	months := b.call(f.Name, intConst(s.Months), textConst("month"))
	rest := b.call(f.Name, intConst(s.Days), textConst("day"))
	switch {
	case s.Micros != 0:
		rest = b.call(f.Name, intConst(s.Days*timefmt.MicrosPerDay+s.Micros), textConst("microsecond"))
	case s.Days == 0 && s.Months != 0:
		return b.result(months)
	}
	if s.Months == 0 {
		return b.result(rest)
	}
	return b.result(b.call("interval_add", months, rest))
}

func toIntervalFunc(c *Call, _ *Env) (rowFunc, error) {
	if len(c.Operands) == 1 {
		return func(r *row) error {
			s, ok := schema.ParseSpan(string(r.text(0)))
			if !ok || s.Months != 0 {
				return badInterval("a computed text is not an interval of weeks, days or less",
					"write n * INTERVAL '1' MONTH")
			}
			return r.setInterval(0, s.Days*timefmt.MicrosPerDay+s.Micros)
		}, nil
	}

	u, _ := parseUnit(c.Operands[1].(*Literal).Value.S)
	return func(r *row) error {
		s, ok := u.span(r)
		if !ok {
			return badInterval("an interval is too long or has a fraction of a month",
				"use days, or a number of seconds")
		}
		return r.setInterval(s.Months, s.Days*timefmt.MicrosPerDay+s.Micros)
	}, nil
}

// countScale is the number of fraction digits kept of a count: enough for microseconds of a week.
const countScale = 14

// span reads the first argument as a count of the unit, fraction included.
func (u unit) span(r *row) (s schema.Span, ok bool) {
	if u.fields != nil {
		iv, ok := u.parse(string(r.text(0)))
		return schema.Span{Months: iv.months, Days: iv.days, Micros: iv.micros}, ok && max(iv.days, -iv.days) < 1e7
	}
	var n decimal.Int128
	if t := r.typ(0); t.Kind == schema.Double {
		n, _, ok = decimal.Parse(strconv.FormatFloat(r.f64(0), 'f', countScale, 64))
	} else {
		n, ok = r.wide(0).Rescale(int(t.Scale), countScale)
	}
	ok = ok && s.Add(n, countScale, schema.Span{Months: u.one.months, Days: u.one.days, Micros: u.one.micros})
	return s, ok
}

func badInterval(what, hint string) error {
	return errs.As(wrongArgument("%s", what)).WithHint("%s", hint)
}

// setInterval keeps payloads small enough that the sum of two cannot overflow.
func (r *row) setInterval(months, micros int64) error {
	switch length := max(micros, -micros); {
	case max(months, -months) > 240_000 || length >= 1<<62:
		return badInterval("an interval is too long", intervalHint)
	case r.out.Type.Kind == schema.MonthInterval && length >= schema.MonthStep/2:
		return badInterval("an interval with months holds at most 31 additional days",
			"add the months and the days to the date one after the other")
	}
	r.setInt(months*schema.MonthStep + micros)
	return nil
}

func (r *row) interval(n int) (months, micros int64) {
	return schema.SplitInterval(r.typ(n).Kind, r.i64(n))
}

func bindIntervalAdd(f *function, args []Expr) (Expr, error) {
	var b builder
	x, y := b.check(toInterval(args[0])), b.check(toInterval(args[1]))
	t := schema.Type{Kind: max(x.Type().Kind, y.Type().Kind)}
	return b.result(&Call{Name: f.Name, Operands: []Expr{x, y}, Typ: t})
}

func intervalAddRow(r *row) error {
	m, us := r.interval(0)
	n, vs := r.interval(1)
	return r.setInterval(m+n, us+vs)
}

// intervalParts are the fields of Postgres, and three for rewritten operators. Intervals compare by their length.
var intervalParts = map[string]func(months, us int64) int64{
	"decade":      func(m, _ int64) int64 { return m / 120 },
	"year":        func(m, _ int64) int64 { return m / 12 },
	"month":       func(m, _ int64) int64 { return m % 12 },
	"day":         func(_, us int64) int64 { return us / timefmt.MicrosPerDay },
	"hour":        func(_, us int64) int64 { return us / timefmt.MicrosPerHour % 24 },
	"minute":      func(_, us int64) int64 { return us / timefmt.MicrosPerMinute % 60 },
	"second":      func(_, us int64) int64 { return us / timefmt.MicrosPerSecond % 60 },
	"millisecond": func(_, us int64) int64 { return us % timefmt.MicrosPerMinute / 1000 },
	"microsecond": func(_, us int64) int64 { return us % timefmt.MicrosPerMinute },
	"epoch": func(m, us int64) int64 {
		return m/12*(1461*timefmt.MicrosPerDay/4) + m%12*30*timefmt.MicrosPerDay + us
	},
	"all months": func(m, _ int64) int64 { return m },
	"rest":       func(_, us int64) int64 { return us },
	"length":     func(m, us int64) int64 { return m*30*timefmt.MicrosPerDay + us },
}

func bindIntervalPart(f *function, args []Expr) (Expr, error) {
	name, err := literalText(args[0])
	if err != nil {
		return nil, err
	}

	x, err := toInterval(args[1])
	if err != nil {
		return nil, err
	}
	if intervalParts[name] == nil {
		name = strings.TrimSuffix(name, "s")
	}

	calendar := name == "decade" || name == "year" || name == "month"
	if intervalParts[name] == nil || calendar && x.Type().Kind == schema.Interval {
		return nil, badInterval("this interval has no field "+strings.ToUpper(abbreviate(name)),
			"b - a has EPOCH, DAY, HOUR, MINUTE and SECOND; AGE(b, a) has YEAR and MONTH, too")
	}

	t := schema.TypeInt64
	if name == "epoch" {
		t = schema.DecimalType(19, 6)
	}
	return &Call{Name: f.Name, Operands: []Expr{textConst(name), x}, Typ: t}, nil
}

func intervalPartFunc(c *Call, _ *Env) (rowFunc, error) {
	part := intervalParts[c.Operands[0].(*Literal).Value.S]
	return func(r *row) error { r.setWide(decimal.FromInt64(part(r.interval(1)))); return nil }, nil
}

func bindAge(f *function, args []Expr) (Expr, error) {
	var b builder
	switch len(args) {
	case 1:
		return b.result(b.call(f.Name, b.call("curdate"), args[0]))
	case 3:
		return NewCall("timestampdiff", args...)
	}
	operands := []Expr{b.check(toCalendar(args[0])), b.check(toCalendar(args[1]))}
	return b.result(&Call{Name: f.Name, Operands: operands, Typ: schema.TypeMonthInterval})
}

// ageRow subtracts field by field and borrows the days of the earlier date's month, as Postgres does.
func ageRow(r *row, z *timefmt.Zone) {
	to, from, sign := r.wall(0, z), r.wall(1, z), int64(1)
	if to < from {
		to, from, sign = from, to, -1
	}
	month := unit{one: interval{months: 1}}
	rest := to - truncate(to, month) - (from - truncate(from, month))
	if c := timefmt.ClockOf(from); rest < 0 {
		rest += int64(timefmt.DaysIn(c.Year, c.Month)) * timefmt.MicrosPerDay
	}
	r.setInt(sign * (monthsBetween(from, to)*schema.MonthStep + rest))
}
