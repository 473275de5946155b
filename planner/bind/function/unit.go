package function

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

// QuoteUnits replaces a bare date unit with a string, for the syntax of SQL Server, Snowflake and BigQuery:
// DATEADD(day, 1, x), DATE_TRUNC(x, MONTH). These arguments must be constant, so the word cannot be a column.
func QuoteUnits(e *sqlparse.Call) *sqlparse.Call {
	at := unitArgIndex(e)
	if at < 0 {
		return e
	}
	unit := bareUnit(e.Args[at])
	if unit == "" {
		return e
	}
	out := *e
	out.Args = slices.Clone(e.Args)
	text := func(at int, s string) {
		out.Args[at] = &sqlparse.Literal{Pos: e.Args[at].Position(), Kind: sqlparse.StringLiteral, Text: s}
	}
	text(at, unit)

	switch e.Name {
	case "datetrunc", "date_trunc", "datetime_trunc", "timestamp_trunc":
		if e.Name == "datetrunc" {
			out.Args[0], out.Args[1], at = out.Args[1], out.Args[0], 1
		}
		if unit == "week" && at == 1 {
			text(at, expr.SundayWeek)
		}
	case "last_day":
		if unit == "month" && len(e.Args) == 2 {
			out.Args = out.Args[:1]
		}
	case "dateadd", "datediff", "datediff_big":
		if unit == "weekday" || unit == "dayofyear" {
			text(at, "day")
		}
		// SQL Server counts days from 1900: DATEADD(month, DATEDIFF(month, 0, x), 0) is the first of x's month.
		for i, a := range e.Args {
			if l, ok := a.(*sqlparse.Literal); ok && l.Kind == sqlparse.IntegerLiteral &&
				(i == 2 || e.Name != "dateadd") {
				if n, err := strconv.ParseInt(l.Text, 10, 17); err == nil {
					text(i, time.Date(1900, 1, 1+int(n), 0, 0, 0, 0, time.UTC).Format(time.DateOnly))
				}
			}
		}
		if unit == "week" && e.Name != "dateadd" { // SQL Server counts Sundays, as BigQuery does
			out.Name = "date_diff"
			slices.Reverse(out.Args)
		}
	}
	return &out
}

// bareUnit returns the unit that an argument names without quotes, "" for none.
func bareUnit(e sqlparse.Expr) string {
	if week, ok := e.(*sqlparse.Call); ok && len(week.Args) == 1 {
		if day, ok := week.Args[0].(*sqlparse.Column); ok {
			unit := week.Name + "(" + day.Name + ")"
			if _, ok := expr.WeekStart(unit); ok {
				return unit
			}
		}
	}

	c, ok := e.(*sqlparse.Column)
	if !ok || c.Table != "" {
		return ""
	}

	name := strings.ToLower(c.Name)
	if expr.IsUnit(name) {
		return name
	}
	return unitNames[name]
}

// unitNames are SQL Server's abbreviations, and the parts of a date that are not units.
var unitNames = map[string]string{
	"yy": "year", "yyyy": "year", "qq": "quarter", "q": "quarter", "mm": "month", "m": "month",
	"wk": "week", "ww": "week",
	"dd": "day", "d": "day", "hh": "hour", "mi": "minute", "n": "minute", "ss": "second", "s": "second",
	"ms": "millisecond", "mcs": "microsecond", "dayofyear": "dayofyear", "dy": "dayofyear", "y": "dayofyear",
	"weekday": "weekday", "dw": "weekday", "w": "weekday", "isoweek": "isoweek", "iso_week": "isoweek",
	"isowk": "isoweek", "isoww": "isoweek", "epoch": "epoch", "dow": "dow", "doy": "doy", "isoyear": "isoyear",
}

// unitArgIndex returns the index of the argument that must be a unit, or -1.
func unitArgIndex(e *sqlparse.Call) int {
	if e.Operator || e.Unit != "" || len(e.Args) < 2 {
		return -1
	}
	last := len(e.Args) - 1
	first, ok := e.Args[0].(*sqlparse.Literal)
	// A string that starts with a digit is a date; any other string is the unit.
	text := ok && first.Kind == sqlparse.StringLiteral && first.Text >= "A"
	_, param := e.Args[0].(*sqlparse.Param)
	spelled := func(x sqlparse.Expr) bool {
		if l, ok := x.(*sqlparse.Literal); ok {
			return expr.IsUnit(l.Text)
		}
		c, ok := x.(*sqlparse.Column)
		return ok && (expr.IsUnit(c.Name) || strings.EqualFold(c.Name, "isoweek"))
	}
	switch e.Name {
	case "dateadd", "datepart", "date_part", "datename", "datetrunc", "datediff_big":
		return 0
	case "datediff":
		if last == 2 {
			return 0
		}
	}
	if text {
		return -1
	}

	switch e.Name {
	case "timestamp_trunc", "datetime_trunc", "last_day":
		return 1
	case "time_diff", "timestamp_diff", "datetime_diff":
		return last
	case "date_trunc", "date_diff":
		if (param || spelled(e.Args[0])) && !spelled(e.Args[last]) {
			return 0
		}
		return last
	}
	return -1
}
