package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// fieldOf builds the parts of a date that other engines have beside MySQL's units; nil when there is none of the name.
func fieldOf(name string, x Expr) (Expr, error) {
	number := func(f string, args ...Expr) func(op string, n int64) (Expr, error) {
		return func(op string, n int64) (Expr, error) {
			e, err := NewCall(f, args...)
			if err != nil || op == "" {
				return e, err
			}
			return NewCall(op, e, intConst(n))
		}
	}
	switch name {
	case "dow", "dayofweek", "weekday":
		return number("dayofweek", x)("-", 1)
	case "isodow", "day_of_week":
		return number("weekday", x)("+", 1)
	case "doy", "dayofyear", "day_of_year":
		return number("dayofyear", x)("", 0)
	case "isoweek", "weekofyear", "week_of_year":
		return number("weekofyear", x)("", 0)
	case "isoyear", "year_of_week", "yow":
		return number("yearweek", x, intConst(3))("div", 100)
	case "yearweek":
		return number("yearweek", x, intConst(3))("", 0)
	case "epoch", "date", "time", "day_of_month":
		return NewCall(name, x)
	case "millisecond", "milliseconds": // with the seconds, as in Postgres
		return number("extract", textConst("second_microsecond"), x)("div", 1000)
	case "microseconds":
		return NewCall("extract", textConst("second_microsecond"), x)
	case "decade":
		return number("year", x)("div", 10)
	case "century", "millennium":
		year, err := number("year", x)("-", 1)
		if err != nil {
			return nil, err
		}
		n := int64(100)
		if name == "millennium" {
			n = 1000
		}
		full, err := number("div", year, intConst(n))("+", 1)
		return full, err
	}
	return nil, nil
}

// bindDatePart follows PostgreSQL and DuckDB, for which weeks are those of ISO 8601.
func bindDatePart(f *function, args []Expr) (Expr, error) {
	name, err := literalText(args[0])
	if err != nil {
		return nil, err
	}
	name = strings.ToLower(strings.TrimSpace(name))
	switch name {
	case "week", "weeks":
		name = "isoweek"
	case "microsecond":
		name = "microseconds"
	}
	return NewCall("extract", &Literal{schema.TextValue(name)}, args[1])
}

// makeDateParts is MAKE_DATE: NULL where there is no such day.
func makeDateParts(r *row, _ *zone) {
	y, m, d := r.i64(0), r.i64(1), r.i64(2)
	if y < 1 || y > 9999 || m < 1 || m > 12 || d < 1 || d > 31 {
		return
	}
	if c := (clock{year: int(y), month: int(m), day: int(d)}); c.valid() {
		r.setDay(c.days())
	}
}

func badUnit(s string) error {
	return errs.New(errs.Meaning, "bad-unit", "there is no time unit %q", shortened(s)).
		WithHint("use MICROSECOND, SECOND, MINUTE, HOUR, DAY, WEEK, MONTH, QUARTER, YEAR or a pair such as DAY_HOUR")
}

func makeTimestampRow(r *row, z *zone) {
	for i := range 5 {
		if r.i64(i) < 0 || r.i64(i) > 9999 {
			return
		}
	}
	c := clock{year: int(r.i64(0)), month: int(r.i64(1)), day: int(r.i64(2)), hour: int(r.i64(3)), minute: int(r.i64(4))}
	if s := r.f64(5); c.valid() && s >= 0 && s < 60 {
		r.setWall(c.wall()+int64(s*1e6+0.5), z)
	}
}
