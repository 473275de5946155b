package timefmt

import (
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Classes of specifiers. Patterns of other dialects are translated to MySQL's specifiers plus these extensions:
//
//	%K  week from the first Monday    %N  weekday, Monday is 1    %J  weekday, Sunday is 1
//	%Q  quarter                       %C  century                 %E  seconds since 1970
//	%g  milliseconds                  %q  two-digit year, 69 is 1969
//	%z  offset as +hh[:mm]            %O  as +hhmm                %o  as +hh:mm
//	%- %_ %^ %~  the next specifier unpadded, space-padded, in upper case, in lower case
const (
	modifierSpecs = "-_^~"
	ExtraSpecs    = "KNJQCEgqzOo" + modifierSpecs
	DateSpecs     = "MVUXYWabcjmvuxywdeD"
	timeSpecs     = "fHhIiklprSsT"
)

// HasSpec reports whether a format has one of the specifiers.
func HasSpec(format, specs string) bool {
	for i := 0; i+1 < len(format); i++ {
		if format[i] == '%' {
			if i++; strings.IndexByte(specs, format[i]) >= 0 {
				return true
			}
		}
	}
	return false
}

// HasTime reports whether a format shows hours or less.
func HasTime(format string) bool { return HasSpec(format, timeSpecs) }

// HasMinutes reports whether a format shows minutes or less.
func HasMinutes(format string) bool { return HasSpec(format, "iSsfrT") }

// PartialDate reports whether a format has fields of a date, but too few for STR_TO_DATE.
func PartialDate(format string) bool {
	has := func(specs string) bool { return HasSpec(format, specs) }
	whole := has("Yy") && (has("mcMb") && has("deD") || has("j") || has("Uu") && has("Waw")) ||
		has("Xx") && has("Vv") && has("Waw")
	return has(DateSpecs) && !whole
}

// BadPattern returns the error for an unusable pattern in SQL.
func BadPattern(hint, format string, args ...any) error {
	err := errs.New(errs.Meaning, "bad-pattern", format, args...)
	err.MySQL = 1210 // ER_WRONG_ARGUMENTS
	return err.WithHint("%s", hint)
}
