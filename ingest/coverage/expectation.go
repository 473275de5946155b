package coverage

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Kind is the kind of catalog document that stores an Expectation.
const Kind = sources.ExpectationsKind

// Limits of an Expectation.
const (
	MaxSources = sources.MaxSources
	MaxSlots   = 1_000_000 // sources times periods
	MaxDueDay  = 3660
)

// Expectation describes the deliveries that a table should receive.
type Expectation struct {
	Sources []string `json:"sources,omitzero"`
	// AllSources expects every hospital on the list, also those that join later. Sources is then not stored.
	AllSources bool    `json:"all_sources,omitempty"`
	Periods    Periods `json:"periods"`
	// DueDay is the deadline in days after a period's end: 10 means the tenth of the next month.
	DueDay int `json:"due_day"`
	// HistoryBefore is when the import of past periods ended. What arrived earlier is not late.
	HistoryBefore time.Time `json:"history_before,omitzero"`
}

// Periods is a range of periods. Without To it extends to the latest complete period.
type Periods struct {
	From string `json:"from"`
	To   string `json:"to,omitempty"`
}

// Parse decodes and validates a stored Expectation.
func Parse(body string) (*Expectation, error) {
	e := &Expectation{}
	if err := json.Unmarshal([]byte(body), e); err != nil {
		return nil, errs.New(errs.Invalid, "bad-expectations", "the expectations cannot be read: %w", err)
	}
	return e, e.Check()
}

// Of returns a table's expectation with all its sources, or nil if it has none.
func Of(snap *catalog.Snapshot, t *schema.Table) (*Expectation, error) {
	doc, ok := snap.Document(Kind, t.ID, "")
	if !ok || t.Reference {
		return nil, nil
	}

	e, err := Parse(doc.Body)
	if err == nil && e.AllSources {
		e.Sources = sources.Codes(snap)
	}
	return e, err
}

// Only removes the sources that do not pass sees, and returns e, which may be nil.
func (e *Expectation) Only(sees func(source string) bool) *Expectation {
	if e != nil {
		e.Sources = slices.DeleteFunc(e.Sources, func(source string) bool { return !sees(source) })
	}
	return e
}

// Body is the inverse of Parse.
func (e *Expectation) Body() string {
	text, err := json.Marshal(e)
	if err != nil {
		panic("BUG: coverage: expectations do not marshal: " + err.Error())
	}
	return string(text)
}

// Check sorts the sources and validates the expectation.
func (e *Expectation) Check() error {
	bad := func(format string, args ...any) error {
		return errs.New(errs.Meaning, "bad-expectations", format, args...)
	}
	if e.AllSources {
		e.Sources = []string{}
	} else if len(e.Sources) == 0 || len(e.Sources) > MaxSources {
		return bad("the number of sources is %d; it must be 1 to %d, unless all_sources is set",
			len(e.Sources), MaxSources)
	}

	slices.Sort(e.Sources)
	for i, s := range e.Sources {
		if s == "" || len(s) > 256 {
			return bad("a source has %d bytes, 1 to 256 are allowed", len(s))
		}
		if i > 0 && s == e.Sources[i-1] {
			return bad("source %q is listed twice", s)
		}
	}

	if e.DueDay < 1 || e.DueDay > MaxDueDay {
		return bad("due_day=%d is not 1 to %d: it counts the days after a period's end", e.DueDay, MaxDueDay)
	}

	from, ok := calendar.Parse(e.Periods.From)
	if !ok {
		return bad("periods.from=%q is not a period; write it like 2025, 2025-Q1, 2025-01, 2025-W05 or 2025-01-31",
			e.Periods.From)
	}
	if e.Periods.To == "" {
		return nil
	}

	to, ok := calendar.Parse(e.Periods.To)
	if !ok || to.Unit() != from.Unit() || to.First().Before(from.First()) {
		return bad("periods.to=%q is not a %s at or after %s", e.Periods.To, from.Unit(), from)
	}
	_, err := e.periods(to.End())
	return err
}

// periods lists the expected periods: the whole range if it is bounded, otherwise the periods complete by now.
func (e *Expectation) periods(now time.Time) ([]calendar.Period, error) {
	p, _ := calendar.Parse(e.Periods.From)
	last, bounded := calendar.Parse(e.Periods.To)
	var out []calendar.Period
	for ; ; p = p.Add(1) {
		if bounded && p.First().After(last.First()) || !bounded && p.End().After(now) {
			return out, nil
		}
		if (len(out)+1)*max(1, len(e.Sources)) > MaxSlots {
			return nil, errs.New(errs.Limit, "too-many-slots", "%d sources from %s on are more than %d slots",
				len(e.Sources), e.Periods.From, MaxSlots).
				WithHint("start later, or set periods.to")
		}
		out = append(out, p)
	}
}

// Due returns a period's deadline.
func (e *Expectation) Due(p calendar.Period) time.Time { return p.End().AddDate(0, 0, e.DueDay) }
