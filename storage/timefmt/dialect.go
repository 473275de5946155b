package timefmt

import (
	"regexp"
	"strings"
)

// Dialect is one SQL engine's syntax for date patterns.
type Dialect struct {
	// next translates the field or the text at the start of s and returns its length. An unknown field is not ok.
	next func(s string) (format string, n int, ok bool)
	hint string
}

// The dialects: MySQL, C's strftime, ClickHouse, TO_CHAR of Postgres and Oracle, and Java.
var (
	MySQL = &Dialect{
		percentFields(DateSpecs+timeSpecs+"#.@", nil),
		"write MySQL's specifiers, as in '%Y-%m-%d %H:%i:%s'; STRFTIME and STRPTIME take those of C",
	}
	Strftime = &Dialect{
		percentFields("YmdebawjHSfpTUrgzQC", map[string]string{
			"M": "%i", "B": "%M", "A": "%W", "I": "%h", "W": "%K", "V": "%v", "G": "%x", "h": "%b",
			"u": "%N", "s": "%E",
			"y": "%q", "F": "%Y-%m-%d", "x": "%Y-%m-%d", "X": "%T", "c": "%Y-%m-%d %T", "D": "%m/%d/%q", "R": "%H:%i",
			"n": "\n", "t": "\t", "k": "%_%H", "l": "%_%h", "P": "%~%p", "-d": "%e", "-m": "%c", "-H": "%k", "-I": "%l",
			"-j": "%-%j", "-M": "%-%i", "-S": "%-%s", "-y": "%-%q", "Ez": "%o", "E4Y": "%Y", "E3S": "%s.%g",
			"E6S": "%s.%f",
		}),
		"write the specifiers of C, as in '%Y-%m-%d %H:%M:%S'; DATE_FORMAT takes MySQL's",
	}
	ClickHouse = &Dialect{
		percentFields("abCdefhHiIjmMpQsSTwWyY", map[string]string{
			"c": "%m", "D": "%m/%d/%y", "F": "%Y-%m-%d", "G": "%x", "k": "%H", "l": "%h", "n": "\n", "t": "\t",
			"r": "%h:%i %p", "R": "%H:%i", "u": "%N", "V": "%v", "z": "%O",
		}),
		"write the specifiers of ClickHouse, as in '%Y-%m-%d %H:%i:%S'",
	}
	Postgres = &Dialect{
		nextTemplate,
		"write a pattern such as 'YYYY-MM-DD HH24:MI:SS', text in double quotes; " +
			"other fields are YY, Q, Mon, Month, DDD, D, ID, Dy, Day, HH12, MS, US, AM, IYYY, IW and OF",
	}
	Java = &Dialect{
		nextJava,
		"write a pattern such as 'yyyy-MM-dd HH:mm:ss', text in single quotes; " +
			"other fields are yy, MMM, MMMM, DDD, EEE, EEEE, hh, SSS, a, xxxx, ww and Z",
	}
)

// confusedFields finds a month within a time of day, and a minute or a day of the year within a date: the marks of a
// pattern that was written for another dialect.
var confusedFields = regexp.MustCompile(`%[HhIkl]:?%[mMc]|%[mM]:%[sS]|%[Yyqde][-./]?%i|%i[-./]%[de][-./]|` +
	`%Y[-./]?%m[-./]?%-%j|%-%j[-./]%[mb]|%m/%-%j`)

// Translate converts a pattern to MySQL's specifiers and ExtraSpecs. It rejects a pattern with an unknown field, with
// no field, or with a month where minutes belong.
func (d *Dialect) Translate(pattern string) (string, error) {
	var b strings.Builder
	for rest := pattern; rest != ""; {
		format, n, ok := d.next(rest)
		if !ok {
			return "", BadPattern(d.hint, "%.60q in the pattern %.60q is unknown", rest[:n], pattern)
		}
		b.WriteString(format)
		rest = rest[n:]
	}

	switch format := b.String(); {
	case !HasSpec(format, DateSpecs+timeSpecs+ExtraSpecs):
		return "", BadPattern(d.hint, "the pattern %.60q has no field of a date", pattern)
	case confusedFields.MatchString(format):
		return "", BadPattern(d.hint, "the pattern %.60q confuses the letters of month, minute or day", pattern)
	}
	return b.String(), nil
}

// percentFields translates % specifiers. Those in same match MySQL's; the rest are looked up in renamed.
func percentFields(same string, renamed map[string]string) func(string) (string, int, bool) {
	return func(s string) (string, int, bool) {
		if s[0] != '%' || len(s) == 1 {
			return s[:1], 1, true
		}
		for n := 2; n <= min(4, len(s)); n++ {
			if format, ok := renamed[s[1:n]]; ok {
				return format, n, true
			}
		}
		return s[:2], 2, s[1] == '%' || strings.IndexByte(same, s[1]) >= 0
	}
}

// patternText passes quoted text, or one character that is not a letter.
func patternText(s, quote string) (string, int, bool) {
	text, n := s[:1], 1
	if text == quote {
		text, _, _ = strings.Cut(s[1:], quote)
		n = min(len(text)+2, len(s))
	}
	return strings.ReplaceAll(text, "%", "%%"), n, !isPatternLetter(s)
}

// isPatternLetter also matches %d, which would otherwise print a percent sign and an unintended field.
func isPatternLetter(s string) bool {
	s = strings.TrimPrefix(s, "%")
	return s != "" && s[0]|0x20 >= 'a' && s[0]|0x20 <= 'z'
}

// templateFields are the fields of TO_CHAR in Postgres and Oracle; an empty one is not supported.
var templateFields = map[string]string{
	"YYYY": "%Y", "IYYY": "%x", "YY": "%y", "Q": "%Q", "MONTH": "%M", "MON": "%b", "MM": "%m", "IW": "%v",
	"DDD": "%j", "DD": "%d", "D": "%J", "ID": "%N", "DAY": "%W", "DY": "%a", "HH24": "%H", "HH12": "%h", "HH": "%h",
	"MI": "%i", "SS": "%s", "MS": "%g", "FF3": "%g", "US": "%f", "FF6": "%f", "AM": "%p", "PM": "%p", "OF": "%z",
	"QQ": "", "SSSS": "", "MMMM": "", "DDDD": "", "IDDD": "",
}

func nextTemplate(s string) (string, int, bool) {
	at, prefix := 0, ""
	if len(s) > 2 && strings.EqualFold(s[:2], "FM") {
		at, prefix = 2, "%-"
	}

	for end := min(at+5, len(s)); end > at; end-- {
		word := s[at:end]
		format, ok := templateFields[strings.ToUpper(word)]
		if !ok {
			continue
		}
		switch { // names are written in the case of the field
		case HasSpec(format, "MbWap") && word == strings.ToLower(word):
			prefix = "%~"
		case HasSpec(format, "MbWa") && word == strings.ToUpper(word):
			prefix = "%^"
		}
		return prefix + format, end, format != ""
	}
	return patternText(s, `"`)
}

// javaFields are those of Joda-Time, which Athena and Trino use.
var javaFields = map[string]string{
	"yyyy": "%Y", "YYYY": "%Y", "uuuu": "%Y", "y": "%Y", "Y": "%Y", "yy": "%y", "YY": "%y", "xxxx": "%x",
	"M": "%c", "MM": "%m", "MMM": "%b", "MMMM": "%M", "w": "%-%v", "ww": "%v", "d": "%e", "dd": "%d",
	"D": "%-%j", "DDD": "%j", "e": "%N", "E": "%a", "EE": "%a", "EEE": "%a", "EEEE": "%W",
	"H": "%k", "HH": "%H", "h": "%l", "hh": "%h", "m": "%-%i", "mm": "%i", "s": "%-%s", "ss": "%s",
	"SSS": "%g", "SSSSSS": "%f", "a": "%p", "aa": "%p", "tt": "%p", "Z": "%O", "ZZ": "%o",
}

func nextJava(s string) (string, int, bool) {
	switch {
	case strings.HasPrefix(s, "''"):
		return "'", 2, true
	case !isPatternLetter(s):
		return patternText(s, "'")
	}
	n := len(s) - len(strings.TrimLeft(s, s[:1]))
	format, ok := javaFields[s[:n]]
	return format, n, ok
}
