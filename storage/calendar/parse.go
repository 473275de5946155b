package calendar

import (
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Parse reads a period in any unambiguous spelling. It splits the text into numbers and words, so separators and case
// do not matter:
//
//	2025-01     202501, 2025_1, 01/2025, 2025M01, Jan2025, Januar 2025
//	2025-Q1     2025q1, Q1/2025, 1. Quartal 2025
//	2025-W05    2025W5, KW 5 2025
//	2025-01-31  20250131, 31.01.2025, 01/31/2025, 31 Jan 2025
//
// It reports false for anything else, including 01/02/2025 and Jan 25. Such a text is still a valid slot name.
func Parse(text string) (Period, bool) {
	shape, n := tokenize(text)
	p, ok := fromTokens(shape, n, strings.Count(text, ".") == 2)
	// Outside these years, digits are more likely a batch number than a date.
	if year := p.first.Year(); ok && (year < 1900 || year > 2199) {
		ok = p.String() == text
	}
	return p, ok
}

// Canonical returns the canonical name of a period, or the text itself if it is not one.
func Canonical(text string) string {
	if p, ok := Parse(text); ok {
		return p.String()
	}
	return text
}

// Same reports whether two texts name the same period, or are equal.
func Same(a, b string) bool { return a == b || Canonical(a) == Canonical(b) }

// Resembles reports whether a text consists only of numbers and calendar words, whether or not Parse accepts it.
func Resembles(text string) bool {
	shape, _ := tokenize(text)
	return shape != "" && !strings.Contains(shape, "?")
}

var tokenPattern = regexp.MustCompile(`[0-9]+|[^-0-9\s_./,'\x{a0}\x{2013}年月日]+`)

// tokenize returns one letter per token and the tokens' values. The letters are n (one or two digits), Y (four), 6 and
// 8 (that many digits), M (a month name), the unit markers m, q and w (which have no value), and ? for anything else.
func tokenize(text string) (shape string, values []int) {
	for _, token := range tokenPattern.FindAllString(strings.ToLower(text), -1) {
		if n, err := strconv.Atoi(token); err == nil && len(token) <= 8 {
			shape += string("?nn?Y?6?8"[len(token)])
			values = append(values, n)
		} else if month := monthNumber(token); month > 0 {
			shape += "M"
			values = append(values, month)
		} else {
			shape += unitMarker(token)
		}
	}
	return shape, values
}

func unitMarker(word string) string {
	switch word {
	case "de", "of":
		return ""
	case "m":
		return "m"
	case "q", "quarter", "quartal":
		return "q"
	case "w", "kw", "cw", "week":
		return "w"
	}
	return "?"
}

// fromTokens interprets the output of tokenize. Dotted dates always put the day first.
func fromTokens(shape string, n []int, dotted bool) (Period, bool) {
	switch shape {
	case "Y":
		return at(Year, n[0], 1, 1)
	case "Yn", "YM", "Ymn":
		return at(Month, n[0], n[1], 1)
	case "nY", "MY", "mnY":
		return at(Month, n[1], n[0], 1)
	case "6":
		if n[0] < 130000 { // MMYYYY
			return at(Month, n[0]%10000, n[0]/10000, 1)
		}
		return at(Month, n[0]/100, n[0]%100, 1)
	case "Yqn":
		return at(Quarter, n[0], 3*n[1]-2, 1)
	case "qnY", "nqY":
		return at(Quarter, n[1], 3*n[0]-2, 1)
	case "Ywn":
		return isoWeek(n[0], n[1])
	case "wnY":
		return isoWeek(n[1], n[0])
	case "8":
		return at(Day, n[0]/10000, n[0]/100%100, n[0]%100)
	case "Ynn", "YMn":
		return at(Day, n[0], n[1], n[2])
	case "nMY":
		return at(Day, n[2], n[1], n[0])
	case "MnY":
		return at(Day, n[2], n[0], n[1])
	case "nnY":
		if dotted || n[0] > 12 || n[0] == n[1] {
			return at(Day, n[2], n[1], n[0])
		}
		if n[1] > 12 {
			return at(Day, n[2], n[0], n[1])
		}
	}
	return Period{}, false
}

// at returns the period that starts on a date, if that date exists.
func at(unit Unit, year, month, day int) (Period, bool) {
	first := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	return Period{unit, first}, int(first.Month()) == month && first.Day() == day
}

func isoWeek(year, week int) (Period, bool) {
	first := weekStart(year, week)
	y, w := first.ISOWeek()
	return Period{Week, first}, y == year && w == week
}

// monthNames covers English, German, French, Spanish, Italian, Portuguese, Dutch, the Nordic languages and Polish.
var monthNames = [12]string{
	"january januar jänner jaenner janvier enero gennaio janeiro januari styczeń",
	"february februar feber février fevrier febrero febbraio fevereiro februari luty",
	"march märz maerz mrz mars marzo março marco maart mrt marts marzec",
	"april avril abril aprile kwiecień",
	"may mai mayo maggio maio mei maj",
	"june juni juin junio giugno junho czerwiec",
	"july juli juillet julio luglio julho lipiec",
	"august août aout agosto augustus augusti sierpień",
	"september septembre septiembre settembre setembro wrzesień",
	"october oktober octobre octubre ottobre outubro październik",
	"november novembre noviembre novembro",
	"december dezember décembre decembre diciembre dicembre dezembro desember grudzień", //nolint:misspell // French
}

// monthNumber returns the one month whose name starts with word, which needs at least three letters, or 0.
func monthNumber(word string) (month int) {
	if utf8.RuneCountInString(word) < 3 {
		return 0
	}
	for i, names := range monthNames {
		if strings.Contains(" "+names, " "+word) {
			if month != 0 {
				return 0
			}
			month = i + 1
		}
	}
	return month
}
