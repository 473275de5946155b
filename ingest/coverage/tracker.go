package coverage

import (
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// Tracker keeps the attendance of tables. It reads the tallies of a table's slots once, and afterwards only the
// deliveries that have changed. It is safe for concurrent use.
type Tracker struct {
	newest func() *catalog.Snapshot

	mu     sync.Mutex
	tables map[uint32]*tracked
}

// NewTracker returns a Tracker of the catalog whose latest snapshot newest returns.
func NewTracker(newest func() *catalog.Snapshot) *Tracker {
	return &Tracker{newest: newest, tables: map[uint32]*tracked{}}
}

// tracked is what was last seen of a table.
type tracked struct {
	mu           sync.Mutex
	epoch, index uint64
	version      [2]uint64
	live         map[string]map[string]bool // by source, and period as it is stored; nil before the first look
	held         []slotName
	settings     settings

	attendance   *sources.Attendance
	expected     []string  // the sources of its expectation
	built, until time.Time // until the next period begins or falls due
}

// settings is what decides about a table's attendance, apart from its deliveries and the time.
type settings struct {
	expectation, lifecycle string
	list                   uint64
}

// Attendance returns nil if the table expects nothing. Callers that pass the same version must see the same deliveries
// and settings. It spares the look at a catalog that has only logged another query.
func (k *Tracker) Attendance(
	snap *catalog.Snapshot, version [2]uint64, t *schema.Table, now time.Time,
) *sources.Attendance {
	doc, ok := snap.Document(Kind, t.ID, "")
	if !ok || t.Reference {
		return nil
	}

	tr := k.find(t.ID)
	tr.mu.Lock()
	defer tr.mu.Unlock()

	outdated := now.Before(tr.built) || !now.Before(tr.until)
	if tr.live == nil || tr.epoch != snap.Epoch() || tr.version != version {
		rule := lifecycle.Stored(snap, t.ID)
		held, current := heldSlots(snap, t.ID), settings{doc.Body, rule, sources.Version(snap)}
		changed, afresh := tr.follow(k.newest(), snap, t.ID)
		outdated = outdated || afresh || current != tr.settings
		if !outdated {
			addChangedSources(changed, tr.held, held)
		}
		tr.version, tr.settings, tr.held = version, current, held
		if !outdated && len(changed) > 0 {
			outdated = !tr.update(snap, slices.Collect(maps.Keys(changed)))
		}
	}
	if outdated {
		tr.build(snap, t, now)
	}
	return tr.attendance
}

func (k *Tracker) find(table uint32) *tracked {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.tables[table] == nil {
		snap := k.newest()
		maps.DeleteFunc(k.tables, func(id uint32, _ *tracked) bool {
			_, expects := snap.Document(Kind, id, "")
			return !expects
		})
		k.tables[table] = &tracked{}
	}
	return k.tables[table]
}

// follow brings live to the state of snap, which may be older than the last one. It returns the sources that have
// changed, or else reports that it has started afresh.
func (tr *tracked) follow(newest, snap *catalog.Snapshot, table uint32) (changed map[string]bool, afresh bool) {
	from, sameHistory := min(tr.index, snap.Index()), tr.epoch == snap.Epoch() && tr.epoch == newest.Epoch()
	tr.epoch, tr.index = snap.Epoch(), snap.Index()
	if tr.live == nil || !sameHistory {
		tr.live = map[string]map[string]bool{}
		for slot, tally := range snap.SlotTallies(table, anySource) {
			if slot.Named && tally.Live > 0 {
				tr.setLive(slot, true)
			}
		}
		return nil, true
	}

	changed = map[string]bool{}
	slots := newest.SlotsChanged(table, from)
	maps.Copy(slots, newest.SlotsErased(table, from))
	for slot := range slots {
		if live := len(snap.Slot(table, slot.Source, slot.Period)) > 0; live != tr.live[slot.Source][slot.Period] {
			changed[slot.Source] = true
			tr.setLive(slot, live)
		}
	}
	return changed, false
}

func (tr *tracked) setLive(slot catalog.Slot, live bool) {
	periods := tr.live[slot.Source]
	switch {
	case live && periods == nil:
		tr.live[slot.Source] = map[string]bool{slot.Period: true}
	case live:
		periods[slot.Period] = true
	case len(periods) == 1:
		delete(tr.live, slot.Source)
	default:
		delete(periods, slot.Period)
	}
}

func heldSlots(snap *catalog.Snapshot, table uint32) (names []slotName) {
	for slot := range snap.WaitingSlots(table) {
		if slot.Named {
			names = append(names, slotName{slot.Source, slot.Period})
		}
	}
	return names
}

// addChangedSources adds the sources of the slots that only one of two lists has.
func addChangedSources(changed map[string]bool, before, after []slotName) {
	surplus := map[slotName]int{}
	for _, name := range before {
		surplus[name]++
	}
	for _, name := range after {
		surplus[name]--
	}
	for name, n := range surplus {
		if n != 0 {
			changed[name.source] = true
		}
	}
}

func (tr *tracked) build(snap *catalog.Snapshot, t *schema.Table, now time.Time) {
	tr.attendance, tr.built, tr.until = nil, now, now.Add(time.Hour)
	e, err := Of(snap, t)
	if e == nil || err != nil {
		return // the report shows the error; a query must not fail for it
	}
	from, _ := calendar.Parse(e.Periods.From)
	tr.until = calendar.Containing(now, calendar.Day).End() // periods and deadlines end at midnight
	periods, err := e.periods(calendar.Containing(now, from.Unit()).End())
	if err != nil {
		return
	}

	a := &sources.Attendance{}
	rule, _ := lifecycle.Of(snap, t.ID) // a damaged rule excuses no missing period, and the report shows the error
	for _, p := range periods {
		if !p.First().After(now) && !rule.HasRetired(p.String()) {
			a.Periods = append(a.Periods,
				sources.Period{Name: p.String(), First: p.First(), End: p.End(), Due: !now.Before(e.Due(p))})
		}
	}
	a.Sources = tr.sourcesBeside(e.Sources, len(a.Periods))
	a.Marks = make([]sources.Mark, len(a.Sources)*len(a.Periods))

	tr.expected = e.Sources
	tr.markRows(snap, a, a.Sources)
	tr.attendance = a
}

// sourcesBeside adds the sources that deliver without being expected, as far as there is room.
func (tr *tracked) sourcesBeside(expected []string, periods int) []string {
	all := slices.AppendSeq(slices.Clone(expected), maps.Keys(tr.live))
	all = slices.Compact(slices.Sorted(slices.Values(all)))
	if len(all)*periods > 2*MaxSlots {
		return expected
	}
	return all
}

func markExpected(row []sources.Mark, periods []sources.Period, active span) {
	for i, p := range periods {
		switch {
		case !active.overlaps(p.First, p.End):
		case p.Due:
			row[i] = sources.Missing
		default:
			row[i] = sources.Awaited
		}
	}
}

// markRows fills in the rows of some of the attendance's sources, and counts its gaps.
func (tr *tracked) markRows(snap *catalog.Snapshot, a *sources.Attendance, names []string) {
	columns := map[string]int{}
	for i, p := range a.Periods {
		columns[p.Name] = i
	}
	mark := func(row []sources.Mark, period string, expected, other sources.Mark) {
		column, known := columns[period]
		if !known { // earlier releases stored periods as they were spelled
			if column, known = columns[calendar.Canonical(period)]; !known {
				column = -1
			}
			columns[period] = column
		}
		switch {
		case column < 0:
		case row[column].IsExpected():
			row[column] = expected
		default:
			row[column] = other
		}
	}

	held := map[string][]string{}
	for _, name := range tr.held {
		held[name.source] = append(held[name.source], name.period)
	}
	spans := spansOf(entriesOf(snap, names), tr.liveSlotsOf(names))
	for _, source := range names {
		i, _ := slices.BinarySearch(a.Sources, source)
		row := a.Row(i)
		clear(row)
		if contains(tr.expected, source) {
			markExpected(row, a.Periods, spans[source])
		}
		for _, period := range held[source] {
			mark(row, period, sources.Held, sources.Absent)
		}
		for period := range tr.live[source] {
			mark(row, period, sources.Loaded, sources.Extra)
		}
	}

	a.Gaps = 0
	for _, m := range a.Marks {
		if m.IsGap() {
			a.Gaps++
		}
	}
}

func (tr *tracked) liveSlotsOf(names []string) iter.Seq[slotName] {
	return func(yield func(slotName) bool) {
		for _, source := range names {
			for period := range tr.live[source] {
				if !yield(slotName{source, period}) {
					return
				}
			}
		}
	}
}

// update marks the rows of some sources again. It reports false if the attendance needs other rows than it has.
func (tr *tracked) update(snap *catalog.Snapshot, changed []string) bool {
	if tr.attendance == nil {
		return false
	}
	for _, source := range changed {
		hasLeft := tr.live[source] == nil && !contains(tr.expected, source)
		if hasLeft || !contains(tr.attendance.Sources, source) {
			return false
		}
	}

	a := *tr.attendance // which queries may still be reading
	a.Marks = slices.Clone(a.Marks)
	tr.markRows(snap, &a, changed)
	tr.attendance = &a
	return true
}

// Slots returns the rows of assay.coverage for a table and the sources that pass sees.
func (*Tracker) Slots(
	snap *catalog.Snapshot, t *schema.Table, sees func(source string) bool, now time.Time,
) (iter.Seq[sources.Slot], error) {
	e, err := Of(snap, t)
	if err != nil {
		return nil, err
	}
	report, err := ReportOf(snap, t, e.Only(sees), sees, now)
	if err != nil {
		return nil, err
	}

	return func(yield func(sources.Slot) bool) {
		report(func(s *Slot) bool {
			return yield(sources.Slot{
				Source: s.Source, Period: s.Period, State: s.State, Expected: e != nil && !s.Is(Unexpected),
				Late: s.Is(Late), Held: s.Is(Held), Unusual: s.Is(Unusual),
				Due: s.Due, Loaded: s.Loaded, Rows: s.Rows, Rejected: s.Rejected,
			})
		})
	}, nil
}
