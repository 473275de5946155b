package expr

import (
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// dayPart computes a number from a day; timePart from the microseconds since midnight.
type (
	dayPart  func(day int64) int64
	timePart func(us int64) int64
)

// dayPartOf returns the extractor of a date field, or nil.
func dayPartOf(name string) dayPart {
	civil := func(f func(y, m, d int) int) dayPart {
		return func(day int64) int64 { return int64(f(kernel.Civil(day))) }
	}
	switch name {
	case "year":
		return civil(func(y, _, _ int) int { return y })
	case "quarter":
		return civil(func(_, m, _ int) int { return (m + 2) / 3 })
	case "month":
		return civil(func(_, m, _ int) int { return m })
	case "day":
		return civil(func(_, _, d int) int { return d })
	case "year_month":
		return civil(func(y, m, _ int) int { return y*100 + m })
	case "dayofyear":
		return timefmt.DayOfYear
	case "dayofweek":
		return func(day int64) int64 { return timefmt.Weekday(day, true) + 1 }
	case "weekday":
		return func(day int64) int64 { return timefmt.Weekday(day, false) }
	case "weekofyear":
		return func(day int64) int64 { w, _ := timefmt.Week(day, 3); return w }
	case "week", "yearweek":
		return func(day int64) int64 { return weekNumber(name, day, 0) }
	case "to_days":
		return func(day int64) int64 { return day + daysToEpoch }
	case "last_day":
		return timefmt.LastDay
	}
	return nil
}

// dayPartOfCall is dayPartOf for a call whose only variable operand is the date.
func dayPartOfCall(c *Call) dayPart {
	if len(c.Operands) == 1 {
		return dayPartOf(c.Name)
	}
	if c.Name != "week" && c.Name != "yearweek" {
		return nil
	}
	mode, ok := isLiteral(c.Operands[1])
	if !ok || mode.Null || mode.Type != schema.TypeInt64 {
		return nil
	}
	return func(day int64) int64 { return weekNumber(c.Name, day, mode.I) }
}

// weekNumber is WEEK or YEARWEEK.
func weekNumber(name string, day, mode int64) int64 {
	if name == "week" {
		w, _ := timefmt.Week(day, mode)
		return w
	}
	w, y := timefmt.Week(day, mode|2)
	return y*100 + w
}

func timePartOf(name string) timePart {
	switch name {
	case "hour":
		return func(us int64) int64 { return us / timefmt.MicrosPerHour }
	case "minute":
		return func(us int64) int64 { return us / timefmt.MicrosPerMinute % 60 }
	case "second":
		return func(us int64) int64 { return us / timefmt.MicrosPerSecond % 60 }
	case "microsecond":
		return func(us int64) int64 { return us % timefmt.MicrosPerSecond }
	}
	return nil
}

// daysToEpoch is TO_DAYS('1970-01-01').
const daysToEpoch = 719528

func timePartFunctions() []*function {
	day := func(name, doc string, aliases ...string) *function {
		return &function{
			Function: Function{name, "time", []string{upperSignature(name, "date")}, doc, NullStrict, Stable},
			aliases:  aliases,
			min:      1,
			max:      1,
			bind:     bindDayPart,
		}
	}
	clockPart := func(name, doc string) *function {
		return &function{
			Function: Function{name, "time", []string{upperSignature(name, "time")}, doc, NullStrict, Stable},
			min:      1,
			max:      1,
			bind:     bindTimePart,
		}
	}
	out := []*function{
		day("year", "The year."), day("quarter", "The quarter, 1 to 4."), day("month", "The month, 1 to 12."),
		day("day", "The day of the month, 1 to 31.", "dayofmonth", "day_of_month"),
		day("dayofyear", "The day of the year, 1 to 366.", "day_of_year"),
		day("dayofweek", "The day of the week, 1 (Sunday) to 7."),
		day("weekday", "The day of the week, 0 (Monday) to 6."),
		day("weekofyear", "The ISO week, 1 to 53.", "week_of_year", "isoweek"), day("to_days", "Days since year 0."),
		day("last_day", "The last day of the month.", "last_day_of_month"),
		day("year_month", "The year and month as YYYYMM: EXTRACT(YEAR_MONTH FROM date)."),
		clockPart("hour", "The hour."), clockPart("minute", "The minute, 0 to 59."),
		clockPart("second", "The second, 0 to 59."),
		clockPart("microsecond", "The microsecond, 0 to 999999."),
	}
	return append(out, weekFunctions()...)
}

func weekFunctions() []*function {
	entry := func(name, doc string) *function {
		return &function{
			Function: Function{name, "time", []string{upperSignature(name, "date, mode")}, doc, NullStrict, Stable},
			min:      1,
			max:      2,
			bind: func(fn *function, args []Expr) (Expr, error) {
				e, err := bindDayPart(fn, args[:1])
				if err != nil || len(args) == 1 {
					return e, err
				}
				mode, err := toInteger(args[1])
				if err != nil {
					return nil, err
				}
				c := e.(*Call)
				return &Call{Name: c.Name, Operands: []Expr{c.Operands[0], mode}, Typ: c.Typ}, nil
			},
			row: func(_ *Call, env *Env) (rowFunc, error) {
				z := zoneOf(env)
				return func(r *row) error {
					r.setInt(weekNumber(name, schema.DayOf(r.wall(0, z)), r.argOr(1, 0)))
					return nil
				}, nil
			},
		}
	}
	return []*function{
		entry("week", "The number of the week by MySQL's modes 0 to 7."), entry("yearweek", "Year and week as YYYYWW."),
	}
}

// bindDayPart accepts a DATE or anything convertible to TIMESTAMP.
func bindDayPart(f *function, args []Expr) (Expr, error) {
	e, err := toCalendar(args[0])
	if err != nil {
		return nil, err
	}
	t := schema.TypeInt64
	if f.Name == "last_day" {
		t = schema.TypeDate
	}
	return &Call{Name: f.Name, Operands: []Expr{e}, Typ: t}, nil
}

func toCalendar(e Expr) (Expr, error) {
	if e.Type().Kind == schema.Date {
		return e, nil
	}
	return toTimestamp(e)
}

// bindTimePart accepts a TIMESTAMP, a DATE or anything convertible to TIME.
func bindTimePart(f *function, args []Expr) (Expr, error) {
	e := args[0]
	if !e.Type().IsTemporal() {
		t, err := toTime(e)
		if err != nil {
			return nil, err
		}
		e = t
	}
	return &Call{Name: f.Name, Operands: []Expr{e}, Typ: schema.TypeInt64}, nil
}

// wall returns the wall clock of a DATE, TIMESTAMP or TIME argument.
func (r *row) wall(n int, z *timefmt.Zone) int64 {
	switch r.typ(n).Kind {
	case schema.Date:
		return r.i64(n) * timefmt.MicrosPerDay
	case schema.Time:
		return r.i64(n)
	}
	return z.Wall(r.i64(n))
}
