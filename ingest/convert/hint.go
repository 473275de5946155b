package convert

import (
	"bytes"
	"regexp"
	"strings"
)

// Hint describes what a text cell resembles. It is used in messages and never changes a type.
type Hint uint8

// The hints.
const (
	NoHint         Hint = iota
	LooksDate           // 01/02/2025: day or month first?
	LooksComma          // 1,5
	LooksMark           // >100, <0.5
	LooksSpelled        // NULL, NA, N/A
	LooksNoDay          // 2025-02-30, 24:00, year 0
	LooksFine           // nanoseconds
	LooksGrouped        // 1,234.5
	LooksUnit           // 5 %, $5
	LooksEither         // 1,234: a decimal comma or a thousands mark
	LooksMixed          // 1,5 and 1.5, or 13/01/2025 and 01/13/2025
	LooksShortYear      // 01/02/25
	LooksZoned          // 2025-01-02 03:04 CET
	LooksFlagged        // 5.9 H; only in a Decision
)

var hintText = [...]string{
	NoHint: "",
	LooksDate: "looks like dates, but the order of day and month is ambiguous: declare date_format, for example " +
		"%d/%m/%Y or %m/%d/%Y",
	LooksComma:   "looks like numbers with a decimal comma: declare decimal=,",
	LooksMark:    "holds numbers with a comparison sign",
	LooksNoDay:   "holds dates or times, and one that does not exist or is outside the years 1 to 9999",
	LooksFine:    "holds times, and one finer than microseconds, which TIMESTAMP keeps: declare subseconds=cut",
	LooksGrouped: "looks like numbers with thousands marks: declare thousands= to remove them",
	LooksUnit:    "holds numbers with a unit or a currency sign, which is not removed",
	LooksEither: "looks like numbers, but the comma may be the decimal point or a thousands mark: declare decimal=, " +
		"or thousands=,",
	LooksMixed: "looks like numbers or dates written in more than one way",
	LooksShortYear: "looks like dates with two-digit years, whose order and century are unknown: declare date_format " +
		"with %y, for example %d/%m/%y",
	LooksZoned:   "looks like times with a zone or suffix that is not understood: declare timestamp_format and tz",
	LooksSpelled: "holds a word that often stands for NULL: declare null= if it does",
	LooksFlagged: "holds numbers with a unit or a flag, as in 5.9 H: declare flags=cut if it is a flag",
}

// String returns a phrase that follows a column's name.
func (h Hint) String() string { return hintText[h] }

func hintOf(b []byte) Hint {
	switch string(b) {
	case "NULL", "null", "NA", "N/A", "n/a", "na", "None", "none", "-", "\\N", ".", "NaN", "nan":
		return LooksSpelled
	}

	if len(b) == 0 || len(b) > 40 {
		return NoHint
	}
	if len(b) >= 10 && b[4] == '-' {
		switch _, why := ParseTimestamp(b); why {
		case NoSuchDate, YearRange:
			return LooksNoDay
		case TooFine:
			return LooksFine
		case NotTimestamp:
			if _, why := ParseTimestamp(b[:min(len(b), 16)]); why == OK {
				return LooksZoned
			}
		}
	}
	if len(b) >= len("1MAR25") && isLetter(b[3]) && namedMonthShortYear.Match(b) {
		return LooksShortYear
	}
	if isLetter(b[len(b)-1]) && bytes.IndexByte(b, ':') > 0 && zonedTime.Match(b) {
		return LooksZoned
	}
	return hintOfShape(b)
}

// zonedTime matches 1/17/2025 14:00 EST. Such abbreviations name different zones in different countries.
var zonedTime = regexp.MustCompile(`^\d+[-./ ]\w+[-./ ]\d+,? \d\d?:\d\d[\d:.]*( ?[AP]M)? ([A-Z]{3,5}|[A-Z]T|\w+/\w+)$`)

// namedMonthShortYear matches the default dates of Oracle, Excel and SAS: 13-MAR-25, 13MAR25.
var namedMonthShortYear = regexp.MustCompile(
	`(?i)^\d\d?[- ]?(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[- ]?\d\d($|[ :])`)

// hintOfShape classifies a cell by its shape, in which each run of digits is one 9.
func hintOfShape(b []byte) Hint {
	var shape [40]byte
	n := 0
	for _, c := range b {
		if c-'0' <= 9 {
			c = '9'
		}
		if n == 0 || c != '9' || shape[n-1] != '9' {
			shape[n] = c
			n++
		}
	}

	switch s := string(shape[:n]); s {
	case "9/9/9", "9.9.9", "9-9-9", "9/9/9 9:9", "9/9/9 9:9:9", "9.9.9 9:9", "9.9.9 9:9:9", "9-9-9 9:9", "9-9-9 9:9:9":
		if !hasYear(b) {
			return LooksShortYear
		}
		return LooksDate
	case "9,9", "-9,9":
		return LooksComma
	case "9,9.9", "-9,9.9", "9,9,9", "9,9,9.9", "9.9,9", "9.9.9,9", "9 9", "9 9,9", "9 9.9", "9'9", "9'9.9",
		">9,9,9", ">9.9.9":
		return LooksGrouped
	case ">9", "<9", ">9.9", "<9.9", ">=9", "<=9", "> 9", "< 9", "<9,9", ">9,9", ">= 9", "<= 9", "~9", "±9":
		return LooksMark
	}

	if hasUnit(shape[:n]) {
		return LooksUnit
	}
	return NoHint
}

// hasUnit reports whether a shape is a number with a currency prefix or a suffix of at most eight bytes.
func hasUnit(shape []byte) bool {
	s := string(shape)
	for _, sign := range [...]string{"$", "€", "£", "¥", "USD", "EUR", "GBP", "CHF", "US$"} {
		if rest, ok := strings.CutPrefix(s, sign); ok && numberShape(strings.TrimPrefix(rest, " ")) {
			return true
		}
	}
	end := strings.LastIndexByte(s, '9') + 1
	if end == 0 || end == len(s) || !numberShape(s[:end]) {
		return false
	}
	rest := strings.TrimPrefix(s[end:], " ")
	return len(rest) > 0 && len(rest) <= 8 && !strings.ContainsAny(rest, "-.:, ")
}

// numberShape reports whether a shape is [-]9 with points, commas or marks within.
func numberShape(s string) bool {
	s = strings.TrimPrefix(s, "-")
	return strings.HasPrefix(s, "9") && strings.HasSuffix(s, "9") && strings.Trim(s, "9.,' ") == ""
}
