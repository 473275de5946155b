package bind

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

// unitWords puts a string in place of a bare unit, as SQL Server, Snowflake and BigQuery write it: DATEADD(day, 1, x), DATE_TRUNC(x, MONTH).
// In these places stands a constant, so a column of that name cannot be meant.
func unitWords(e *sqlparse.Call) *sqlparse.Call {
	at := unitPlace(e)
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
			if l, ok := a.(*sqlparse.Literal); ok && l.Kind == sqlparse.IntegerLiteral && (i == 2 || e.Name != "dateadd") {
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
	"yy": "year", "yyyy": "year", "qq": "quarter", "q": "quarter", "mm": "month", "m": "month", "wk": "week", "ww": "week",
	"dd": "day", "d": "day", "hh": "hour", "mi": "minute", "n": "minute", "ss": "second", "s": "second",
	"ms": "millisecond", "mcs": "microsecond", "dayofyear": "dayofyear", "dy": "dayofyear", "y": "dayofyear",
	"weekday": "weekday", "dw": "weekday", "w": "weekday", "isoweek": "isoweek", "iso_week": "isoweek",
	"isowk": "isoweek", "isoww": "isoweek", "epoch": "epoch", "dow": "dow", "doy": "doy", "isoyear": "isoyear",
}

// unitPlace is the argument that must be a unit, -1 for none.
func unitPlace(e *sqlparse.Call) int {
	if e.Operator || e.Unit != "" || len(e.Args) < 2 {
		return -1
	}
	last := len(e.Args) - 1
	first, ok := e.Args[0].(*sqlparse.Literal)
	// A text that begins with a digit is a date, any other is meant as the unit.
	text := ok && first.Kind == sqlparse.StringLiteral && first.Text >= "A"
	_, param := e.Args[0].(*sqlparse.Param)
	spelled := func(x sqlparse.Expr) bool {
		if l, ok := x.(*sqlparse.Literal); ok {
			return expr.IsUnit(l.Text)
		}
		c, ok := x.(*sqlparse.Column)
		return ok && (expr.IsUnit(c.Name) || strings.EqualFold(c.Name, "isoweek"))
	}
	switch {
	case e.Name == "dateadd" || e.Name == "datediff" && last == 2 || e.Name == "datepart" || e.Name == "date_part",
		e.Name == "datename" || e.Name == "datetrunc" || e.Name == "datediff_big":
		return 0
	case text:
		return -1
	case e.Name == "timestamp_trunc" || e.Name == "datetime_trunc" || e.Name == "last_day":
		return 1
	case e.Name == "time_diff" || e.Name == "timestamp_diff" || e.Name == "datetime_diff":
		return last
	case e.Name == "date_trunc" || e.Name == "date_diff":
		if (param || spelled(e.Args[0])) && !spelled(e.Args[last]) {
			return 0
		}
		return last
	}
	return -1
}

// otherForms says how to write here what functions of other engines do that this one lacks.
var otherForms = map[string]string{
	"first": "write ARG_MIN(x, time), or ANY_VALUE(x)", "last": "write ARG_MAX(x, time), or ANY_VALUE(x)",
	"unnest": "there are no arrays; write (VALUES ROW(1), ROW(2)) AS t (x) in FROM", "generate_series": "write WITH RECURSIVE n (x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 10)",
	"sequence": "write WITH RECURSIVE n (x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 10)", "split": "write SPLIT_PART(x, ',', 1)",
	"cardinality": "there are no arrays; write COUNT(*) or COUNT(DISTINCT x)", "xxhash64": "write MD5(x) or SHA2(x, 256)", "to_iso8601": "write DATE_FORMAT(x, '%Y-%m-%dT%H:%i:%sZ')",

	"tostartofinterval":       "write DATE_BIN('15 minutes', x)",
	"totimezone":              "write x AT TIME ZONE 'Europe/Vienna'",
	"todatetime64":            "write CAST(x AS DATETIME(3))",
	"todecimal32":             "write CAST(TRUNCATE(x, 2) AS DECIMAL(9,2))",
	"todecimal64":             "write CAST(TRUNCATE(x, 2) AS DECIMAL(18,2))",
	"parsedatetimebesteffort": "write CAST(x AS TIMESTAMP), or STRPTIME(x, '%d.%m.%Y')",
	"quantiles()":             "write quantile(level)(x) for each level",
	"topk()":                  "write GROUP BY x ORDER BY COUNT(*) DESC LIMIT k",
	"grouparray":              "write JSON_ARRAYAGG(x) or GROUP_CONCAT(x)",
	"groupuniqarray":          "write GROUP_CONCAT(DISTINCT x)",
	"anylast":                 "write ARG_MAX(x, time)",
	"splitbychar":             "write SPLIT_PART(x, ',', 1)",
	"replaceregexpall":        "write REGEXP_REPLACE(x, pattern, '$1')",
	"assumenotnull":           "write IFNULL(x, value)",
	"isnumeric":               "write TRY_CAST(x AS DOUBLE) IS NOT NULL",
	"isdate":                  "write TRY_CAST(x AS DATE) IS NOT NULL",
	"patindex":                "write REGEXP_INSTR(text, pattern)",
	"datalength":              "write LENGTH(text)",
	"choose":                  "write CASE n WHEN 1 THEN a WHEN 2 THEN b END",
	"str":                     "write CAST(ROUND(x, digits) AS CHAR)",
	"months_between":          "write TIMESTAMPDIFF(MONTH, a, b)",
	"julianday":               "write DATEDIFF(b, a), or EXTRACT(EPOCH FROM b - a) / 86400",
	"make_interval":           "write n * INTERVAL '1' DAY",
	"generate_array":          "write WITH RECURSIVE n (x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 9)",
	"generate_date_array":     "write WITH RECURSIVE n (d) AS (SELECT a UNION ALL SELECT d + 1 FROM n WHERE d < b)",
	"at_timezone":             "write x AT TIME ZONE 'Europe/Vienna'",
	"with_timezone":           "write CONVERT_TZ(x, 'Europe/Vienna', @@time_zone)",
	"ieee_divide":             "write CAST(x AS DOUBLE) / y, which is NULL where y is 0",
	"time_add":                "write x + INTERVAL n MINUTE, which does not wrap at midnight",
	"time_sub":                "write x - INTERVAL n MINUTE, which does not wrap at midnight",
	"time_diff":               "write TIME_TO_SEC(TIMEDIFF(b, a)) for seconds",
	"to_milliseconds":         "write EXTRACT(EPOCH FROM x) * 1000",
	"millisecond":             "write MICROSECOND(x) DIV 1000",
	"year_of_week":            "write EXTRACT(isoyear FROM x)",
	"approx_quantiles":        "write PERCENTILE_CONT(x, fraction)",
}
