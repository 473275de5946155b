package completeness

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// role is what a column says about the slot of its row.
type role uint8

const (
	unrelated role = 0
	isSource  role = 1 << iota
	isPeriod
	inPeriod // a date or time within the period
)

// roleOfStored tells a stored column's role from a sample. No schema says that the day of sampling follows the period
// while the day of birth does not.
func (f *filter) roleOfStored(column uint32, t schema.Type) role {
	if f.sample == nil {
		f.sample = f.Samples.get(f.Snap, f.Scan.Table, f.attendance)
	}
	switch {
	case t.IsText() && f.repeats(column, schema.VirtualSourceID):
		return isSource
	case t.IsText() && f.repeats(column, schema.VirtualPeriodID):
		return isPeriod
	case t.IsText():
		return unrelated
	}

	var dated, inside int64
	for i := range f.sample {
		seg := &f.sample[i]
		if b, ok := seg.Bound(column); ok && !b.Min.Null && !b.Max.Null {
			if dated += seg.Rows; followsPeriod(b, seg, f.attendance.Periods) {
				inside += seg.Rows
			}
		}
	}
	if 2*inside > dated { // some files have a mistyped date
		return inPeriod
	}
	return unrelated
}

// repeats reports whether a column equals a virtual one in all sampled segments where that has one value.
func (f *filter) repeats(column, virtual uint32) (found bool) {
	for i := range f.sample {
		seg := &f.sample[i]
		if v, ok := seg.VirtualBound(virtual); ok && v.Min.S != "" && v.Min.S == v.Max.S {
			if found = f.HoldsOnly(seg, column, v.Min.S); !found {
				return false
			}
		}
	}
	return found
}

// followsPeriod allows for time zones, and for a month's file that begins with the last days of the month before.
func followsPeriod(b schema.Bound, seg *schema.Segment, periods []sources.Period) bool {
	find := func(name schema.Value) (int, bool) {
		return slices.BinarySearchFunc(periods, name.S,
			func(p sources.Period, name string) int { return strings.Compare(p.Name, name) })
	}
	names, ok := seg.VirtualBound(schema.VirtualPeriodID)
	from, hasFrom := find(names.Min)
	to, hasTo := find(names.Max)
	if !ok || !hasFrom || !hasTo {
		return false
	}

	slack := 24*time.Hour + periods[from].End.Sub(periods[from].First)/5
	return b.Min.I >= valueAt(periods[from].First.Add(-slack), b.Min.Type) &&
		b.Max.I < valueAt(periods[to].End.Add(slack), b.Min.Type)
}

// valueAt returns the number that a DATE or TIMESTAMP stores for a time.
func valueAt(at time.Time, t schema.Type) int64 {
	if t.Kind == schema.Date {
		return schema.DayOf(at.UnixMicro())
	}
	return at.UnixMicro()
}

// timesIn returns the range of a DATE or TIMESTAMP within a period. Those who ask for January mean that of their zone,
// or that of the table's, which the console converts to UTC by itself. So the range is what the two have in common.
func (f *filter) timesIn(p *sources.Period, t schema.Type) schema.Bound {
	if f.tableZone == nil {
		name, _ := measure.ZoneOf(f.Snap, f.Scan.Table) // without one, the statement's stands in
		zone, err := expr.Location(name)
		if err != nil || zone == nil || zone.String() == "UTC" {
			zone = cmp.Or(f.Zone, time.UTC)
		}
		f.tableZone = zone
	}
	own, table := timesIn(p, t, cmp.Or(f.Zone, time.UTC)), timesIn(p, t, f.tableZone)
	own.Min.I, own.Max.I = max(own.Min.I, table.Min.I), min(own.Max.I, table.Max.I)
	return own
}

func timesIn(p *sources.Period, t schema.Type, zone *time.Location) schema.Bound {
	value := func(day time.Time) int64 {
		if t.Kind != schema.Date {
			day = time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, zone)
		}
		return valueAt(day, t)
	}
	return schema.Bound{Min: schema.IntValue(t, value(p.First)), Max: schema.IntValue(t, value(p.End)-1), Exact: true}
}
