package schema

import (
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
)

// Span is a calendar duration. Months and days are separate because their length varies.
type Span struct{ Months, Days, Micros int64 }

// MonthStep is one month in the payload of a MonthInterval, which is months * MonthStep + microseconds. The
// microseconds stay below half a step, so payloads add, negate and sort as integers.
const MonthStep = 64 * microsPerDay

// SplitInterval returns the months and the remaining microseconds of an interval's payload.
func SplitInterval(k Kind, v int64) (months, micros int64) {
	switch {
	case k != MonthInterval:
	case v < 0:
		months = (v - MonthStep/2) / MonthStep
	default:
		months = (v + MonthStep/2) / MonthStep
	}
	return months, v - months*MonthStep
}

// appendInterval appends an interval as ParseSpan reads it: 1 year 2 months 3 days 04:05:06.
func appendInterval(dst []byte, k Kind, v int64) []byte {
	months, micros := SplitInterval(k, v)
	for i, n := range [...]int64{months / 12, months % 12, micros / microsPerDay} {
		if n == 0 {
			continue
		}
		dst = append(strconv.AppendInt(dst, n, 10), [...]string{" year", " month", " day"}[i]...)
		if n != 1 && n != -1 {
			dst = append(dst, 's')
		}
		dst = append(dst, ' ')
	}

	if v != 0 && micros%microsPerDay == 0 {
		return dst[:len(dst)-1]
	}
	return AppendTime(dst, micros%microsPerDay)
}

// ParseSpan reads texts such as "15min", "1.5 hours", "1 year 2 months 3 days 04:05:06" and "3 weeks ago".
// Fractions of a month are refused.
func ParseSpan(text string) (Span, bool) {
	rest, ago := strings.CutSuffix(strings.ToLower(strings.TrimSpace(text)), " ago")
	next := func(chars string) string {
		n := len(rest) - len(strings.TrimLeft(rest, chars))
		word := rest[:n]
		rest = strings.TrimSpace(rest[n:])
		return word
	}

	var s Span
	for more := true; more; more = rest != "" {
		var ok bool
		number := next("+-") + next(".:0123456789") // Postgres allows a space after the sign
		if strings.Contains(number, ":") {
			ok = s.addClock(number)
		} else {
			ok = s.add(number, spanUnit(next("abcdefghijklmnopqrstuvwxyz")))
		}
		if !ok {
			return Span{}, false
		}
	}
	if ago {
		s = Span{-s.Months, -s.Days, -s.Micros}
	}
	return s, true
}

// spanUnit is zero for an unknown word.
func spanUnit(word string) Span {
	if len(word) > 2 {
		word = strings.TrimSuffix(word, "s")
	}
	return spanUnits[word]
}

var spanUnits = map[string]Span{
	"year": {Months: 12}, "yr": {Months: 12}, "y": {Months: 12}, "quarter": {Months: 3},
	"month": {Months: 1}, "mon": {Months: 1}, "week": {Days: 7}, "w": {Days: 7}, "day": {Days: 1}, "d": {Days: 1},
	"hour": {Micros: 3600e6}, "hr": {Micros: 3600e6}, "h": {Micros: 3600e6},
	"minute": {Micros: 60e6}, "min": {Micros: 60e6}, "m": {Micros: 60e6},
	"second": {Micros: 1e6}, "sec": {Micros: 1e6}, "s": {Micros: 1e6},
	"millisecond": {Micros: 1000}, "ms": {Micros: 1000}, "microsecond": {Micros: 1}, "us": {Micros: 1},
}

func (s *Span) add(number string, unit Span) bool {
	n, scale, ok := decimal.Parse(number)
	return ok && unit != Span{} && s.Add(n, scale, unit)
}

// Add adds n / 10^scale times a unit that has only one of its fields set. It reports false for a fraction of a month
// and for a sum beyond 100,000 years.
func (s *Span) Add(n decimal.Int128, scale int, unit Span) bool {
	exact, ok := n.Mul(decimal.FromInt64(unit.Months + unit.Days*microsPerDay + unit.Micros))
	rounded, _ := exact.Rescale(scale, 0)
	v, fits := rounded.Int64()
	const maxDays = 36_500_000
	within := func(v, limit int64) bool { return v >= -limit && v <= limit }
	if !ok || !fits || !within(v, maxDays*microsPerDay) {
		return false
	}

	switch {
	case unit.Months != 0:
		if back, _ := rounded.Rescale(0, scale); back != exact {
			return false
		}
		s.Months += v
	case unit.Days != 0:
		s.Days += v / microsPerDay
		s.Micros += v % microsPerDay
	default:
		s.Micros += v
	}
	return within(s.Months, 1_200_000) && within(s.Days, maxDays) && within(s.Micros, maxDays*microsPerDay)
}

// addClock adds [-]hh:mm[:ss[.ffffff]].
func (s *Span) addClock(clock string) bool {
	digits := strings.TrimLeft(clock, "+-")
	sign := clock[:len(clock)-len(digits)]
	for i, part := range strings.Split(digits, ":") {
		if i > 2 || strings.ContainsAny(part, "+-") || !s.add(sign+part, spanUnit("hms"[i:i+1])) {
			return false
		}
	}
	return true
}
