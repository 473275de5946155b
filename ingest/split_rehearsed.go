package ingest

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
)

// Rehearsed is a part that a rehearsal would have loaded. Later periods are compared with it, as they will be in the
// load. Otherwise nothing in a hospital's first year would have anything to differ from.
type Rehearsed struct {
	receipt *Receipt       // only what comparisons read
	tests   *drift.Summary // nil if the table declares none
	adds    bool           // the period keeps its stored deliveries
}

func (c *conversion) asRehearsed(r *Receipt) *Rehearsed {
	kept := &Receipt{
		Table: r.Table, Source: r.Source, Period: r.Period, Accepted: r.Accepted,
		Columns: slices.Clone(r.Columns), Record: r.Record,
	}
	return &Rehearsed{receipt: kept, tests: c.tests, adds: !c.ld.req.replaces()}
}

// loadAfter loads or rehearses a part that follows those of a split.
func (s *splitting) loadAfter(ctx context.Context, p *part, out *Split) PartOutcome {
	p.after = slices.Concat(s.opts.After, out.rehearsed)
	outcome := s.load(ctx, p)
	out.noteRehearsed(p, outcome.Receipt)
	p.after, p.rehearsed = nil, nil
	return outcome
}

// noteRehearsed leaves out a part that would be held, since that does not count.
func (s *Split) noteRehearsed(p *part, r *Receipt) {
	if r == nil || r.State == receipt.StateHeld || p.rehearsed == nil {
		return
	}
	s.rehearsed = append(s.rehearsed, *p.rehearsed)
	s.rehearsed = slices.Delete(s.rehearsed, 0, max(len(s.rehearsed)-maxPeriodsBack, 0))
}

// Rehearsed returns the latest parts of a rehearsal, for SplitOptions.After.
func (s *Split) Rehearsed() []Rehearsed { return s.rehearsed }

// rehearsedBefore returns the parts of a receipt's source that precede its period, the latest first.
func (c *conversion) rehearsedBefore(r *Receipt) []Rehearsed {
	if c.ld.req.part == nil || !r.Rehearsal {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(c.ld.req.part.after), func(e Rehearsed) bool {
		return e.receipt.Table != r.Table || e.receipt.Source != r.Source || !precedes(e.receipt.Period, r.Period)
	})
	slices.SortStableFunc(earlier, func(a, b Rehearsed) int {
		return strings.Compare(b.receipt.Period, a.receipt.Period)
	})
	return earlier
}

// rehearsedTests keeps those of them whose tests can be compared, with no stored period in between.
func (c *conversion) rehearsedTests(r *Receipt, stored [][]*catalog.Delivery) []Rehearsed {
	return slices.DeleteFunc(c.rehearsedBefore(r), func(e Rehearsed) bool {
		isNearer := func(d []*catalog.Delivery) bool {
			return precedes(e.receipt.Period, d[0].Period) && !precedes(r.Period, d[0].Period)
		}
		return e.tests == nil || e.tests.Columns != c.tests.Columns || slices.ContainsFunc(stored, isNearer)
	})
}

func precedes(period, other string) bool {
	a, dated := calendar.Parse(period)
	b, alsoDated := calendar.Parse(other)
	return dated && alsoDated && a.First().Before(b.First())
}
