package tablefunc

import (
	"cmp"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// times is a series of timestamps. As in Postgres, months and days move the zone's calendar and keep the time of day,
// while hours and less are elapsed time: the day on which the clocks go forward has 23 hourly values.
type times struct {
	call Call
	zone *timefmt.Zone

	step      schema.Span
	direction int // 0 if there are no rows
	stop      int64
	value     int64
	wall      int64 // the wall clock that months and days are added to
	count     int64 // values so far
}

func (s *times) Start(args []*batch.Vector, row int) error {
	s.direction, s.count = 0, 0
	if hasNull(args, row) {
		return nil
	}

	months, micros := schema.SplitInterval(args[2].Type.Kind, args[2].Int64(row))
	days := args[3].Int64(row)
	s.step = schema.Span{Months: months, Days: days, Micros: micros - days*timefmt.MicrosPerDay}
	least, greatest := min(months, days, s.step.Micros), max(months, days, s.step.Micros)
	switch {
	case least == 0 && greatest == 0:
		return zeroStep()
	case least < 0 && greatest > 0:
		return badSeries("the step of a series has both positive and negative parts").
			WithHint("for the ends of months, generate their first days and apply LAST_DAY")
	}

	s.direction = cmp.Compare(least+greatest, 0)
	s.value, s.stop = args[0].Int64(row), args[1].Int64(row)
	s.wall = s.zone.Wall(s.value)
	return nil
}

func (s *times) Next() (bool, error) {
	if s.direction == 0 {
		return false, nil
	}
	// A zone can skip a whole day, which then has the instant of the next one.
	for last := s.value; s.count > 0 && s.value == last; s.count++ {
		if !s.advance() {
			return false, nil
		}
	}
	s.count = max(s.count, 1)
	return isWithin(cmp.Compare(s.value, s.stop), s.direction, s.call.Exclusive), nil
}

// advance takes one step. It returns false beyond the years 1 to 9999.
func (s *times) advance() bool {
	if s.step.Months == 0 && s.step.Days == 0 {
		s.value += s.step.Micros
		return true
	}

	steps := int64(1)
	if s.call.Anchored {
		steps = s.count
	}
	wall, ok := addToCalendar(s.wall, steps*s.step.Months, steps*s.step.Days)
	if !ok {
		return false
	}

	s.value = s.zone.InstantAfterAdd(wall, false) + steps*s.step.Micros
	switch {
	case s.call.Anchored:
	case s.step.Micros == 0:
		s.wall = wall // even if the zone skips it, so that one short day does not shift all later values
	default:
		s.wall = s.zone.Wall(s.value)
	}
	return true
}

// addToCalendar adds months to a wall clock, stopping at the end of a shorter month, and then days.
func addToCalendar(wall, months, days int64) (int64, bool) {
	from := schema.DayOf(wall)
	to := from
	if months != 0 {
		year, month, day := kernel.Civil(from)
		months += int64(year)*12 + int64(month) - 1
		if months < 12 || months >= 10_000*12 {
			return 0, false
		}
		year, month = int(months/12), int(months%12)+1
		to = kernel.Days(year, month, min(day, timefmt.DaysIn(year, month)))
	}

	to += days
	return wall + (to-from)*timefmt.MicrosPerDay, timefmt.DayInRange(to)
}

func (s *times) Write(out []*batch.Builder) { out[0].Int64(s.value) }
