package schedule

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Limits of reminders.
const (
	reminderHour    = 8
	maxReminders    = 10 // for each period
	maxReminderDays = 366
)

func (s *Spec) checkReminder() error {
	outside := func(day int) bool { return day < -maxReminderDays || day > maxReminderDays }
	switch {
	case s.SQL != "" || s.File != "":
		return errBadSpec("remind takes neither sql nor file")
	case len(s.RemindDays) == 0 || len(s.RemindDays) > maxReminders || slices.ContainsFunc(s.RemindDays, outside):
		return errBadSpec("remind_days must list 1 to %d days between -%d and %[2]d", maxReminders, maxReminderDays).
			WithHint("[-3, 1] reminds three days before the due date and on the day after it")
	}
	return nil
}

// checkMail refuses reminders that could reach nobody.
func (s *Scheduler) checkMail(spec *Spec) error {
	if len(spec.Notify) > 0 || spec.Paused || s.cfg.Notices.SendsMail() {
		return nil
	}
	return errBadSpec("reminders need mail, which this cluster does not send").
		WithHint("the operator can set it up with --smtp, --mail-from and --mail-to")
}

// remindedTable returns the table with its expectations. Reminders speak for the table, so they need its MANAGE right.
func remindedTable(
	spec *Spec, snap *catalog.Snapshot, rights *access.Rights,
) (*schema.Table, *coverage.Expectation, error) {
	table, err := permit.New(rights, snap).Table(spec.table())
	if err != nil {
		return nil, nil, err
	}
	if err := rights.CanOn(access.Manage, table); err != nil {
		return nil, nil, err
	}

	expected, err := coverage.Of(snap, table)
	if expected == nil && err == nil {
		err = errBadSpec("table %q expects no deliveries, so nobody can be reminded", table.Name).
			WithHint("set its expectations with assay coverage expect")
	}
	return table, expected, err
}

// reminderTime returns when the reminder goes out that is some days after the last day on which a period is in time.
func reminderTime(e *coverage.Expectation, p calendar.Period, days int, zone *time.Location) time.Time {
	day := lastDay(e, p)
	return time.Date(day.Year(), day.Month(), day.Day()+days, reminderHour, 0, 0, 0, zone).UTC()
}

func lastDay(e *coverage.Expectation, p calendar.Period) time.Time { return e.Due(p).AddDate(0, 0, -1) }

// followReminders adds a run for each period whose time for a reminder has come. After an outage, a period gets
// only its latest one.
func (t trigger) followReminders() error {
	_, e, err := remindedTable(t.spec, t.snap, t.rights)
	zone, zoneErr := t.spec.zone()
	if err := cmp.Or(err, zoneErr); err != nil {
		return err
	}

	var due []Run
	var next time.Time
	from, _ := calendar.Parse(e.Periods.From)
	last, bounded := calendar.Parse(e.Periods.To)
	earliest := t.Cursor.Reminded.AddDate(0, 0, -e.DueDay-slices.Max(t.spec.RemindDays)-2)
	p := calendar.Containing(earliest, from.Unit())
	if p.First().Before(from.First()) {
		p = from
	}
	for ; !bounded || !p.First().After(last.First()); p = p.Add(1) {
		var latest time.Time
		for _, days := range t.spec.RemindDays {
			switch at := reminderTime(e, p, days, zone); {
			case at.After(t.now) && (next.IsZero() || at.Before(next)):
				next = at
			case !at.After(t.now) && at.After(t.Cursor.Reminded) && at.After(latest):
				latest = at
			}
		}
		if !latest.IsZero() {
			due = append(due, Run{Trigger: byReminder, DueAt: latest, Period: p.String()})
		}
		if reminderTime(e, p, slices.Min(t.spec.RemindDays), zone).After(t.now) {
			break
		}
	}

	slices.SortStableFunc(due, func(a, b Run) int { return a.DueAt.Compare(b.DueAt) })
	for _, run := range due {
		if !t.hasRoom() && run.DueAt.After(t.Cursor.Reminded) { // the cursor cannot stand between runs of one time
			break
		}
		t.enqueue(run)
		t.Cursor.Reminded = run.DueAt
	}
	t.Cursor.Next = next
	return nil
}

// debts returns all that each hospital owes, for those that lack the run's period. A run by hand may name none, and is
// then for all that have an overdue file.
func (a *attempt) debts(
	snap *catalog.Snapshot, table *schema.Table, e *coverage.Expectation,
) (map[string][]calendar.Period, error) {
	overdue, err := e.Overdue(snap, table, a.now())
	if err != nil || a.run.Period == "" {
		return overdue, err
	}
	from, _ := calendar.Parse(e.Periods.From)
	period, ok := calendar.Parse(a.run.Period)
	if !ok || period.Unit() != from.Unit() {
		return nil, errBadSpec("%.40q is not a %s", a.run.Period, from.Unit())
	}

	a.run.Period = period.String()
	debts := map[string][]calendar.Period{}
	owing, err := e.Owing(snap, table, period)
	if err != nil {
		return nil, err
	}
	for _, code := range owing {
		debts[code] = append(slices.DeleteFunc(overdue[code], func(p calendar.Period) bool {
			return p.String() == a.run.Period
		}), period)
	}
	return debts, nil
}

// remind writes to the contacts of the hospitals that owe files. Each attempt looks again, so a hospital that has
// delivered meanwhile is spared.
func (a *attempt) remind(ctx context.Context) error {
	snap, rights := a.cfg.Catalog.Snapshot(), a.access.Rights(ctx)
	table, e, err := remindedTable(&a.def.Body, snap, rights)
	if err != nil {
		return err
	}
	owing, err := a.debts(snap, table, e.Only(rights.CoverageFilter(table)))
	if err != nil {
		return err
	}

	a.run.Rows = int64(len(owing))
	a.run.Warnings = slices.DeleteFunc(a.run.Warnings, func(code string) bool { return code != loginRefused })
	a.run.Executed = true // later reminders need not wait for a mail server's retries
	return a.mailContacts(ctx, slices.Sorted(maps.Keys(owing)), func(s sources.Source) notice.Notice {
		return a.reminder(table.Name, s, owing[s.Code], e)
	})
}

// mailContacts writes to the contacts of some hospitals, and then to the schedule's own destinations.
func (a *attempt) mailContacts(
	ctx context.Context, codes []string, write func(sources.Source) notice.Notice,
) (failure error) {
	snap := a.cfg.Catalog.Snapshot()
	viewer, denied := sources.NewViewer(snap, a.access.Rights(ctx)), error(nil)
	for _, code := range codes {
		entry, _, err := sources.Get(snap, code)
		if err != nil {
			failure = firstFailure(failure, err)
			continue
		}
		entry, _ = viewer.Show(entry)
		if len(entry.Addresses()) == 0 {
			a.warn("no-contact")
		}
		for _, to := range entry.Addresses() {
			if err := a.cfg.Notices.Check(to); err != nil { // no retry would help
				denied = cmp.Or(denied, errContactDenied(code))
				a.warn("destination-denied")
				continue
			}
			err := a.sendReminder(ctx, code, to, write(entry))
			if errcode.Is(err, errcode.RunTakenOver) || ctx.Err() != nil {
				return cmp.Or(err, ctx.Err())
			}
			failure = firstFailure(failure, err)
		}
	}

	if len(codes) > 0 && len(a.def.Body.Notify) > 0 {
		failure = firstFailure(failure, a.notify(ctx))
	}
	if a.run.Notified == 0 {
		return cmp.Or(failure, denied)
	}
	return failure
}

// errContactDenied leaves the address out, because whoever may read a run need not be allowed to see contacts.
func errContactDenied(source string) error {
	return errs.New(errs.Denied, "destination-denied", "mail to a contact of %s is not allowed", source).
		WithHint("check the address, and ask the operator to add its domain to --mail-to")
}

func (a *attempt) warn(code string) {
	if !slices.Contains(a.run.Warnings, code) {
		a.run.Warnings = append(a.run.Warnings, code)
	}
}

// sendReminder records each message at once, so that a new leader repeats at most one.
func (a *attempt) sendReminder(ctx context.Context, source, to string, n notice.Notice) error {
	key := checksum(source + "\x00" + to)
	if slices.Contains(a.run.Sent, key) {
		return nil
	}
	n.ID = fmt.Sprintf("%s.%08x", a.run.ID, key)

	// The audit log outlives a contact, so it names only the hospital.
	if err := a.send(ctx, to, "a contact of "+source, n); err != nil {
		return err
	}

	a.run.Sent = append(a.run.Sent, key)
	a.run.Notified++
	return a.save(ctx, nil)
}

// reminder is about the last of the periods, and lists the others.
func (a *attempt) reminder(
	table string, s sources.Source, owed []calendar.Period, e *coverage.Expectation,
) notice.Notice {
	due := func(p calendar.Period) string {
		verb := "is"
		if !a.now().Before(e.Due(p)) {
			verb = "was"
		}
		return fmt.Sprintf("%s due on %s", verb, lastDay(e, p).Format("2 January 2006"))
	}

	p, others := owed[len(owed)-1], owed[:len(owed)-1]
	place := url.Values{"table": {table}, "source": {s.Code}, "period": {p.String()}}
	var text strings.Builder
	fmt.Fprintf(&text, "The file for %s from %s has not arrived in %s. It %s.\n\nYou can send it here:\n%s\n",
		p, cmp.Or(s.Name, s.Code), table, due(p), a.cfg.PublicURL+"/#/month?"+place.Encode())
	if len(others) > 0 {
		text.WriteString("\nAlso missing:\n")
		for _, other := range others {
			fmt.Fprintf(&text, "  %s, which %s\n", other, due(other))
		}
		place.Del("period")
		fmt.Fprintf(&text, "\nYou can send all of them at once:\n%s/#/send?%s\n", a.cfg.PublicURL, place.Encode())
	}
	return notice.Notice{
		Time:    a.run.DueAt,
		Subject: fmt.Sprintf("Assay: %s for %s from %s %s", table, p, s.Code, due(p)),
		Text:    text.String(),
	}
}

// reminderSummary is the notice for the schedule's own destinations.
func (a *attempt) reminderSummary() notice.Notice {
	table, period := a.def.Body.table(), cmp.Or(a.run.Period, "past periods")
	link := a.cfg.PublicURL + "/#/hospitals?" + url.Values{"table": {table}}.Encode()
	return notice.Notice{
		ID: a.run.ID, Time: a.run.DueAt,
		Subject: fmt.Sprintf("Assay: %s still lacks deliveries for %s", table, period),
		Text:    fmt.Sprintf("Some hospitals have not delivered %s to %s.\n\n%s\n", period, table, link),
		Type:    "schedule.deliveries_missing",
		Data: map[string]string{
			"schedule": a.def.Name, "run": a.run.ID, "table": table, "period": a.run.Period, "link": link,
		},
	}
}
