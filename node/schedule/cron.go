package schedule

import (
	"strings"
	"time"

	cron "github.com/netresearch/go-cron"
)

const everyHour = 1<<24 - 1

// In crontab, a day needs to match only one of the two fields for days, unless either begins with a star.
const crontab = cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor | cron.Extended |
	cron.DowOrDom | cron.StepWildcard | cron.LenientSteps

// nextDue returns the first due time after a given one.
//
// When clocks change, it does as Vixie cron does. An expression for every hour follows elapsed time. One that names
// hours follows the wall clock: 02:30 runs at 03:30 if it is skipped, and only the first time if it comes twice.
func (s *Spec) nextDue(after time.Time) (time.Time, error) {
	zone, err := s.zone()
	if err != nil {
		return time.Time{}, err
	}
	if strings.Contains(s.Cron, "TZ=") {
		return time.Time{}, errBadSpec("cron cannot name a time zone").WithHint("use time_zone")
	}

	parsed, err := cron.MustNewParser(crontab).Parse(s.Cron)
	if err != nil {
		return time.Time{}, errBadSpec("cron %.70q cannot be read: %w", s.Cron, err).
			WithHint("write minute, hour, day, month and weekday, such as 30 2 * * MON; or @daily, or @every 10m")
	}

	namesHours := false
	if fields, ok := parsed.(*cron.SpecSchedule); ok {
		fields.Location = zone
		namesHours = fields.Hour&everyHour != everyHour
	}
	next := parsed.Next(after.In(zone))
	for namesHours && !next.IsZero() && repeatsWallClock(next) {
		next = parsed.Next(next)
	}
	if !next.After(after) {
		return time.Time{}, errBadSpec("cron %q is never due", s.Cron)
	}
	return next.UTC(), nil
}

// repeatsWallClock reports whether clocks showed the time t once before, and were then set back.
func repeatsWallClock(t time.Time) bool {
	change, _ := t.ZoneBounds()
	_, before := change.Add(-time.Second).Zone()
	_, after := t.Zone()
	return !change.IsZero() && t.Sub(change) < time.Duration(before-after)*time.Second
}
