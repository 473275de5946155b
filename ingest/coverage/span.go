package coverage

import (
	"iter"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// span is the time from the start of a source's first period to the end of its last. A zero time sets no bound.
type span struct{ first, end time.Time }

// spansOf returns the spans of the listed sources that have one. A source that has delivered before its first period
// counts from that delivery, or the gaps in between would pass as complete.
func spansOf(listed iter.Seq2[sources.Source, error], loaded iter.Seq[slotName]) map[string]span {
	spans := map[string]span{}
	for s, err := range listed {
		if err != nil {
			continue // without a span, every period is expected of the source
		}
		var active span
		if p, ok := calendar.Parse(s.FirstPeriod); ok {
			active.first = p.First()
		}
		if p, ok := calendar.Parse(s.LastPeriod); ok {
			active.end = p.End()
		}
		if active != (span{}) {
			spans[s.Code] = active
		}
	}

	starts := map[string]time.Time{} // zero for a period that is only a name
	for n := range loaded {
		if _, known := starts[n.period]; !known {
			starts[n.period] = time.Time{}
			if p, ok := calendar.Parse(n.period); ok {
				starts[n.period] = p.First()
			}
		}
		if start, active := starts[n.period], spans[n.source]; !start.IsZero() && start.Before(active.first) {
			spans[n.source] = span{start, active.end}
		}
	}
	return spans
}

// entriesOf is sources.All for some codes.
func entriesOf(snap *catalog.Snapshot, codes []string) iter.Seq2[sources.Source, error] {
	return func(yield func(sources.Source, error) bool) {
		for _, code := range codes {
			if s, isListed, err := sources.Get(snap, code); isListed && !yield(s, err) {
				return
			}
		}
	}
}

// loadedIn yields the slots that have a live delivery.
func loadedIn(have map[slotName]*slotTotals) iter.Seq[slotName] {
	return func(yield func(slotName) bool) {
		for name, totals := range have {
			if totals.live && !yield(name) {
				return
			}
		}
	}
}

// overlaps compares times, because one list serves tables of weeks and tables of years.
func (s span) overlaps(first, end time.Time) bool {
	return (s.first.IsZero() || end.After(s.first)) && (s.end.IsZero() || first.Before(s.end))
}

// CheckSource validates an entry for the list of hospitals, and brings it into the form that is stored.
func CheckSource(s *sources.Source) error {
	s.Name, s.Contacts = strings.TrimSpace(s.Name), sources.TidyContacts(s.Contacts)
	if err := s.Check(); err != nil {
		return err
	}

	for _, text := range []*string{&s.FirstPeriod, &s.LastPeriod} {
		p, ok := calendar.Parse(*text)
		switch {
		case ok:
			*text = p.String()
		case *text != "":
			return sources.ErrBad("%.40q of hospital %q is not an unambiguous period", *text, s.Code).
				WithHint("write it like 2025, 2025-Q1, 2025-01, 2025-W05 or 2025-01-31")
		}
	}

	first, hasFirst := calendar.Parse(s.FirstPeriod)
	last, hasLast := calendar.Parse(s.LastPeriod)
	if hasFirst && hasLast && !last.End().After(first.First()) {
		return sources.ErrBad("the last period of hospital %q, %s, is before its first, %s", s.Code, last, first)
	}
	return nil
}

// ExpectedCounter returns a function that counts the sources from which a period is expected.
func (e *Expectation) ExpectedCounter(snap *catalog.Snapshot, table uint32) func(period string) int {
	spans, counts := spansOf(sources.All(snap), loadedIn(totalsBySlot(snap, table, anySource))), map[string]int{}
	return func(period string) int {
		if n, ok := counts[period]; ok {
			return n
		}
		p, _ := calendar.Parse(period)
		for _, source := range e.Sources {
			if spans[source].overlaps(p.First(), p.End()) {
				counts[period]++
			}
		}
		return counts[period]
	}
}

// Owing lists the sources from which a period is expected, and that have sent nothing for it that is live or held.
func (e *Expectation) Owing(snap *catalog.Snapshot, t *schema.Table, p calendar.Period) (owing []string, _ error) {
	from, _ := calendar.Parse(e.Periods.From)
	last, bounded := calendar.Parse(e.Periods.To)
	rule, err := lifecycle.Of(snap, t.ID)
	if err != nil {
		return nil, err
	}
	if p.First().Before(from.First()) || bounded && p.First().After(last.First()) || rule.HasRetired(p.String()) {
		return nil, nil
	}

	have := totalsBySlot(snap, t.ID, anySource)
	spans := spansOf(sources.All(snap), loadedIn(have))
	for _, source := range e.Sources {
		sent := have[slotName{source, p.String()}]
		if spans[source].overlaps(p.First(), p.End()) && (sent == nil || !sent.live && !sent.held) {
			owing = append(owing, source)
		}
	}
	return owing, nil
}

// Overdue returns the missing periods of each source that has any, oldest first.
func (e *Expectation) Overdue(
	snap *catalog.Snapshot, t *schema.Table, now time.Time,
) (map[string][]calendar.Period, error) {
	slots, err := Report(snap, t, e, now)
	if err != nil {
		return nil, err
	}
	overdue := map[string][]calendar.Period{}
	for s := range slots {
		if s.State == Missing {
			p, _ := calendar.Parse(s.Period)
			overdue[s.Source] = append(overdue[s.Source], p)
		}
	}
	return overdue, nil
}
