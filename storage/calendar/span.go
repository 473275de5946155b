package calendar

import (
	"cmp"
	"time"
)

// Span is the days from the start of one period to the end of another, whose units may differ.
type Span struct {
	first, end time.Time // end is the first day after it
}

// ParseSpan reads the first and the last period. An empty text leaves that side open. It reports false for a text that
// is no period, and for a span without days.
func ParseSpan(from, to string) (Span, bool) {
	first, isFirst := Parse(cmp.Or(from, "1000"))
	last, isLast := Parse(cmp.Or(to, "9999"))
	s := Span{first.First(), last.End()}
	return s, isFirst && isLast && s.first.Before(s.end)
}

// Covers reports whether s has every day of other.
func (s Span) Covers(other Span) bool { return !other.first.Before(s.first) && !other.end.After(s.end) }

// Range is the periods of one unit from First to Last. Their canonical names are in the same order.
type Range struct{ First, Last Period }

// Ranges returns the periods that lie wholly within the span, for each unit that has some.
func (s Span) Ranges() (ranges []Range) {
	for _, unit := range []Unit{Month, Quarter, Year, Week, Day} {
		// From 2025-02 on, the day before is in 2025-Q1, so the first whole quarter is 2025-Q2. The end works likewise.
		first := Containing(s.first.AddDate(0, 0, -1), unit).Add(1)
		last := Containing(s.end, unit).Add(-1)
		if !first.first.After(last.first) {
			ranges = append(ranges, Range{first, last})
		}
	}
	return ranges
}

// Pattern returns a regular expression that tells the unit's canonical names from those of the other units.
func (u Unit) Pattern() string {
	afterYear := map[Unit]string{Quarter: "-Q[1-4]", Month: "-[0-9]{2}", Week: "-W[0-9]{2}", Day: "(-[0-9]{2}){2}"}
	return "^[0-9]{4}" + afterYear[u] + "$"
}
