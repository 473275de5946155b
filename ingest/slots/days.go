package slots

import (
	"math/bits"

	"github.com/assaydb/assay/storage/timefmt"
)

// DaySet has a bit for each day of a period, from its first.
type DaySet [8]uint64

// add takes the distance from the start of the period, in days or in microseconds.
func (s *DaySet) add(offset uint64, micros bool) {
	if micros {
		offset /= uint64(timefmt.MicrosPerDay)
	}
	if word, bit := &s[offset/64%8], uint64(1)<<(offset%64); *word&bit == 0 {
		*word |= bit
	}
}

// Len counts the days.
func (s DaySet) Len() (n int) {
	for _, word := range s {
		n += bits.OnesCount64(word)
	}
	return n
}

// LongestGap returns the longest run of days that the set lacks in a period of some length. Of equal ones it returns
// the last.
func (s DaySet) LongestGap(length int) (first, days int) {
	run := 0
	for day := range length {
		run++
		if s[day/64]>>(day%64)&1 != 0 {
			run = 0
		}
		if run >= days {
			first, days = day+1-run, run
		}
	}
	return first, days
}

// Days returns the days of the period on which a column has rows.
func (c *DateCheck) Days(column string) DaySet { return c.named(column).days }
