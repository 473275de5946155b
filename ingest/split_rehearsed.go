package ingest

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/raft/catalog"
)

// Rehearsed is a part that a rehearsal would have loaded. The tests of later periods are compared with it, as they will
// be in the load. Otherwise nothing in a hospital's first year would have anything to differ from.
type Rehearsed struct {
	table, source, period string
	rows                  int64
	tests                 *drift.Summary
}

// noteRehearsed leaves out a part that would be held, since that does not count.
func (s *Split) noteRehearsed(p *part, r *Receipt) {
	if r == nil || !r.Rehearsal || r.State == StateHeld || p.tests == nil {
		return
	}
	s.rehearsed = append(s.rehearsed, Rehearsed{r.Table, r.Source, r.Period, r.Accepted, p.tests})
	s.rehearsed = slices.Delete(s.rehearsed, 0, max(len(s.rehearsed)-maxPeriodsBack, 0))
}

// Rehearsed returns the latest parts of a rehearsal, for SplitOptions.After.
func (s *Split) Rehearsed() []Rehearsed { return s.rehearsed }

// rehearsedBefore returns the parts that precede a receipt's period with no stored period in between, the latest first.
func (p *part) rehearsedBefore(r *Receipt, stored [][]*catalog.Delivery) []Rehearsed {
	earlier := slices.DeleteFunc(slices.Clone(p.after), func(e Rehearsed) bool {
		isNearer := func(d []*catalog.Delivery) bool {
			return precedes(e.period, d[0].Period) && !precedes(r.Period, d[0].Period)
		}
		return e.table != r.Table || e.source != r.Source || e.tests.Columns != p.tests.Columns ||
			!precedes(e.period, r.Period) || slices.ContainsFunc(stored, isNearer)
	})
	slices.SortStableFunc(earlier, func(a, b Rehearsed) int { return strings.Compare(b.period, a.period) })
	return earlier
}

func precedes(period, other string) bool {
	a, dated := calendar.Parse(period)
	b, alsoDated := calendar.Parse(other)
	return dated && alsoDated && a.First().Before(b.First())
}
