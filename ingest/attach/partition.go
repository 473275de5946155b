package attach

import (
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

var (
	// A DOUBLE is written as 1.0E10 or 1e-05 if it is large or small. 1e5 is more likely a code.
	scientific = regexp.MustCompile(`^-?\d(\.\d+[eE][+-]?|[eE][+-])\d\d?$`)
	number     = regexp.MustCompile(`^-?(0|[1-9]\d*)(?:\.(\d+))?$`)
	dateTime   = regexp.MustCompile(`^\d{4}-\d\d-\d\d[ T]\d\d:\d\d`)
	withOffset = regexp.MustCompile(`:\d\d(\.\d+)? ?([zZ]|UTC|[+-]\d\d(:?\d\d)?)$`)
)

func withoutExponent(text string) string {
	if f, err := strconv.ParseFloat(text, 64); err == nil && scientific.MatchString(text) {
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return text
}

// lacksZone reports whether a partition value is a time without an offset.
func lacksZone(text string, t schema.Type) bool {
	return t.Kind == schema.Timestamp && text != "" && !withOffset.MatchString(text)
}

// parsePartition parses a partition value. One that is empty is NULL, unless it is text.
func parsePartition(text string, t schema.Type, zone *time.Location) (schema.Value, bool) {
	parse := convert.ParseInt64
	switch {
	case t.IsText():
		return schema.Value{Type: t, S: text}, utf8.ValidString(text)
	case text == "":
		return schema.NullValue(t), true
	case t.Kind == schema.Decimal:
		w, why := convert.ParseDecimal128([]byte(withoutExponent(text)), '.', int(t.Precision), int(t.Scale))
		return schema.WideValue(t, w), why == convert.OK
	case t.IsUnsigned():
		n, err := strconv.ParseUint(text, 10, 8<<(t.Kind-schema.Uint8))
		return schema.IntValue(t, int64(n)), err == nil
	case t.IsInteger():
		n, err := strconv.ParseInt(text, 10, 8<<(t.Kind-schema.Int8))
		return schema.IntValue(t, n), err == nil
	case t.Kind == schema.Boolean:
		parse = convert.ParseBool
	case t.Kind == schema.Date:
		parse = convert.ParseDate
	case t.Kind == schema.Timestamp:
		parse = convert.ParseTimestamp
	}

	n, why := parse([]byte(text))
	if lacksZone(text, t) {
		n = timefmt.NewZone(zone).Instant(n)
	}
	return schema.IntValue(t, n), why == convert.OK
}

// spells reports whether a text is what an engine writes for a value of a type. As in loads, a number with leading
// zeros is a code.
func spells(text string, t schema.Type) bool {
	_, ok := parsePartition(text, t, time.UTC)
	switch {
	case t.IsText():
		return true
	case !ok || text == "":
		return false
	case t.IsInteger():
		return number.MatchString(text) && text != "-0"
	case t.Kind == schema.Decimal:
		return number.MatchString(withoutExponent(text))
	case t.Kind == schema.Boolean:
		return strings.EqualFold(text, "true") || strings.EqualFold(text, "false")
	case t.Kind == schema.Timestamp:
		return dateTime.MatchString(text)
	}
	return true
}

// decimalFor returns a DECIMAL for the numbers among texts, or false if none has a fraction or an exponent. Its
// precision leaves room, so that it seldom changes with a refresh.
func decimalFor(texts []string) (schema.Type, bool) {
	whole, scale, some := 0, 0, false
	for _, text := range texts {
		if m := number.FindStringSubmatch(withoutExponent(text)); m != nil {
			whole, scale = max(whole, len(m[1])), max(scale, len(m[2]))
			some = some || strings.ContainsAny(text, ".eE")
		}
	}

	return convert.DecimalFor(whole, scale), some && whole+scale <= decimal.MaxDigits
}

// mergesSpellings reports whether two different texts are the same number, as the codes 250.0 and 250.00 are.
func mergesSpellings(texts []string, t schema.Type) bool {
	spelling := map[string]string{}
	for _, text := range texts {
		v, _ := parsePartition(text, t, time.UTC)
		if other, ok := spelling[v.String()]; ok && other != text {
			return true
		}
		spelling[v.String()] = text
	}
	return false
}
