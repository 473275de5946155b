package spreadsheet

// A workbook stores dates and many codes as numbers; only the cell's format tells them apart:
//
//	stored    format       read as
//	45688.5   dd.mm.yyyy   2025-01-31 12:00:00
//	1.5       [h]:mm       36:00:00
//	1067      00000        01067
//	5.449     0.0 "mg"     5.449 (a format never rounds a value)

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// numberFormat is what a format code says about the meaning of a number.
type numberFormat struct {
	date, clock, elapsed bool
	percent, text        bool
	zone                 string // Z or an offset, if the code of a time names one
	mask                 string // of a zero-padded code: literal text, with digitSlot for each digit
	places               int    // decimal places in mask
	result               resultFormat
}

const (
	digitSlot  = "\x00"
	textFormat = 49 // the built-in format Text
)

// builtinFormat interprets the formats of ECMA-376 18.8.30, including the East Asian and Thai ones.
func builtinFormat(id string) numberFormat {
	n, _ := strconv.Atoi(id)
	in := func(from, to int) bool { return n >= from && n <= to }
	return numberFormat{
		date:    in(14, 17) || n == 22 || in(27, 31) || n == 36 || in(50, 58) || in(71, 74) || n == 77 || n == 81,
		clock:   in(18, 22) || in(32, 35) || in(45, 47) || in(75, 80),
		elapsed: n == 46 || n == 79,
		percent: in(9, 10) || in(67, 68),
		text:    n == textFormat,
	}
}

var (
	formatToken  = regexp.MustCompile(`(?is)"[^"]*"|\[[^\]]*\]|[\\_*].|general|standard|boolean|am/pm|a/p|.`)
	namedZone    = regexp.MustCompile(`(?:UTC|GMT|[s\x00] ?Z)([-+]\d\d:\d\d)?\)? *$`)
	paddedDigits = regexp.MustCompile(`^0[-0 /()]*0(?:\.(0+))?$`)
)

// parseFormat interprets the first section of a format code.
func parseFormat(code string) numberFormat {
	const maxTokens = 255 // Excel's limit on the length of a code
	f := numberFormat{result: parseResultFormat(code)}
	var symbols, mask string
	for _, token := range formatToken.FindAllString(code, maxTokens) {
		if token == ";" {
			break
		}
		switch {
		case len(token) == 1 || token[0] >= 0x80:
			symbols += strings.ToLower(token)
			mask += strings.ReplaceAll(token, "0", digitSlot)
		case token[0] == '"' || token[0] == '\\':
			mask += strings.TrimSuffix(token[1:], `"`)
		case token[0] == '[':
			f.elapsed = f.elapsed || strings.Trim(token, "[]hmsHMS") == ""
		}
	}

	if digits := paddedDigits.FindStringSubmatch(strings.Trim(symbols, " (")); digits != nil {
		return numberFormat{mask: strings.TrimSpace(mask), places: len(digits[1])}
	}
	if digit := strings.IndexAny(symbols, "0#?"); digit < 0 || strings.HasSuffix(symbols[:digit], "s.") || f.elapsed {
		f.clock = f.elapsed || strings.ContainsAny(symbols, "hs")
		f.date = strings.ContainsAny(symbols, "yd") || !f.clock && strings.Contains(symbols, "m")
	}
	f.percent = strings.Contains(symbols, "%")
	f.text = strings.TrimSpace(symbols) == "@"
	if zone := namedZone.FindStringSubmatch(mask); zone != nil && f.clock {
		f.zone = cmp.Or(zone[1], "Z")
	}
	return f
}

// pad fills the mask with a number. It reports false if that would drop a sign or a decimal place.
func (f numberFormat) pad(number string) (string, bool) {
	whole, fraction, _ := strings.Cut(number, ".")
	if f.mask == "" || len(fraction) > f.places || !allDigits(whole+fraction) {
		return "", false
	}

	literals := strings.Split(f.mask, digitSlot)
	slots := len(literals) - 1
	digits := whole + fraction + strings.Repeat("0", f.places-len(fraction))
	digits = strings.Repeat("0", max(0, slots-len(digits))) + digits

	extra := len(digits) - slots
	out := []byte(literals[0] + digits[:extra])
	for i, literal := range literals[1:] {
		out = append(append(out, digits[extra+i]), literal...)
	}
	return string(out), true
}

func allDigits(s string) bool { return s != "" && strings.TrimLeftFunc(s, isDigit) == "" }

// Serial dates count days from 1899-12-30, or from 1904-01-01. Excel believes in 1900-02-29, so its earlier days are
// off by one.
const (
	millisPerDay    = 86_400_000
	unixEpochSerial = 25569
	serial1904      = 1462
	falseLeapDay    = 60
	minSerial       = -693593 // 0001-01-01
	maxSerial       = 2958466 // 10000-01-01
)

// formatSerial renders a date, time or duration to the millisecond, which is Excel's resolution.
func (f numberFormat) formatSerial(serial float64, date1904 bool) string {
	millis := int64(math.Round(serial * millisPerDay))
	if f.elapsed || !f.date && serial <= falseLeapDay {
		return formatDuration(millis)
	}

	switch {
	case date1904:
		millis += serial1904 * millisPerDay
	case millis < 0:
	case millis < millisPerDay:
		return formatDuration(millis)
	case millis/millisPerDay == falseLeapDay:
		return "1900-02-29"
	case millis/millisPerDay < falseLeapDay:
		millis += millisPerDay
	}

	t := time.UnixMilli(millis - unixEpochSerial*millisPerDay).UTC()
	if !f.clock && millis%millisPerDay == 0 {
		return t.Format(time.DateOnly)
	}
	text := t.AppendFormat(make([]byte, 0, 48), time.RFC3339Nano) // several times faster than any other layout
	text = text[:len(text)-len("Z")]
	text[bytes.IndexByte(text, 'T')] = ' '
	if f.zone != "" {
		text = append(append(text, zoneMark...), f.zone...)
	}
	return string(text)
}

func formatDuration(millis int64) string {
	if millis < 0 {
		return "-" + formatDuration(-millis)
	}
	return fmt.Sprintf("%02d:%s", millis/3_600_000, time.UnixMilli(millis).UTC().Format("04:05.999"))
}

// exactDigits is the number of significant digits that a spreadsheet keeps.
const exactDigits = 15

// formatNumber returns the shortest decimal for a stored number, without binary noise beyond the 15th digit:
// 0.30000000000000004 is 0.3, as in Excel. An integer keeps all its stored digits.
func formatNumber(stored string, v float64) string {
	if digits := strings.TrimPrefix(stored, "-"); allDigits(digits) && digits[0] != '0' {
		return stored
	}
	if len(stored) > exactDigits && v != math.Trunc(v) {
		if rounded := strconv.FormatFloat(v, 'e', exactDigits-1, 64); strings.Contains(rounded, "000e") {
			v, _ = strconv.ParseFloat(rounded, 64)
		}
	}
	return shortest(v)
}

func shortest(v float64) string {
	if size := math.Abs(v); size != 0 && (size < 1e-12 || size >= 1e21) {
		return strconv.FormatFloat(v, 'e', -1, 64)
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}
