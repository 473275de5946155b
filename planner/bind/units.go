package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/units"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// currentView gives a standard view the columns that its table has today, as far as the principal may read them.
func (cat *catalog) currentView(v *schema.Table) *schema.Table {
	snap, ok := cat.snapshot.(measure.Snapshot)
	if !ok {
		return v
	}
	return measure.CurrentView(snap, v, func(t *schema.Table) map[uint32]bool {
		return cat.policy.View(v).Reader.Access(t).Hidden
	})
}

// checkMappingUnmasked refuses a standard view that would convert wrongly: a NULL factor means 1, and a NULL source
// means every hospital.
func (cat *catalog) checkMappingUnmasked(v *schema.Table) error {
	snap, ok := cat.snapshot.(measure.Snapshot)
	if !ok {
		return nil
	}
	mapping, ok := measure.MappingBehind(snap, v)
	if !ok {
		return nil
	}

	masks := cat.policy.View(v).Reader.Access(mapping).Masks
	for _, c := range measure.MappingColumnsOf(mapping) {
		if at := mapping.Column(c.Name); at >= 0 && masks[mapping.Columns[at].ID] != nil {
			return errs.New(errs.Denied, "access-denied", "view %q cannot convert, because column %q of its mapping "+
				"is masked", v.Name, c.Name).
				WithHint("ask a steward to drop that mask, or read the results as delivered")
		}
	}
	return nil
}

// noteUnits records what the columns of a table mean, for package units. A reader who cannot group by the unit is
// not told to, and so does not learn of a hidden column.
func (b *tableBinder) noteUnits(t *schema.Table, a Access) error {
	snap, ok := b.catalog.snapshot.(measure.Snapshot)
	if !ok {
		return nil
	}
	if b.totals.units == nil {
		b.totals.units = map[*schema.Table]units.Meaning{}
	}

	meaning := units.MeaningOf(snap, t)
	hasMeaning := len(meaning.Results) > 0 || meaning.Mapping
	meaning.Results = slices.DeleteFunc(meaning.Results, func(r measure.Result) bool {
		return a.Hidden[t.Columns[r.Value].ID]
	})
	meaning.Hide(func(column int) bool { return a.shows(t.Columns[column].ID) })
	// The owner of a view may see columns that are hidden where the reader names the table itself.
	if _, known := b.totals.units[t]; hasMeaning && (!known || !b.catalog.borrowed) {
		b.totals.units[t] = meaning
	}
	return measure.CheckStored(snap, t)
}

// shows reports whether a column is read as it is stored.
func (a Access) shows(column uint32) bool { return !a.Hidden[column] && a.Masks[column] == nil }
