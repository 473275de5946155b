package expr

import (
	"bytes"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/timefmt"
)

// resultCheck is a warning about rows for which a function's result is likely not what its caller expects.
type resultCheck struct {
	code, message, hint string
	applies             func(r *row) bool // called after the row function
}

func resultChecks(c *Call) []resultCheck {
	null := func(hint string) resultCheck {
		return resultCheck{codeNotADate, "has no valid result and is NULL", hint, func(r *row) bool { return !r.set }}
	}
	const years = "dates must be in the years 1 to 9999"
	clamped := resultCheck{
		"time-clamped", "reaches the limit of TIME, 838:59:59, and is clamped",
		"b - a and TIMESTAMPDIFF(SECOND, a, b) have no such limit",
		func(r *row) bool {
			return r.set && !isDated(c) && max(r.out.I[r.at], -r.out.I[r.at]) == timefmt.MaxTime
		},
	}

	switch c.Name {
	case "date_add", "date_sub", "from_days":
		return []resultCheck{null(years)}
	case "addtime", "subtime":
		return []resultCheck{null(years), clamped}
	case "timediff":
		return []resultCheck{null("both arguments must be times, or both dates"), clamped}
	case "make_date", "make_timestamp", "makedate", "maketime", "sec_to_time":
		return []resultCheck{null("a field is out of its range"), clamped}
	case "from_unixtime":
		return []resultCheck{null("it takes seconds from 1970 to the year 9999; divide milliseconds by 1000")}
	case "convert_tz":
		return []resultCheck{null("name time zones as in Europe/Vienna or +01:00")}
	case "len":
		return []resultCheck{{
			"trailing-blanks", "counts trailing blanks, as DuckDB does and SQL Server does not",
			"write CHAR_LENGTH(x) or CHAR_LENGTH(RTRIM(x))",
			func(r *row) bool { return bytes.HasSuffix(r.text(0), []byte{' '}) },
		}}
	case "regexp", "regexp_replace", "regexp_substr", "regexp_instr", "regexp_extract", "regexp_count":
		if v, constant := isLiteral(c.Operands[1]); constant && !hasBoundary([]byte(v.S)) {
			return nil
		}
		return []resultCheck{{
			"ascii-boundary", `is applied to text outside ASCII, but \b only recognizes ASCII letters`,
			`write (^|\W) and (\W|$)`,
			func(r *row) bool { return utf8.RuneCount(r.text(0)) < len(r.text(0)) && hasBoundary(r.text(1)) },
		}}
	}
	return nil
}

func hasBoundary(pattern []byte) bool {
	return bytes.Contains(pattern, []byte(`\b`)) || bytes.Contains(pattern, []byte(`\B`))
}

// withResultChecks makes the row function of a call give its warnings.
func withResultChecks(c *Call, f rowFunc, env *Env) rowFunc {
	for _, check := range resultChecks(c) {
		compute := f
		warn := env.warner(Warning{
			Code:    check.code,
			Message: abbreviate(Format(c)) + " " + check.message,
			Hint:    check.hint,
		})
		f = func(r *row) error {
			err := compute(r)
			if err == nil && check.applies(r) {
				warn()
			}
			return err
		}
	}
	return f
}
