package admin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Scope limits verify and repair. The zero value is everything.
type Scope struct {
	Table   uint32   `json:"table,omitempty"`
	Periods []string `json:"periods,omitempty"` // each a period, or FIRST..LAST
}

// NewScope checks a table's name and a list of periods with commas between them. Either may be empty.
func NewScope(view *catalog.Snapshot, table, periods string) (s Scope, _ error) {
	if t, ok := view.Table(table); ok {
		s.Table = t.ID
	} else if table != "" {
		return s, errs.New(errs.NotFound, "unknown-table", "there is no table %q", table)
	}
	if periods == "" {
		return s, nil
	}

	// A mistyped period would otherwise pass as verified.
	entries := slices.Collect(view.AllDeliveries())
	for period := range strings.SplitSeq(periods, ",") {
		one := Scope{s.Table, []string{strings.TrimSpace(period)}}
		if !slices.ContainsFunc(entries, func(d *catalog.Delivery) bool { return one.Covers(view, d) }) {
			return s, errs.New(errs.Invalid, "bad-parameter", "no delivery has the period %q", period).
				WithHint("write 2025-01, a year such as 2025, or 2025-01..2025-06")
		}
		s.Periods = append(s.Periods, one.Periods...)
	}
	return s, nil
}

// IsWhole reports whether the scope is everything.
func (s Scope) IsWhole() bool { return s.Table == 0 && len(s.Periods) == 0 }

// Covers reports whether a delivery or compaction has rows within the scope.
func (s Scope) Covers(view *catalog.Snapshot, d *catalog.Delivery) bool {
	if s.Table != 0 && d.Table != s.Table {
		return false
	}
	if len(s.Periods) == 0 || !d.Compaction {
		return len(s.Periods) == 0 || s.hasPeriod(d.Period)
	}
	for seg := range view.SegmentsOf(d.ID) {
		if slices.ContainsFunc(seg.Parts, func(p schema.Part) bool { return s.hasPeriod(p.Period) }) {
			return true
		}
	}
	return false
}

func (s Scope) hasPeriod(name string) bool {
	period, dated := calendar.Parse(name)
	return slices.ContainsFunc(s.Periods, func(wanted string) bool {
		from, to, _ := strings.Cut(wanted, "..")
		first, hasFirst := calendar.Parse(from)
		last, hasLast := calendar.Parse(cmp.Or(to, from))
		if !dated || !hasFirst || !hasLast {
			return wanted == name
		}
		return period.End().After(first.First()) && period.First().Before(last.End())
	})
}
