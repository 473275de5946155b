package check

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
)

// Rehearsed is a part that a rehearsal would have loaded. Later periods are compared with it, as they will be in the
// load. Otherwise nothing in a hospital's first year would have anything to differ from.
type Rehearsed struct {
	receipt *receipt.Receipt // only what comparisons read
	tests   *drift.Summary   // nil if the table declares none
	adds    bool             // the period keeps its stored deliveries
}

// AsRehearsed returns what later parts of a rehearsal need to be compared with the file, whose receipt is r.
func (f *File) AsRehearsed(r *receipt.Receipt) *Rehearsed {
	kept := &receipt.Receipt{
		Table: r.Table, Source: r.Source, Period: r.Period, Accepted: r.Accepted,
		Columns: slices.Clone(r.Columns), Record: r.Record,
	}
	return &Rehearsed{receipt: kept, tests: f.Tests, adds: !f.Replaces}
}

// rehearsedBefore returns the parts of a receipt's source that precede its period, the latest first.
func (f *File) rehearsedBefore(r *receipt.Receipt) []Rehearsed {
	if !r.Rehearsal {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(f.Rehearsed), func(e Rehearsed) bool {
		return e.receipt.Table != r.Table || e.receipt.Source != r.Source || !precedes(e.receipt.Period, r.Period)
	})
	slices.SortStableFunc(earlier, func(a, b Rehearsed) int {
		return strings.Compare(b.receipt.Period, a.receipt.Period)
	})
	return earlier
}

// rehearsedTests returns the earlier rehearsed parts whose tests can be compared with the file's, and which no stored
// period separates from it.
func (f *File) rehearsedTests(r *receipt.Receipt, stored [][]*catalog.Delivery) []Rehearsed {
	return slices.DeleteFunc(f.rehearsedBefore(r), func(e Rehearsed) bool {
		isNearer := func(d []*catalog.Delivery) bool {
			return precedes(e.receipt.Period, d[0].Period) && !precedes(r.Period, d[0].Period)
		}
		return e.tests == nil || e.tests.Columns != f.Tests.Columns || slices.ContainsFunc(stored, isNearer)
	})
}

func precedes(period, other string) bool {
	a, dated := calendar.Parse(period)
	b, alsoDated := calendar.Parse(other)
	return dated && alsoDated && a.First().Before(b.First())
}
