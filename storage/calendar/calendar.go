// Package calendar parses the periods that deliveries cover: years, quarters, months, ISO 8601 weeks and days.
//
// A Period has many spellings, but one canonical name: 2025, 2025-Q1, 2025-01, 2025-W05 or 2025-01-31.
package calendar

import (
	"fmt"
	"time"
)

// Unit is the length of a period.
type Unit string

// The units.
const (
	Year    Unit = "year"
	Quarter Unit = "quarter"
	Month   Unit = "month"
	Week    Unit = "week"
	Day     Unit = "day"
)

// Period is one period: a unit and its first day, in UTC.
type Period struct {
	unit  Unit
	first time.Time
}

// weekStart returns the Monday of an ISO week. Week 1 contains January 4.
func weekStart(year, week int) time.Time {
	fourth := time.Date(year, time.January, 4, 0, 0, 0, 0, time.UTC)
	monday := fourth.AddDate(0, 0, -(int(fourth.Weekday())+6)%7)
	return monday.AddDate(0, 0, 7*(week-1))
}

// String returns the canonical name.
func (p Period) String() string {
	switch p.unit {
	case Year:
		return p.first.Format("2006")
	case Quarter:
		return fmt.Sprintf("%04d-Q%d", p.first.Year(), (p.first.Month()+2)/3)
	case Month:
		return p.first.Format("2006-01")
	case Week:
		y, w := p.first.ISOWeek()
		return fmt.Sprintf("%04d-W%02d", y, w)
	}
	return p.first.Format(time.DateOnly)
}

// Unit returns the period's length.
func (p Period) Unit() Unit { return p.unit }

// First returns the period's first day.
func (p Period) First() time.Time { return p.first }

// End returns the first day after the period.
func (p Period) End() time.Time { return p.Add(1).first }

// Add returns the period n units later. n may be negative.
func (p Period) Add(n int) Period {
	switch p.unit {
	case Year:
		return Period{p.unit, p.first.AddDate(n, 0, 0)}
	case Quarter:
		return Period{p.unit, p.first.AddDate(0, 3*n, 0)}
	case Month:
		return Period{p.unit, p.first.AddDate(0, n, 0)}
	case Week:
		return Period{p.unit, p.first.AddDate(0, 0, 7*n)}
	}
	return Period{p.unit, p.first.AddDate(0, 0, n)}
}

// Containing returns the period of the given unit that contains a time.
func Containing(at time.Time, unit Unit) Period {
	y, m, d := at.UTC().Date()
	day := time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
	switch unit {
	case Year:
		day = time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC)
	case Quarter:
		day = time.Date(y, (m-1)/3*3+1, 1, 0, 0, 0, 0, time.UTC)
	case Month:
		day = time.Date(y, m, 1, 0, 0, 0, 0, time.UTC)
	case Week:
		day = day.AddDate(0, 0, -(int(day.Weekday())+6)%7)
	}
	return Period{unit, day}
}
