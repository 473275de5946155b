package expr

import (
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// bindDayDiff binds DATEDIFF(a, b) of MySQL, and DATEDIFF(unit, a, b) of SQL Server, Snowflake and Redshift.
func bindDayDiff(f *function, args []Expr) (Expr, error) {
	if len(args) == 3 {
		return countBoundaries(f, args[0], args[1], args[2])
	}
	return signature(schema.TypeInt64, "D")(f, args)
}

// bindDateDiff binds DATE_DIFF(unit, a, b), and DATE_DIFF(b, a, unit) of BigQuery.
func bindDateDiff(f *function, args []Expr) (Expr, error) {
	var b builder
	last, _ := literalText(args[2])
	if strings.EqualFold(last, "week") {
		last = SundayWeek
	}
	if _, ok := WeekStart(last); ok {
		from, to := b.call("date_trunc", args[1], textConst(last)), b.call("date_trunc", args[0], textConst(last))
		return b.result(b.call("timestampdiff", textConst("week"), from, to))
	}
	if strings.EqualFold(last, "isoyear") {
		return b.result(b.call("-", b.call("extract", args[2], args[0]), b.call("extract", args[2], args[1])))
	}

	if isUnitText(args[2]) && !isUnitText(args[0]) {
		return countBoundaries(f, args[2], args[1], args[0])
	}
	return NewCall("timestampdiff", args...)
}

// SundayWeek is the unit that BigQuery and SQL Server mean by WEEK.
const SundayWeek = "week(sunday)"

// WeekStart returns the first day of the units ISOWEEK and WEEK(SUNDAY) to WEEK(SATURDAY).
func WeekStart(unit string) (time.Weekday, bool) {
	for day := range time.Weekday(7) {
		if strings.EqualFold(unit, "week("+day.String()+")") {
			return day, true
		}
	}
	return time.Monday, strings.EqualFold(unit, "isoweek")
}

// truncateByWeeks binds DATE_TRUNC(x, unit) for ISOYEAR and the units of WeekStart; it returns nil for others.
func truncateByWeeks(x, unit Expr) (Expr, error) {
	var b builder
	day, week := textConst("day"), textConst("week")
	name, _ := literalText(unit)
	switch first, ok := WeekStart(name); {
	case strings.EqualFold(name, "isoyear"):
		past := b.call("-", b.call("weekofyear", x), intConst(1))
		return b.result(b.call("date_sub", b.call("date_trunc", week, x), past, week))
	case !ok:
		return nil, nil
	case first == time.Monday:
		return NewCall("date_trunc", week, x)
	default:
		past := b.call("%", b.call("+", b.call("dayofweek", x), intConst(int64(6-first))), intConst(7))
		return b.result(b.call("date_sub", b.call("date_trunc", day, x), past, day))
	}
}

// countBoundaries counts the unit boundaries in (a, b]: 31 January to 1 February crosses one month boundary.
func countBoundaries(f *function, by, a, b Expr) (Expr, error) {
	u, err := unitOf(by)
	if err != nil {
		return nil, err
	}
	if u.name == "week" || u.fields != nil {
		return nil, errs.New(errs.Meaning, "bad-unit", "%s does not count by %s: engines begin it on different days",
			strings.ToUpper(f.Name), strings.ToUpper(u.name)).
			WithHint("write TIMESTAMPDIFF(%s, a, b) for whole units", strings.ToUpper(u.name))
	}
	if a.Type().Kind == schema.Time && b.Type().Kind == schema.Time {
		var on builder
		day := &Literal{schema.IntValue(schema.TypeDate, firstMonday)} // any day without a change of clocks
		return on.result(on.check(countBoundaries(f, by, on.call("timestamp", day, a), on.call("timestamp", day, b))))
	}

	from, err := NewCall("date_trunc", by, a)
	if err != nil {
		return nil, err
	}

	to, err := NewCall("date_trunc", by, b)
	if err != nil {
		return nil, err
	}
	return NewCall("timestampdiff", by, from, to)
}

func isUnitText(e Expr) bool {
	text, err := literalText(e)
	return err == nil && IsUnit(text)
}

// oracleUnits maps the formats of TRUNC(date, format) to units.
var oracleUnits = map[string]string{
	"yyyy": "year",
	"yy":   "year",
	"q":    "quarter",
	"mm":   "month",
	"mon":  "month",
	"iw":   "week",
	"dd":   "day",
	"ddd":  "day",
	"hh":   "hour",
	"hh24": "hour",
	"mi":   "minute",
}

// bindTruncate binds TRUNCATE of numbers, and TRUNC of dates as Oracle and Redshift have it.
func bindTruncate(f *function, args []Expr) (Expr, error) {
	if k := args[0].Type().Kind; k != schema.Date && k != schema.Timestamp {
		return bindRound(f, args)
	}
	if len(args) == 1 {
		return NewCall("date", args[0])
	}

	format, err := literalText(args[1])
	if err != nil {
		return bindRound(f, args)
	}
	if unit, ok := oracleUnits[strings.ToLower(format)]; ok {
		format = unit
	}
	return NewCall("date_trunc", &Literal{schema.TextValue(format)}, args[0])
}

// bindToTimestamp binds TO_TIMESTAMP(text, pattern), TO_TIMESTAMP(text), and TO_TIMESTAMP(seconds since 1970).
func bindToTimestamp(_ *function, args []Expr) (Expr, error) {
	switch {
	case len(args) == 2:
		return NewCall("to_date", args...)
	case args[0].Type().IsText():
		return NewCast(args[0], schema.TypeTimestamp, false)
	}
	return NewCall("from_unixtime", args[0])
}
