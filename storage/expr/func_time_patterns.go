package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

func timePatternFunctions() []*function {
	write := func(name, doc string, d *timefmt.Dialect, aliases ...string) *function {
		return timeFunction(name, "date, pattern", "Formats a date using "+doc, 2, 2, patternBinder{d}.bindWrite,
			nil, aliases...)
	}
	read := func(name, doc string, d *timefmt.Dialect, aliases ...string) *function {
		doc = "Parses a date using " + doc + "; a missing month or day is 1; NULL if the text does not match."
		return timeFunction(name, "text, pattern", doc, 2, 2, patternBinder{d}.bindRead, nil, aliases...)
	}
	toDate := read("to_date", "a pattern such as DD.MM.YYYY, or ISO 8601 by default", timefmt.Postgres)
	toDate.min = 1
	const either = " using a Java pattern such as yyyy-MM-dd HH:mm, or C specifiers, which may come first."
	return []*function{
		write("strftime", "the specifiers of C, such as %Y-%m-%d %H:%M.", timefmt.Strftime,
			"format_date", "format_time", "format_timestamp"),
		write("to_char", "a pattern such as YYYY-MM-DD HH24:MI:SS, without padding names; or a number, using one "+
			"such as 00 or FM9,990.0.", timefmt.Postgres),
		write("formatdatetime", "the specifiers of ClickHouse, such as %F %R.", timefmt.ClickHouse),
		read("strptime", "the specifiers of C", timefmt.Strftime, "try_strptime", "parse_date", "parse_time"),
		read("date_parse", "MySQL's specifiers", timefmt.MySQL),
		toDate,
		timeFunction("format_datetime", "date, pattern", "Formats a date"+either, 2, 2,
			func(f *function, a []Expr) (Expr, error) { return javaOrC(a).bindWrite(f, a) }, nil),
		timeFunction("parse_timestamp", "text, pattern", "Parses a timestamp"+either, 2, 2, bindParseTimestamp, nil,
			"parse_datetime"),
		withRow(writeDateFunc, timeFunction("write date", "date, format", "Writes a date.", 2, 2, bindDateFormat, nil)),
		withRow(strToDate, timeFunction("read date", "text, format", "Reads a date.", 2, 2, bindStrToDate, nil)),
	}
}

// javaOrC distinguishes Athena's FORMAT_DATETIME and PARSE_DATETIME from BigQuery's.
func javaOrC(args []Expr) patternBinder {
	if isSpecifiers(args[0]) || isSpecifiers(args[1]) {
		return patternBinder{timefmt.Strftime}
	}
	return patternBinder{timefmt.Java}
}

func isSpecifiers(e Expr) bool {
	text, err := literalText(e)
	return err == nil && strings.Contains(text, "%")
}

func bindParseTimestamp(f *function, args []Expr) (Expr, error) {
	x, err := javaOrC(args).bindRead(f, args)
	if err != nil || x.Type().Kind == schema.Time {
		return x, err
	}
	return toTimestamp(x)
}

// patternBinder binds functions that take a constant pattern in some dialect. Where MySQL's specifiers suffice, the
// call becomes DATE_FORMAT or STR_TO_DATE and gets their pruning and per-day evaluation.
type patternBinder struct{ dialect *timefmt.Dialect }

// arguments returns the value and the translated pattern. SQLite and BigQuery put the pattern first.
func (d patternBinder) arguments(args []Expr) (x Expr, format string, err error) {
	x, p := args[0], args[1]
	_, first := literalText(x)
	_, second := literalText(p)
	swapped := isSpecifiers(x) && !isSpecifiers(p) || first == nil && second != nil && !p.Type().IsText()
	if swapped && d.dialect != timefmt.MySQL {
		x, p = p, x
	}

	pattern, err := literalText(p)
	if err != nil {
		return nil, "", err
	}
	format, err = d.dialect.Translate(pattern)
	return x, format, err
}

func (d patternBinder) bindWrite(_ *function, args []Expr) (Expr, error) {
	x, format, err := d.arguments(args)
	switch {
	case d.dialect == timefmt.Postgres && args[0].Type().IsNumeric() && (err != nil || !strings.Contains(format, "%")):
		return bindNumberToChar(args)
	case err != nil && args[0].Type().IsNumeric():
		return nil, errs.As(typeMismatch(args[0], "a date")).WithHint("write FORMAT(x, digits) for a number")
	case err != nil:
		return nil, err
	case timefmt.HasSpec(format, timefmt.ExtraSpecs):
		return NewCall("write date", x, textConst(format))
	}
	return NewCall("date_format", x, textConst(format))
}

func (d patternBinder) bindRead(_ *function, args []Expr) (Expr, error) {
	if len(args) == 1 {
		return toDate(args[0])
	}
	if _, constant := args[1].(*Literal); d.dialect == timefmt.MySQL &&
		(!constant || args[1].Type().Kind == schema.Null) {
		return NewCall("read date", args...)
	}

	x, format, err := d.arguments(args)
	switch {
	case err != nil:
		return nil, err
	case timefmt.HasSpec(format, "C") ||
		timefmt.HasSpec(format, timefmt.DateSpecs+"KNJQ") && !timefmt.HasSpec(format, "YyqXx"):
		return nil, timefmt.BadPattern("put a year before the text and into the pattern",
			"the pattern reads no whole year")
	case timefmt.HasSpec(format, timefmt.ExtraSpecs) || timefmt.PartialDate(format):
		return NewCall("read date", x, textConst(format))
	}
	return NewCall("str_to_date", x, textConst(format))
}

// CheckFormat validates a constant format passed to a MySQL function, which would accept any text. A pattern of another
// dialect is an error; a suspicious one yields a warning. Plans from other nodes are not checked again.
func CheckFormat(format string, read bool) (warning string, err error) {
	if !strings.Contains(format, "%") {
		for _, d := range []*timefmt.Dialect{timefmt.Java, timefmt.Postgres} {
			if meant, err := d.Translate(format); err == nil && len(format) > 1 &&
				!timefmt.HasSpec(meant, timefmt.ExtraSpecs) {
				return "", timefmt.BadPattern("write '"+meant+"'", "the pattern %q has no specifiers",
					abbreviate(format))
			}
		}
	}
	if _, err := timefmt.MySQL.Translate(format); err != nil {
		if read || strings.Contains(strings.ToLower(format), "yyyy") {
			return "", err
		}
		return errs.As(err).Detail + "; " + errs.As(err).Hint, nil
	}

	if read && timefmt.PartialDate(format) {
		return "the pattern reads no whole date, so every result is NULL; DATE_PARSE takes 1 for a missing " +
			"month or day", nil
	}
	return "", nil
}

// writeDateFunc is DATE_FORMAT with the extended specifiers.
func writeDateFunc(_ *Call, env *Env) (rowFunc, error) {
	z := zoneOf(env)
	return func(r *row) error {
		wall, instant := r.wall(0, z), r.i64(0)
		if r.typ(0).Kind == schema.Date {
			instant = z.Instant(wall)
		}
		r.extend(func(dst []byte) []byte { return timefmt.AppendExtended(dst, r.text(1), wall, instant) })
		return nil
	}, nil
}
