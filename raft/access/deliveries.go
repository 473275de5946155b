package access

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// SeesDelivery reports whether the principal may see the deliveries of a source, with their receipts.
func (r *Rights) SeesDelivery(t *schema.Table, source string) bool {
	return r.DeliveryFilter(t)(source)
}

// DeliveryFilter is SeesDelivery for many deliveries. Receipts count rows and quote values, so they are for those who
// load or approve the source, and for those who may read all of its rows and columns anyway.
func (r *Rights) DeliveryFilter(t *schema.Table) func(source string) bool {
	return r.sourceFilter(t, Part.hasAllColumns)
}

// CoverageFilter returns a test for the sources of which the principal may learn the delivered periods and their
// numbers of rows, as it could by grouping the table.
func (r *Rights) CoverageFilter(t *schema.Table) func(source string) bool {
	return r.sourceFilter(t, Part.showsSlots)
}

// AttendanceFilter returns a test for the sources of which the principal may learn whether their files have arrived.
// Unlike CoverageFilter it holds under opt-outs, which a number of rows would give away, and an arrival does not.
func (r *Rights) AttendanceFilter(t *schema.Table) func(source string) bool {
	covered, parts := r.CoverageFilter(t), r.Table(t).Parts
	return func(source string) bool {
		return covered(source) || slices.ContainsFunc(parts, func(p Part) bool {
			p.OptOuts = false
			reaches := len(p.Sources) == 0 || slices.Contains(p.Sources, source)
			return reaches && p.hasWholeDeliveries() && p.showsSlots()
		})
	}
}

func (p Part) showsSlots() bool {
	return p.ShowsInClear(schema.VirtualSourceID) && p.ShowsInClear(schema.VirtualPeriodID)
}

// RawLineFilter returns a test for the sources whose rejected and skipped lines the principal may read. They hold what
// never reached the table, such as a name that the mapping drops, so SELECT does not suffice.
func (r *Rights) RawLineFilter(t *schema.Table) func(source string) bool {
	load, approve := r.held(Load, t), r.held(Approve, t)
	return func(source string) bool { return load.has(source) || approve.has(source) }
}

func (r *Rights) sourceFilter(t *schema.Table, hasColumns func(Part) bool) func(source string) bool {
	view := r.Table(t)
	read := reach{all: view.Whole()}
	for _, p := range view.Parts {
		if p.hasWholeDeliveries() && hasColumns(p) {
			read = reach{read.all || len(p.Sources) == 0, union(read.sources, p.Sources)}
		}
	}

	delivers := r.RawLineFilter(t)
	return func(source string) bool { return delivers(source) || read.has(source) }
}
