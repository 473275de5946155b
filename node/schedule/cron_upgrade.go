package schedule

import (
	"fmt"
	"strings"
	"time"

	cron "github.com/netresearch/go-cron"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
)

// Release c01a61c did not count */2 as a star, so it ran "0 6 */2 * MON" on all odd days and on all Mondays.

// ChangedDays describes the schedules that release c01a61c would run on other days.
func ChangedDays(snap *catalog.Snapshot) (warnings []string) {
	for d := range saved.Intact[Spec](snap, definitionKind.RecordKind()) {
		if d.Body.hasChangedDays() {
			warnings = append(warnings, fmt.Sprintf("schedule %s (%s) now runs only when both its day and its weekday "+
				"match, as in crontab; to run it when either does, write a range for the star, such as 1-31/2",
				d.Name, d.Body.Cron))
		}
	}
	return warnings
}

func (s *Spec) hasChangedDays() bool {
	fields := strings.Fields(s.Cron)
	if len(fields) != 5 || !strings.Contains(fields[2]+fields[4], "/") {
		return false
	}
	days := "TZ=UTC 0 0 " + strings.Join(fields[2:], " ")
	before, errBefore := cron.MustNewParser(crontab &^ cron.StepWildcard).Parse(days)
	now, errNow := cron.MustNewParser(crontab).Parse(days)
	if errBefore != nil || errNow != nil {
		return false
	}

	// Days of the month and of the week repeat after 28 years.
	for day := time.Unix(0, 0).UTC(); !day.IsZero() && day.Year() < 1970+28; day = now.Next(day) {
		if !before.Next(day).Equal(now.Next(day)) {
			return true
		}
	}
	return false
}

// isNoLongerDue recognizes a next run that release c01a61c has stored.
func (s *Spec) isNoLongerDue(at time.Time) bool {
	if !s.hasChangedDays() {
		return false
	}
	due, err := s.nextDue(at.Add(-time.Second))
	return err == nil && due.Sub(at) > 0
}
