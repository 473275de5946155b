package expr

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// The patterns of other engines must be constants. Binding translates them into MySQL's specifiers and these further
// ones, which only the internal functions "write date" and "read date" know:
//
//	%K  week from the first Monday    %N  weekday, Monday is 1    %J  weekday, Sunday is 1
//	%Q  quarter                       %C  century                 %E  seconds since 1970
//	%g  milliseconds                  %q  year of two digits, 69 is 1969
//	%z  offset as +hh[:mm]            %O  as +hhmm                %o  as +hh:mm
//	%- %_ %^ %~  the next specifier without zeros, with blanks for them, in upper case, in lower case
const (
	modifierSpecs = "-_^~"
	extraSpecs    = "KNJQCEgqzOo" + modifierSpecs
	dateSpecs     = "MVUXYWabcjmvuxywdeD"
	timeSpecs     = "fHhIiklprSsT"
)

// hasSpec reports whether a format has one of the specifiers.
func hasSpec(format, specs string) bool {
	for i := 0; i+1 < len(format); i++ {
		if format[i] == '%' {
			if i++; strings.IndexByte(specs, format[i]) >= 0 {
				return true
			}
		}
	}
	return false
}

func timePatternFunctions() []*function {
	write := func(name, doc string, d *patternDialect, aliases ...string) *function {
		return temporal(name, "date, pattern", "The date written by "+doc, 2, 2, d.bindWrite, nil, aliases...)
	}
	read := func(name, doc string, d *patternDialect, aliases ...string) *function {
		doc = "Reads a date by " + doc + "; a missing month or day is 1; NULL when the text does not fit."
		return temporal(name, "text, pattern", doc, 2, 2, d.bindRead, nil, aliases...)
	}
	toDate := read("to_date", "a pattern such as DD.MM.YYYY, or as usual without one", templatePatterns)
	toDate.min = 1
	const either = " by a pattern of Java such as yyyy-MM-dd HH:mm, or by the specifiers of C, which may stand first."
	return []*function{
		write("strftime", "the specifiers of C, such as %Y-%m-%d %H:%M.", cPatterns,
			"format_date", "format_time", "format_timestamp"),
		write("to_char", "a pattern such as YYYY-MM-DD HH24:MI:SS; names are not padded.", templatePatterns),
		write("formatdatetime", "the specifiers of ClickHouse, such as %F %R.", clickHousePatterns),
		read("strptime", "the specifiers of C", cPatterns, "try_strptime", "parse_date", "parse_time"),
		read("date_parse", "MySQL's specifiers", mysqlPatterns),
		toDate,
		temporal("format_datetime", "date, pattern", "The date written"+either, 2, 2,
			func(f *function, a []Expr) (Expr, error) { return javaOrC(a).bindWrite(f, a) }, nil),
		temporal("parse_timestamp", "text, pattern", "Reads a timestamp"+either, 2, 2, bindParseTimestamp, nil,
			"parse_datetime"),
		withRow(writeDateFunc, temporal("write date", "date, format", "Writes a date.", 2, 2, bindDateFormat, nil)),
		withRow(strToDate, temporal("read date", "text, format", "Reads a date.", 2, 2, bindStrToDate, nil)),
	}
}

// javaOrC tells Athena's FORMAT_DATETIME and PARSE_DATETIME from BigQuery's.
func javaOrC(args []Expr) *patternDialect {
	if isSpecifiers(args[0]) || isSpecifiers(args[1]) {
		return cPatterns
	}
	return javaPatterns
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

// arguments returns the value and the translated pattern, which stands first in SQLite and BigQuery.
func (d *patternDialect) arguments(args []Expr) (x Expr, format string, err error) {
	x, p := args[0], args[1]
	_, first := literalText(x)
	_, second := literalText(p)
	swapped := isSpecifiers(x) && !isSpecifiers(p) || first == nil && second != nil && !p.Type().IsText()
	if swapped && d != mysqlPatterns {
		x, p = p, x
	}
	pattern, err := literalText(p)
	if err != nil {
		return nil, "", err
	}
	format, err = d.translate(pattern)
	return x, format, err
}

func (d *patternDialect) bindWrite(_ *function, args []Expr) (Expr, error) {
	x, format, err := d.arguments(args)
	switch {
	case err != nil && args[0].Type().IsNumeric():
		return nil, errs.As(misfit(args[0], "a date")).WithHint("write FORMAT(x, digits) for a number")
	case err != nil:
		return nil, err
	case hasSpec(format, extraSpecs):
		return NewCall("write date", x, textConst(format))
	}
	return NewCall("date_format", x, textConst(format))
}

func (d *patternDialect) bindRead(_ *function, args []Expr) (Expr, error) {
	if len(args) == 1 {
		return toDate(args[0])
	}
	if _, constant := args[1].(*Literal); d == mysqlPatterns && (!constant || args[1].Type().Kind == schema.Null) {
		return NewCall("read date", args...)
	}
	x, format, err := d.arguments(args)
	switch {
	case err != nil:
		return nil, err
	case hasSpec(format, "C") || hasSpec(format, dateSpecs+"KNJQ") && !hasSpec(format, "YyqXx"):
		return nil, badPattern("put a year before the text and into the pattern", "the pattern reads no whole year")
	case hasSpec(format, extraSpecs) || partialDate(format):
		return NewCall("read date", x, textConst(format))
	}
	return NewCall("str_to_date", x, textConst(format))
}

// partialDate reports whether a format has fields of a date, but too few for STR_TO_DATE.
func partialDate(format string) bool {
	has := func(specs string) bool { return hasSpec(format, specs) }
	whole := has("Yy") && (has("mcMb") && has("deD") || has("j") || has("Uu") && has("Waw")) ||
		has("Xx") && has("Vv") && has("Waw")
	return has(dateSpecs) && !whole
}

// CheckFormat examines the constant format of one of MySQL's functions, which take any text. A pattern of another
// dialect is an error. A doubtful one gives the text of a warning.
func CheckFormat(format string, read bool) (warning string, err error) {
	if !strings.Contains(format, "%") {
		for _, d := range []*patternDialect{javaPatterns, templatePatterns} {
			if meant, err := d.translate(format); err == nil && len(format) > 1 && !hasSpec(meant, extraSpecs) {
				return "", badPattern("write '"+meant+"'", "the pattern %q has no specifiers", shortened(format))
			}
		}
	}
	if _, err := mysqlPatterns.translate(format); err != nil {
		if read || strings.Contains(strings.ToLower(format), "yyyy") {
			return "", err
		}
		return errs.As(err).Detail + "; " + errs.As(err).Hint, nil
	}
	if read && partialDate(format) {
		return "the pattern reads no whole date, so every result is NULL; DATE_PARSE takes 1 for a missing month or day", nil
	}
	return "", nil
}

func badPattern(hint, format string, args ...any) error {
	err := errs.New(errs.Meaning, "bad-pattern", format, args...)
	err.MySQL = mysqlWrongArgument
	return err.WithHint("%s", hint)
}
