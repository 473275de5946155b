package endpoint

import (
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// ParseType reads the type of a parameter. A DECIMAL without digits has precision 0, and takes any exact number.
func ParseType(name string) (_ schema.Type, ok bool) {
	switch strings.ToUpper(strings.TrimSpace(name)) {
	case "DECIMAL", "NUMERIC", "DEC", "NUMBER":
		return schema.Type{Kind: schema.Decimal}, true
	}
	t, err := schema.ParseType(name)
	return t, err == nil && t.Kind != schema.JSON
}

// parseValue is stricter than CAST, which follows MySQL in reading "12abc" as 12 and in rounding.
func parseValue(t schema.Type, text string, zone *time.Location) (_ schema.Value, ok bool) {
	switch {
	case t.IsUnsigned():
		n, err := strconv.ParseUint(text, 10, 8<<(t.Kind-schema.Uint8))
		return schema.IntValue(schema.TypeUint64, int64(n)), err == nil
	case t.IsInteger():
		n, err := strconv.ParseInt(text, 10, 8<<(t.Kind-schema.Int8))
		return schema.IntValue(schema.TypeInt64, n), err == nil
	case t.Kind == schema.Boolean:
		b, err := strconv.ParseBool(text)
		return schema.BoolValue(b), err == nil
	case t.Kind == schema.Decimal:
		return parseDecimal(t, text)
	case t.Kind == schema.Double:
		f, err := strconv.ParseFloat(text, 64)
		return schema.FloatValue(f + 0), err == nil && strings.Trim(text, "0123456789+-.eE") == "" // +0 normalizes -0
	case t.Kind == schema.Date:
		day, err := time.Parse(time.DateOnly, text)
		return schema.IntValue(t, schema.DayOf(day.UnixMicro())), err == nil && day.Year() > 0
	case t.Kind == schema.Timestamp:
		return parseTimestamp(text, zone)
	}
	return schema.TextValue(text), utf8.ValidString(text)
}

// parseDecimal gives equal numbers equal values, however many zeros they end with.
func parseDecimal(t schema.Type, text string) (_ schema.Value, ok bool) {
	if _, _, ok := decimal.Parse(text); !ok {
		return schema.Value{}, false
	}

	whole, fraction, _ := strings.Cut(text, ".")
	fraction = strings.TrimRight(fraction, "0")
	digits := len(strings.TrimLeft(whole, "+-0"))
	if t.Precision == 0 {
		t = schema.DecimalType(max(digits+len(fraction), 1), len(fraction))
	}
	if digits > int(t.Precision-t.Scale) || len(fraction) > int(t.Scale) {
		return schema.Value{}, false
	}

	// This fails only for ".0", which has no digit left, and then returns 0.
	scaled, _, _ := decimal.Parse(whole + fraction + strings.Repeat("0", int(t.Scale)-len(fraction)))
	return schema.WideValue(t, scaled), true
}

func parseTimestamp(text string, zone *time.Location) (_ schema.Value, ok bool) {
	for _, layout := range []string{time.DateTime + "Z07:00", time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		if at, err := time.ParseInLocation(layout, strings.Replace(text, "T", " ", 1), zone); err == nil {
			year := at.UTC().Year()
			exact := at.Nanosecond()%int(time.Microsecond) == 0
			return schema.IntValue(schema.TypeTimestamp, at.UnixMicro()), exact && year > 0 && year <= 9999
		}
	}
	return schema.Value{}, false
}

// expectation completes "the value is not ...".
func expectation(t schema.Type) string {
	switch {
	case t.IsInteger():
		return "a whole number that fits " + t.String()
	case t.Precision > 0:
		return "a number that fits " + t.String()
	case t.IsNumeric():
		return "a number like 5.4"
	case t.Kind == schema.Boolean:
		return "true or false"
	case t.Kind == schema.Date:
		return "a date like 2025-03-31"
	case t.Kind == schema.Timestamp:
		return "a time like 2025-03-31T09:30:00Z"
	}
	return "text in UTF-8"
}
