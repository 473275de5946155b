package schema

import (
	"math/rand/v2"
	"testing"
)

func TestIntervalTextRoundTrip(t *testing.T) {
	r := rand.New(rand.NewPCG(8, 2))
	for range 5000 {
		months, micros := r.Int64N(61)-30, (r.Int64N(61)-30)*microsPerDay+r.Int64N(2)*r.Int64N(microsPerDay)
		text := IntValue(TypeMonthInterval, months*MonthStep+micros).String()
		if s, ok := ParseSpan(text); !ok || s.Months != months || s.Days*microsPerDay+s.Micros != micros {
			t.Fatalf("%d months and %d microseconds are written %q and read as %v", months, micros, text, s)
		}
	}
}

func TestParseSpan(t *testing.T) {
	for text, want := range map[string]Span{
		"1h30min": {Micros: 5400e6}, "1.5 Days": {Days: 1, Micros: 43200e6}, "0.5 years ago": {Months: -6},
		"-0:00:01.5": {Micros: -1.5e6},
	} {
		if got, ok := ParseSpan(text); !ok || got != want {
			t.Errorf("%q is %v, want %v", text, got, want)
		}
	}
	for _, text := range []string{
		"", "3", "day", "1.5 months", "1:2:3:4", "1:-2", "1 day'", "99999999999999999 weeks",
	} {
		if got, ok := ParseSpan(text); ok {
			t.Errorf("%q is read as %v", text, got)
		}
	}
}
