package timefmt

import (
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// Units of time in microseconds.
const (
	MicrosPerSecond = int64(1_000_000)
	MicrosPerMinute = 60 * MicrosPerSecond
	MicrosPerHour   = 60 * MicrosPerMinute
	MicrosPerDay    = 24 * MicrosPerHour
)

// The range of DATE and TIMESTAMP, years 1 to 9999, in days since 1970.
var (
	MinDay = kernel.Days(1, 1, 1)
	MaxDay = kernel.Days(9999, 12, 31)
)

// DayInRange reports whether a DATE can hold the day.
func DayInRange(d int64) bool { return d >= MinDay && d <= MaxDay }

// WallInRange reports whether a TIMESTAMP can hold the time.
func WallInRange(us int64) bool { return DayInRange(schema.DayOf(us)) }

// Clock is a wall clock reading.
type Clock struct {
	Year, Month, Day             int
	Hour, Minute, Second, Micros int
	DateOnly                     bool  // the text had no time of day
	Offset                       int64 // microseconds east of UTC, if HasOffset
	HasOffset                    bool
}

// Days returns the days since 1970-01-01.
func (c *Clock) Days() int64 { return kernel.Days(c.Year, c.Month, c.Day) }

// Wall returns the microseconds since 1970 on the same clock, ignoring the offset.
func (c *Clock) Wall() int64 { return c.Days()*MicrosPerDay + c.TimeOfDay() }

// TimeOfDay returns the microseconds since midnight.
func (c *Clock) TimeOfDay() int64 {
	return int64(c.Hour*3600+c.Minute*60+c.Second)*MicrosPerSecond + int64(c.Micros)
}

// SetTime sets the time of day from microseconds.
func (c *Clock) SetTime(us int64) {
	c.Micros = int(us % MicrosPerSecond)
	s := int(us / MicrosPerSecond)
	c.Hour, c.Minute, c.Second = s/3600, s/60%60, s%60
}

// Valid reports whether the date and time exist in the years 1 to 9999.
func (c *Clock) Valid() bool {
	return c.Year >= 1 && c.Year <= 9999 && c.Month >= 1 && c.Month <= 12 && c.Day >= 1 &&
		c.Day <= DaysIn(c.Year, c.Month) &&
		c.Hour < 24 && c.Minute < 60 && c.Second < 60
}

// ClockOf splits microseconds since 1970 into fields.
func ClockOf(wall int64) Clock {
	d := schema.DayOf(wall)
	c := Clock{}
	c.Year, c.Month, c.Day = kernel.Civil(d)
	c.SetTime(wall - d*MicrosPerDay)
	return c
}

func leap(y int) bool { return y%4 == 0 && (y%100 != 0 || y%400 == 0) }

// DaysIn returns the number of days in a month.
func DaysIn(y, m int) int {
	switch m {
	case 4, 6, 9, 11:
		return 30
	case 2:
		if leap(y) {
			return 29
		}
		return 28
	}
	return 31
}

func daysInYear(y int) int {
	if leap(y) {
		return 366
	}
	return 365
}

// DayOfYear returns the day's position in its year, from 1.
func DayOfYear(day int64) int64 {
	y, _, _ := kernel.Civil(day)
	return day - kernel.Days(y, 1, 1) + 1
}

// LastDay returns the last day of the same month.
func LastDay(day int64) int64 {
	y, m, _ := kernel.Civil(day)
	return kernel.Days(y, m, DaysIn(y, m))
}

// Weekday counts from 0 on Monday, or on Sunday.
func Weekday(day int64, sundayFirst bool) int64 {
	day += 3
	if sundayFirst {
		day++
	}
	return ((day % 7) + 7) % 7
}

// Week returns the number of the week by MySQL's modes 0 to 7, and the year that it belongs to.
func Week(day int64, mode int64) (number, year int64) {
	mode &= 7
	if mode&1 == 0 {
		mode ^= 4
	}
	return weekIn(day, mode&1 != 0, mode&2 != 0, mode&4 != 0)
}

// weekIn follows MySQL's calc_week: ofYear gives weeks of the neighbouring year instead of week 0; firstDay lets week 1
// begin with the first Monday or Sunday instead of being the first with four days.
func weekIn(day int64, mondayFirst, ofYear, firstDay bool) (number, year int64) {
	y, m, d := kernel.Civil(day)
	first := kernel.Days(y, 1, 1)
	wd := Weekday(first, !mondayFirst)
	late := func() bool { return firstDay && wd != 0 || !firstDay && wd >= 4 }
	if m == 1 && int64(d) <= 7-wd {
		if !ofYear && late() {
			return 0, int64(y)
		}
		ofYear = true
		y--
		length := int64(daysInYear(y))
		first -= length
		wd = (wd + 53*7 - length) % 7
	}

	days := day - (first - wd)
	if late() {
		days = day - (first + 7 - wd)
	}
	if ofYear && days >= 52*7 {
		wd = (wd + int64(daysInYear(y))) % 7
		if !firstDay && wd < 4 || firstDay && wd == 0 {
			return 1, int64(y + 1)
		}
	}
	return days/7 + 1, int64(y)
}
