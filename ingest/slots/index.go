package slots

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
)

// Index remembers the non-canonical period names in each table. The zero value is ready to use. A later snapshot
// serves an earlier one too, because the catalog never drops a delivery's record while its table exists.
type Index struct {
	mu     sync.Mutex
	tables map[uint32]*tableIndex
}

type tableIndex struct {
	version   uint64              // the catalog index that was read
	spellings map[string][]string // by canonical name
}

// Resolve returns the slot to load a period into: the one with the latest live data under any spelling, or else the
// canonical one. stale lists further slots with live data, in which the period is already doubled. Slots that are
// stored under another source name count only if that is allowed.
func (x *Index) Resolve(
	snap *catalog.Snapshot, table uint32, source, period string, allowed func(source string) bool,
) (slot catalog.Slot, stale []catalog.Slot) {
	p, ok := calendar.Parse(period)
	if !ok {
		return named(source, period), nil
	}

	candidates := slices.DeleteFunc(missplit(source, period), func(s catalog.Slot) bool { return !allowed(s.Source) })
	candidates = append(candidates, named(source, p.String()))
	for _, spelling := range x.spellings(snap, table, p.String()) {
		candidates = append(candidates, named(source, spelling))
	}

	var live []*catalog.Delivery
	for _, c := range candidates {
		for _, d := range slices.Backward(snap.Slot(table, c.Source, c.Period)) {
			if d.RecordsIn > 0 {
				live = append(live, d)
				break
			}
		}
	}
	if len(live) == 0 {
		if held := Held(snap, table, source, p.String()); len(held) > 0 {
			return held[0].Slot(), nil // or its approval would double the period
		}
		return named(source, p.String()), nil
	}

	slices.SortStableFunc(live, func(a, b *catalog.Delivery) int { return cmp.Compare(b.LoadedAt, a.LoadedAt) })
	for _, d := range live[1:] {
		stale = append(stale, d.Slot())
	}
	return live[0].Slot(), stale
}

func named(source, period string) catalog.Slot {
	return catalog.Slot{Source: source, Period: period, Named: true}
}

// Held lists the deliveries of a source that await approval for a period, under any spelling.
func Held(snap *catalog.Snapshot, table uint32, source, period string) (held []*catalog.Delivery) {
	for _, h := range snap.HeldOf(table) {
		if d := &h.Delivery; !h.Rejected && d.Source == source && calendar.Same(d.Period, period) {
			held = append(held, d)
		}
	}
	return held
}

// missplit returns the slots that earlier releases derived from a file name whose period contains the pattern's
// separator: H1_2025_01.csv became source H1_2025 and period 01.
func missplit(source, period string) (list []catalog.Slot) {
	for _, separator := range []string{"_", "-", ".", " "} {
		for _, text := range []string{period, strings.ReplaceAll(calendar.Canonical(period), "-", separator)} {
			i := strings.LastIndex(text, separator)
			if i < 0 {
				continue
			}
			slot := named(source+separator+text[:i], text[i+1:])
			_, yearly := calendar.Parse(slot.Period)
			genuine := yearly && !strings.ContainsFunc(text, unicode.IsLetter) // WARD_01 and 2025
			if !genuine && !slices.Contains(list, slot) {
				list = append(list, slot)
			}
		}
	}
	return list
}

func (x *Index) spellings(snap *catalog.Snapshot, table uint32, canonical string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()

	t := x.tables[table]
	if t == nil {
		if x.tables == nil || len(x.tables) >= maxTables {
			x.tables = map[uint32]*tableIndex{}
		}
		t = &tableIndex{}
		x.tables[table] = t
	}
	if snap.Index() > t.version {
		t.update(snap, table)
	}
	return t.spellings[canonical]
}

// maxTables bounds an Index, which does not learn of dropped tables. It starts over when full.
const maxTables = 10_000

func (t *tableIndex) update(snap *catalog.Snapshot, table uint32) {
	t.spellings = map[string][]string{}
	for period := range snap.Periods(table) {
		if name := calendar.Canonical(period); name != period {
			t.spellings[name] = append(t.spellings[name], period)
		}
	}
	t.version = snap.Index()
}
