package calendar_test

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/calendar"
)

// A name is within one of the ranges exactly if its period's days are within the span.
func TestRangesOfASpan(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	units := []calendar.Unit{calendar.Year, calendar.Quarter, calendar.Month, calendar.Week, calendar.Day}
	draw := func() calendar.Period {
		return calendar.Containing(time.Date(2024, 12, r.IntN(800), 0, 0, 0, 0, time.UTC), units[r.IntN(len(units))])
	}
	for range 5000 {
		from, to, p := draw(), draw(), draw()
		span, ok := calendar.ParseSpan(from.String(), to.String())
		got := ok && slices.ContainsFunc(span.Ranges(), func(r calendar.Range) bool {
			isBetween := r.First.String() <= p.String() && p.String() <= r.Last.String()
			return isBetween && regexp.MustCompile(r.First.Unit().Pattern()).MatchString(p.String())
		})
		if want := !p.First().Before(from.First()) && !p.End().After(to.End()); got != want {
			t.Fatalf("%s within %s to %s: got %t", p, from, to, got)
		}
	}
}
