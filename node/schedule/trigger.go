package schedule

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// cursor says up to where a trigger's events have become runs.
type cursor struct {
	Trigger [4]string `json:"trigger,omitzero"` // what it follows; see Spec.triggerKey

	Next     time.Time `json:"next,omitzero"`
	Reminded time.Time `json:"reminded,omitzero"` // the reminders up to this time have become runs
	Seen     event     `json:"seen,omitzero"`
	Expected uint32    `json:"expected,omitempty"` // checksum of the expectations for which Complete holds
	Complete []string  `json:"complete,omitempty"` // periods, sorted
}

// event is the latest change of a slot. One statement can change more slots than the queue has room for, so events are
// ordered within a catalog index too.
type event struct {
	Index uint64 `json:"index"`
	Slot  string `json:"slot,omitempty"` // period, NUL, source; empty stands before all slots
}

func (a event) compare(b event) int {
	return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.Slot, b.Slot))
}

func (s *Spec) triggerKey() [4]string {
	if s.Cron != "" {
		return [4]string{s.Cron, s.TimeZone}
	}
	if s.Remind != "" {
		return [4]string{"remind", s.Database, s.Remind}
	}
	if s.Compare != "" {
		return [4]string{"compare", s.Database, s.Compare}
	}
	return [4]string{"", s.Database, s.OnDelivery, s.OnPeriodComplete}
}

func (s *Spec) byClock() bool { return s.Cron != "" || s.Remind != "" }

// trigger turns the events of one schedule into runs.
type trigger struct {
	spec *Spec
	*progress
	snap   *catalog.Snapshot
	rights *access.Rights // the owner's
	now    time.Time
}

// follow brings p up to date in memory. It replaces slices rather than modify them, except for p.Open.
func (s *Scheduler) follow(snap *catalog.Snapshot, d *definition, p *progress) {
	if p.Version != d.Version {
		p.hurry()
	}
	p.Name, p.Version, p.Paused = d.Name, d.Version, d.Body.Paused

	t := trigger{&d.Body, p, snap, s.access.Policy().For(d.Principal()), s.now()}
	var err error
	switch {
	case p.Paused && (d.Body.byClock() || p.Cursor.Trigger == d.Body.triggerKey()): // a new one starts to watch
		t.pause()
	case p.Cursor.Trigger != d.Body.triggerKey():
		err = t.start()
	case d.Body.Cron != "":
		err = t.followClock()
	case d.Body.Remind != "":
		err = t.followReminders()
	case d.Body.OnDelivery != "":
		err = t.followDeliveries()
	default:
		err = t.followPeriods()
	}
	if err != nil { // to an owner who is gone, the table seems to be missing
		err = cmp.Or(d.Object().CheckOwner(t.rights.Policy()), err)
	}
	p.Problem = failureOf(err)
}

// pause lets times pass, and drops those that wait. Changes of a table are kept for later, since they do not recur.
func (t trigger) pause() {
	if t.spec.byClock() {
		t.Cursor = cursor{}
		t.Open = slices.DeleteFunc(t.Open, func(r openRun) bool {
			return (r.Trigger == byCron || r.Trigger == byReminder) && r.Attempts == 0
		})
	}
}

// start sets the cursor to the present.
func (t trigger) start() (err error) {
	c := cursor{Trigger: t.spec.triggerKey(), Seen: event{Index: t.snap.Index() + 1}}
	switch {
	case t.spec.Cron != "":
		c.Next, err = t.spec.nextDue(t.now)
	case t.spec.Remind != "":
		c.Reminded = t.now
		ahead := trigger{t.spec, &progress{Cursor: c}, t.snap, t.rights, t.now}
		err = ahead.followReminders()
		c = ahead.Cursor
	case t.spec.OnDelivery != "":
		_, err = t.watched()
	default:
		c.Complete, err = t.completePeriods()
		if t.spec.Compare != "" && len(c.Complete) > 0 { // so that it begins with the latest
			c.Complete = c.Complete[:len(c.Complete)-1]
		}
	}

	if err == nil {
		t.Cursor = c
	}
	return err
}

func (t trigger) followClock() error {
	for t.hasRoom() && !t.Cursor.Next.After(t.now) {
		next, err := t.spec.nextDue(t.Cursor.Next)
		if err != nil {
			return err
		}
		t.enqueue(Run{Trigger: byCron, DueAt: t.Cursor.Next})
		t.Cursor.Next = next
	}
	return nil
}

// visibleSources returns a test for the sources whose deliveries the owner may follow. A reader under opt-outs may
// learn that files have arrived, but not which hospital and period an unexpected one has: it might consist of one
// hidden patient's rows. That is enough unless the run hands those on, or mails the hospitals.
func (t trigger) visibleSources(table *schema.Table) func(source string) bool {
	s := t.spec
	namesSlot := s.OnDelivery != "" && (s.uses("source") || s.uses("period"))
	if namesSlot || s.Remind != "" || s.Compare != "" {
		return t.rights.CoverageFilter(table)
	}
	return t.rights.AttendanceFilter(table)
}

// watched returns the trigger's table, unless the owner could never learn of a delivery to it.
func (t trigger) watched() (*schema.Table, error) {
	table, err := permit.New(t.rights, t.snap).Table(t.spec.table())
	if err != nil {
		return nil, err
	}

	codes := []string{""} // stands for all
	for _, g := range t.rights.Grants([]*schema.Table{table}) {
		codes = append(codes, g.Sources...)
	}
	if !slices.ContainsFunc(codes, t.visibleSources(table)) {
		return nil, errHiddenDeliveries(table)
	}
	return table, nil
}

func errHiddenDeliveries(t *schema.Table) error {
	return errs.New(errs.Denied, "access-denied", "this trigger would tell of deliveries to %q that you may not see",
		t.Name).WithHint("use cron")
}

// events lists the changes after the cursor, oldest first.
func (t trigger) events(table *schema.Table) (list []event) {
	for slot, index := range t.snap.SlotsChanged(table.ID, t.Cursor.Seen.Index-1) {
		if e := (event{index, slot.Period + "\x00" + slot.Source}); e.compare(t.Cursor.Seen) > 0 {
			list = append(list, e)
		}
	}
	slices.SortFunc(list, event.compare)
	return list
}

// followDeliveries adds a run for each changed slot, unless a waiting one would do just the same.
func (t trigger) followDeliveries() error {
	table, err := t.watched()
	if err != nil {
		return err
	}

	sees, inDetail := t.visibleSources(table), t.rights.CoverageFilter(table)
	perSource, perPeriod := t.spec.uses("source"), t.spec.uses("period")
	for _, e := range t.events(table) {
		period, source, _ := strings.Cut(e.Slot, "\x00")
		covers := func(r openRun) bool {
			return r.Attempts == 0 && (!perSource || r.Source == source) && (!perPeriod || r.Period == period)
		}
		if sees(source) && !slices.ContainsFunc(t.Open, covers) {
			if !t.hasRoom() {
				break
			}
			run := Run{Trigger: byDelivery, DueAt: t.now}
			if inDetail(source) {
				run.Source, run.Period = source, period
			}
			t.enqueue(run)
		}
		t.Cursor.Seen = e
	}
	return nil
}

// followPeriods adds a run for each period that has become complete.
func (t trigger) followPeriods() error {
	table, err := t.watched()
	if err != nil {
		return err
	}
	doc, _ := t.snap.Document(coverage.Kind, table.ID, "")
	settings := checksum(doc.Body) + uint32(sources.Version(t.snap))
	if t.spec.Compare != "" { // a period can close with a day
		settings += uint32(t.now.YearDay())
	}
	if t.Problem == nil && settings == t.Cursor.Expected && len(t.events(table)) == 0 || !t.hasRoom() {
		return nil
	}
	complete, err := t.completePeriods()
	if err != nil {
		return err
	}

	var handled []string
	for _, period := range complete {
		if _, known := slices.BinarySearch(t.Cursor.Complete, period); !known {
			if !t.hasRoom() {
				continue
			}
			t.enqueue(Run{Trigger: byPeriod, DueAt: t.now, Period: period})
		}
		handled = append(handled, period)
	}
	t.Cursor.Complete = handled
	if len(handled) == len(complete) {
		t.Cursor.Seen, t.Cursor.Expected = event{Index: t.snap.Index() + 1}, settings
	}
	return nil
}

// completePeriods lists, in order, the periods for which every expected source has a live delivery, and those
// for which a comparison has stopped waiting.
func (t trigger) completePeriods() (periods []string, _ error) {
	table, err := t.watched()
	if err != nil {
		return nil, err
	}
	expected, err := t.expectation(table)
	if err != nil {
		return nil, err
	}
	slots, err := coverage.Report(t.snap, table, expected, t.now)
	if err != nil {
		return nil, err
	}

	settled := map[string]int{}
	loaded, wanted := map[string]int{}, expected.ExpectedCounter(t.snap, table.ID)
	for slot := range slots {
		if slot.State == coverage.Loaded && !slot.Is(coverage.Unexpected) {
			loaded[slot.Period]++
			if t.isSettled(slot) {
				settled[slot.Period]++
			}
			n := wanted(slot.Period)
			if loaded[slot.Period] == n || 100*settled[slot.Period] >= closingPercent*n {
				periods = slices.Compact(append(periods, slot.Period))
			}
		}
	}
	return periods, nil
}

func (t trigger) expectation(table *schema.Table) (*coverage.Expectation, error) {
	expected, err := coverage.Of(t.snap, table)
	if err != nil {
		return nil, err
	}
	if expected == nil {
		return nil, errBadSpec("table %q expects no sources, so no period can be complete", table.Name).
			WithHint("list them with PUT /v1/tables/%s/expectations", table.Name)
	}

	sees := t.visibleSources(table)
	if slices.ContainsFunc(expected.Sources, func(source string) bool { return !sees(source) }) {
		return nil, errHiddenDeliveries(table)
	}
	return expected, nil
}
