package renumber

import (
	"cmp"
	"maps"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// History is the retained deliveries of one source. It serves only the Finder that has made it.
type History struct {
	all []*catalog.Delivery
	// suspects are those of the periods in which the catalog cannot rule out that a result has passed from or to a
	// wanted patient.
	suspects []*catalog.Delivery
	// shelved are those of the other periods whose shelves have versions from before an UPDATE, which may have expired.
	shelved []*catalog.Delivery

	shared map[version][]row // see Finder.sharedResults; nil until it has run
	// changes has the groups of the wanted patients, by the deliveries that UPDATEs have made.
	changes map[schema.ID][]group
}

// Version changes whenever Finder.Earlier may find other numbers for the same patients.
func (h *History) Version() (sum uint64) {
	for _, d := range slices.Concat(h.suspects, h.shelved) {
		sum += xxh3.HashSeed(d.ID[:], d.Removed+d.Patched)
	}
	return sum
}

// Histories returns, of the sources that pass a test, those in which a result may have passed from or to a wanted
// patient. It reads no rows.
func (f *Finder) Histories(concerned func(source string) bool) map[string]*History {
	slots := map[catalog.Slot][]*catalog.Delivery{}
	for d := range f.Snap.DeliveriesWhere(f.Table.ID, concerned) {
		if !d.Purged {
			slots[d.Slot()] = append(slots[d.Slot()], d)
		}
	}

	concerns := map[schema.ID]bool{} // by change; a statement has one record for all its deliveries
	mayMoveWanted := func(d *catalog.Delivery) bool {
		if f.updatedFrom(d) == nil {
			return false
		}
		if verdict, known := concerns[d.Changed]; known {
			return verdict
		}
		rec := f.recordOf(d)
		verdict := f.mayConcern(rec)
		if rec != nil && !rec.workedOut {
			concerns[d.Changed] = verdict
		}
		return verdict
	}

	histories := map[string]*History{}
	for slot, deliveries := range slots {
		h := cmp.Or(histories[slot.Source], &History{changes: map[schema.ID][]group{}})
		histories[slot.Source] = h
		h.all = append(h.all, deliveries...)
		if slices.ContainsFunc(deliveries, mayMoveWanted) {
			h.suspects = append(h.suspects, deliveries...)
		} else if f.Table.HasKey() {
			f.addKeyed(h, slices.DeleteFunc(deliveries, f.wasUpdated))
		}
	}
	maps.DeleteFunc(histories, func(_ string, h *History) bool { return len(h.suspects)+len(h.shelved) == 0 })
	return histories
}

// wasUpdated reports whether an UPDATE has replaced a delivery. If that has moved no wanted patient's rows, the next
// version tells as much about them.
func (f *Finder) wasUpdated(d *catalog.Delivery) bool {
	next, ok := f.Snap.Delivery(d.Superseded)
	return ok && !next.Purged && f.isUpdate(next)
}

// addKeyed adds a slot of a table with a key, if a file or an expired UPDATE may have given a result another patient.
func (f *Finder) addKeyed(h *History, slot []*catalog.Delivery) {
	mayBeCorrected := func(d *catalog.Delivery) bool {
		isOtherFile := func(o *catalog.Delivery) bool { return o.LoadedAt != d.LoadedAt }
		return d.Removed != 0 && slices.ContainsFunc(slot, isOtherFile) || supersede.IsReassigned(f.Snap, f.Table, d)
	}
	mayNameOthers := func(s schema.Segment) bool { return s.Shelf() == schema.Updated || s.Shelf() == schema.Repeated }
	hasEarlierVersions := func(d *catalog.Delivery) bool {
		return (d.Shelves || d.Borrows) && slices.ContainsFunc(f.Snap.RowsOf(d.ID), mayNameOthers)
	}

	switch {
	case slices.ContainsFunc(slot, mayBeCorrected):
		h.suspects = append(h.suspects, slot...)
	case slices.ContainsFunc(slot, hasEarlierVersions):
		h.shelved = append(h.shelved, slot...)
	}
}
