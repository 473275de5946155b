package lifecycle

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Propose returns the rule for new limits, and what it would do.
func Propose(snap *catalog.Snapshot, t *schema.Table, l Limits, now time.Time) (Rule, *Report, error) {
	if err := l.validate(t); err != nil {
		return Rule{}, nil, err
	}
	if l.Unit == "" {
		l.Unit = usualUnit(snap, t.ID)
	}

	r, _ := Of(snap, t.ID) // the new limits replace a damaged rule
	r.Limits, r.Since = l, snap.Index()
	r.Unconfirmed = nil
	r.Keep(r.Horizons(snap, t.ID, now).Kept, snap.Index())
	return r, Survey(snap, t.ID, r, now), nil
}

// Set stores new limits. If they retire periods, confirm must come from a report that showed just those.
func Set(ctx context.Context, cat tables.Catalog, t *schema.Table, l Limits, confirm string) (*Report, error) {
	r, report, err := Propose(cat.Snapshot(), t, l, time.Now())
	if err != nil {
		return nil, err
	}
	if confirm != report.Confirm && report.Confirm != "" {
		return nil, errs.New(errs.Conflict, errcode.RetentionUnconfirmed,
			"keep_periods=%d would retire periods of table %q that no dry run has shown; nothing was changed",
			*l.KeepPeriods, t.Name).
			WithHint("send it with dry_run=1 to see what would go, then with the confirm= of that answer")
	}

	doc := catalog.Document{Kind: catalog.LifecycleKind, Table: t.ID, Body: r.Body()}
	return report, tables.PutDocument(ctx, cat, doc)
}

// units are ordered so that a tie goes to the month.
func units() []calendar.Unit {
	return []calendar.Unit{calendar.Month, calendar.Year, calendar.Quarter, calendar.Week, calendar.Day}
}

func (l Limits) validate(t *schema.Table) error {
	invalid := func(format string, args ...any) error {
		return errs.New(errs.Meaning, "bad-lifecycle", format, args...)
	}
	switch {
	case l.LocalPeriods != nil && *l.LocalPeriods < 0:
		return invalid("local_periods is %d, but must be 0 or more; without it all stay on disk", *l.LocalPeriods)
	case l.KeepPeriods != nil && *l.KeepPeriods < 1:
		return invalid("keep_periods is %d, but must be 1 or more; without it all are kept", *l.KeepPeriods)
	case l.Unit != "" && !slices.Contains(units(), l.Unit):
		return invalid("unit %.20q is not one of %v", l.Unit, units())
	case l.KeepPeriods != nil && t.Summary:
		return invalid("%q is a materialized view, which keeps the periods that its table keeps", t.Name)
	case l.KeepPeriods != nil && t.Release:
		return invalid("%q is a release, which only ALTER RELEASE changes", t.Name)
	case l.KeepPeriods != nil && t.Reference:
		return invalid("%q is a reference table, whose rows do not age", t.Name)
	}
	return t.CheckNotAttached("Assay neither moves nor deletes them")
}

// usualUnit returns the unit that a table's rule has, or else that of most deliveries.
func usualUnit(snap *catalog.Snapshot, table uint32) calendar.Unit {
	if r, err := Of(snap, table); err == nil && (r.IsSet() || r.Unconfirmed != nil) {
		return r.Unit
	}
	deliveries := map[calendar.Unit]int{}
	for p, n := range livePeriods(snap, table) {
		deliveries[p.Unit()] += n
	}
	return slices.MaxFunc(units(), func(a, b calendar.Unit) int { return deliveries[a] - deliveries[b] })
}
