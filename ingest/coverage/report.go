package coverage

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// The states of a slot.
const (
	Expected = "expected" // absent, but not yet due
	Missing  = "missing"  // absent and overdue
	Waiting  = "held"     // no live delivery, but one awaits approval
	Loaded   = "loaded"
)

// The marks of a loaded slot.
const (
	Late       = "late"         // the first delivery missed the deadline
	Rejects    = "with_rejects" // live deliveries have uncorrected rejects
	Superseded = "superseded"   // an earlier delivery was replaced
	Unexpected = "unexpected"   // not covered by the expectation
	Unusual    = "unusual"      // a live delivery was approved despite a finding
	Held       = "held"         // another delivery awaits approval
	Declined   = "declined"     // see RecentlyDeclined
)

// Slot is the status of one source and period. Deliveries, Superseded and that mark are set only by a History.
type Slot struct {
	Table      string      `json:"table"`
	Source     string      `json:"source"`
	Period     string      `json:"period"`
	State      string      `json:"state"`
	Marks      []string    `json:"marks"`
	Due        *time.Time  `json:"due_at,omitempty"`
	Loaded     *time.Time  `json:"loaded_at,omitempty"` // time of the first delivery
	Rows       int64       `json:"rows"`
	Rejected   int64       `json:"rejected"` // uncorrected rejects of live deliveries
	Deliveries []schema.ID `json:"deliveries"`
	Superseded int         `json:"superseded"` // deliveries that were replaced
}

// Key orders slots: by period, then source.
func (s *Slot) Key() string { return s.Period + "\x00" + s.Source }

// Is reports whether the slot has the given state or mark.
func (s *Slot) Is(state string) bool { return s.State == state || slices.Contains(s.Marks, state) }

// States lists all states and marks.
func States() []string {
	return []string{Expected, Missing, Waiting, Loaded, Late, Rejects, Superseded, Unexpected, Unusual}
}

type slotName struct{ source, period string }

// slotTotals sums up a slot's deliveries.
type slotTotals struct {
	live     bool
	rows     int64
	rejected int64
	first    int64 // microseconds since 1970
	held     bool
	declined bool
	unusual  bool
}

// Report returns, in order, every slot of a table that is expected or has a delivery. e may be nil.
func Report(snap *catalog.Snapshot, t *schema.Table, e *Expectation, now time.Time) (iter.Seq[*Slot], error) {
	return ReportOf(snap, t, e, anySource, now)
}

// ReportOf is Report for the sources that pass a test. It takes one step for each of their slots.
func ReportOf(
	snap *catalog.Snapshot, t *schema.Table, e *Expectation, selects func(source string) bool, now time.Time,
) (iter.Seq[*Slot], error) {
	var periods []calendar.Period
	if e != nil {
		var err error
		if periods, err = e.periods(now); err != nil {
			return nil, err
		}
	}

	rule, err := lifecycle.Of(snap, t.ID)
	if err != nil {
		return nil, err
	}

	have := totalsBySlot(snap, t.ID, selects)
	if !rule.KeptFrom.IsZero() { // a retired period is not missing
		periods = slices.DeleteFunc(periods, func(p calendar.Period) bool { return rule.HasRetired(p.String()) })
		maps.DeleteFunc(have, func(n slotName, _ *slotTotals) bool { return rule.HasRetired(n.period) })
	}
	for _, h := range RecentlyDeclined(snap, snap.HeldOf(t.ID), now) {
		if totals := have[slotName{h.Delivery.Source, calendar.Canonical(h.Delivery.Period)}]; totals != nil {
			totals.declined = true
		}
	}
	spans, due := spansOf(sources.All(snap), loadedIn(have)), map[string]time.Time{}
	names := make([]slotName, 0, len(have))
	var expected []string
	if e != nil {
		expected = slices.DeleteFunc(slices.Clone(e.Sources), func(source string) bool { return !selects(source) })
	}
	for _, p := range periods {
		period, first, end := p.String(), p.First(), p.End()
		due[period] = e.Due(p)
		for _, source := range expected {
			if spans[source].overlaps(first, end) {
				names = append(names, slotName{source, period})
			}
		}
	}

	undated := map[slotName]bool{} // slots with deliveries but no deadline, and whether they will get one
	parsed := map[string]calendar.Period{}
	for name := range have {
		p, known := parsed[name.period]
		if !known {
			p, _ = calendar.Parse(name.period)
			parsed[name.period] = p
		}
		wanted := e == nil || contains(e.Sources, name.source) && spans[name.source].overlaps(p.First(), p.End())
		if _, ok := due[name.period]; !ok || !wanted {
			names = append(names, name)
			undated[name] = wanted && e.willExpect(p)
		}
	}

	slices.SortFunc(names, func(a, b slotName) int {
		return cmp.Or(strings.Compare(a.period, b.period), strings.Compare(a.source, b.source))
	})
	return func(yield func(*Slot) bool) {
		for _, n := range names {
			s := have[n].slot(t.Name, n)
			if early, ok := undated[n]; !ok {
				s.Due = new(due[n.period])
				s.applyDeadline(now, e.HistoryBefore)
			} else if !early {
				s.Marks = append(s.Marks, Unexpected)
			}
			if !yield(s) {
				return
			}
		}
	}, nil
}

func anySource(string) bool { return true }

// Senders lists, in order, the sources that a table expects or that have sent it a file. e may be nil.
func Senders(snap *catalog.Snapshot, table uint32, e *Expectation) []string {
	found := map[string]bool{}
	if e != nil {
		for _, source := range e.Sources {
			found[source] = true
		}
	}
	for source, tally := range snap.Sources(table) {
		if tally.Named > 0 {
			found[source] = true
		}
	}
	for _, h := range snap.HeldOf(table) {
		if h.Delivery.Named && !h.Rejected {
			found[h.Delivery.Source] = true
		}
	}
	delete(found, "")
	return slices.Sorted(maps.Keys(found))
}

func contains(sorted []string, s string) bool {
	_, ok := slices.BinarySearch(sorted, s)
	return ok
}

// willExpect reports whether a period will be expected in the future. p is zero if it is not of the calendar.
func (e *Expectation) willExpect(p calendar.Period) bool {
	if e == nil {
		return true // without an expectation, nothing is unexpected
	}
	from, _ := calendar.Parse(e.Periods.From)
	return e.Periods.To == "" && p.Unit() == from.Unit() && !p.First().Before(from.First())
}

// totalsBySlot adds up the deliveries of the sources that pass a test.
func totalsBySlot(snap *catalog.Snapshot, table uint32, selects func(source string) bool) map[slotName]*slotTotals {
	have := map[slotName]*slotTotals{}
	canonical := map[string]string{} // earlier releases stored periods as they were spelled
	at := func(slot catalog.Slot) *slotTotals {
		if _, ok := canonical[slot.Period]; !ok {
			canonical[slot.Period] = calendar.Canonical(slot.Period)
		}
		n := slotName{slot.Source, canonical[slot.Period]}
		if have[n] == nil {
			have[n] = &slotTotals{}
		}
		return have[n]
	}
	for slot, tally := range snap.SlotTallies(table, selects) {
		if !slot.Named {
			continue
		}

		f := at(slot)
		if f.first == 0 || tally.FirstLoaded < f.first {
			f.first = tally.FirstLoaded
		}
		f.live = f.live || tally.Live > 0
		f.rows += tally.Rows
		f.rejected += tally.Rejected
		if tally.Marked == 0 {
			continue
		}
		for _, d := range snap.Slot(table, slot.Source, slot.Period) {
			f.rejected -= snap.Amended(d)
			f.unusual = f.unusual || isUnusual(snap, d)
		}
	}

	for _, h := range snap.HeldOf(table) {
		if h.Delivery.Named && !h.Rejected && selects(h.Delivery.Source) {
			at(h.Delivery.Slot()).held = true
		}
	}
	return have
}

// BreachFile is the side file of a delivery that has findings. It names their kinds. The catalog lists a
// delivery's files, so a report learns of them without opening a receipt, and nodes of any release keep the mark.
const BreachFile = catalog.BreachFile

// isUnusual reports whether a delivery has findings. Before release 0.7, a steward could mark them as seen.
func isUnusual(snap *catalog.Snapshot, d *catalog.Delivery) bool {
	if _, breached := d.File(BreachFile); !breached {
		return false
	}
	_, seen := snap.Document(catalog.SeenKind, d.Table, d.ID.String())
	return !seen
}

func (f *slotTotals) slot(table string, n slotName) *Slot {
	s := &Slot{
		Table:      table,
		Source:     n.source,
		Period:     n.period,
		State:      Expected,
		Marks:      []string{},
		Deliveries: []schema.ID{},
	}
	if f == nil {
		return s
	}

	s.Rows, s.Rejected = f.rows, f.rejected
	switch {
	case f.live:
		s.State = Loaded
		s.Loaded = new(time.UnixMicro(f.first).UTC())
		if f.held {
			s.Marks = append(s.Marks, Held)
		}
	case f.held:
		s.State = Waiting
	}

	if f.declined {
		s.Marks = append(s.Marks, Declined)
	}
	if f.rejected > 0 {
		s.Marks = append(s.Marks, Rejects)
	}
	if f.unusual {
		s.Marks = append(s.Marks, Unusual)
	}
	return s
}

// applyDeadline marks the slot as late or missing.
func (s *Slot) applyDeadline(now, historyBefore time.Time) {
	switch {
	case s.Loaded != nil && s.Loaded.After(*s.Due) && !s.Loaded.Before(historyBefore):
		s.Marks = append(s.Marks, Late)
	case s.State == Expected && !now.Before(*s.Due):
		s.State = Missing
	case s.State == Waiting && !now.Before(*s.Due):
		s.Marks = append(s.Marks, Late)
	}
}
