package renumber

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/schema"
)

func (f *Finder) isUpdate(d *catalog.Delivery) bool {
	if d.Changed.IsZero() || len(d.Replaced) != 1 {
		return false
	}
	change, _ := f.Snap.Change(d.Changed)
	return change.Kind == "update"
}

// updatedFrom returns the delivery from which an UPDATE has made another. It is nil if that has expired.
func (f *Finder) updatedFrom(d *catalog.Delivery) *catalog.Delivery {
	if !f.isUpdate(d) {
		return nil
	}
	if old, ok := f.Snap.Delivery(d.Replaced[0]); ok && !old.Purged {
		return old
	}
	return nil
}

// eachUpdate visits the UPDATEs that are still in force, the latest first, with the delivery before and after each.
// It skips those that Finder.mixUps lists, and those that concern no wanted patient. others returns further patients
// whose changed rows are needed, even if they have kept their number.
func (f *Finder) eachUpdate(
	ctx context.Context, h *History, others func(updated *catalog.Delivery) map[Patient]bool,
	visit func(old, updated *catalog.Delivery, changed []group),
) error {
	updates := slices.DeleteFunc(slices.Clone(h.suspects), func(d *catalog.Delivery) bool {
		return f.updatedFrom(d) == nil
	})
	slices.SortFunc(updates, func(a, b *catalog.Delivery) int {
		first, _ := f.Snap.Change(a.Changed)
		second, _ := f.Snap.Change(b.Changed)
		return cmp.Compare(second.Index, first.Index)
	})

	mixUps := f.mixUps()
	added := map[schema.ID]unpairedRows{} // by file
	for _, d := range updates {
		old := f.updatedFrom(d)
		rec, err := f.recordOrWorkOut(ctx, old, d) // without one, even a skipped statement keeps its period suspect
		if err != nil {
			return err
		}
		if isReverted := old.Superseded != d.ID; isReverted || slices.Contains(mixUps, old.Removed) {
			continue
		}

		file := f.Snap.FirstVersion(d).ID
		if added[file] == nil {
			added[file] = unpairedRows{}
		}
		followed := others(d)
		if len(followed) == 0 && len(added[file]) == 0 && !f.mayConcern(rec) {
			continue
		}
		groups, known := h.changes[d.ID]
		if !known || len(followed) > 0 {
			if groups, err = f.changesOf(ctx, f.comparisonOf(old, d), rec, followed); err != nil {
				return err
			}
		}
		if len(followed) == 0 {
			h.changes[d.ID] = groups
		}
		if erasure.Requested(f.Snap) > 0 {
			if groups, err = added[file].bridge(ctx, f, f.comparisonOf(old, d), followed, groups); err != nil {
				return err
			}
		}
		visit(old, d, groups)
	}
	return nil
}

// changesOf is difference for the wanted patients and some others. It uses a record to read only their partners.
func (f *Finder) changesOf(ctx context.Context, c comparison, rec *record, others map[Patient]bool) ([]group, error) {
	followed := func(p Patient) bool { return others[p] || f.Wanted(p) }
	if rec.Any {
		return f.difference(ctx, c, followed, nil)
	}

	numbers := maps.Clone(f.wantedHashes())
	if f.Identifiers == nil && !rec.isEmpty() {
		err := f.eachRow(ctx, c.table, slices.Concat(c.sides[:]...), false, f.Wanted, func(r row) {
			numbers[f.hash(r.Identifier)] = true
		})
		if err != nil {
			return nil, err
		}
	}
	for p := range others {
		numbers[f.hash(p.Identifier)] = true
	}

	involved := rec.linkedTo(numbers)
	for p := range others {
		involved[f.hash(p.Identifier)] = true
	}
	if len(involved) == 0 {
		return nil, nil
	}
	return f.difference(ctx, c, followed, func(p Patient) bool { return involved[f.hash(p.Identifier)] })
}

// earlierByUpdate walks back through the UPDATEs of each file.
func (f *Finder) earlierByUpdate(ctx context.Context, h *History, e *Earlier) error {
	fates := map[schema.ID]map[version]bool{} // by file: whether a changed row has ended up with a wanted patient
	patientsWithFates := func(d *catalog.Delivery) map[Patient]bool {
		patients := map[Patient]bool{}
		for v := range fates[f.Snap.FirstVersion(d).ID] {
			patients[v.Patient] = true
		}
		return patients
	}
	return f.eachUpdate(ctx, h, patientsWithFates, func(old, d *catalog.Delivery, groups []group) {
		t := f.definitionOf(old)
		file := f.Snap.FirstVersion(d).ID
		later := fates[file]
		endsWanted := func(r row) bool {
			if fate, known := later[contentOf(r)]; known {
				return fate
			}
			return f.Wanted(r.Patient)
		}
		fates[file] = map[version]bool{}
		maps.Copy(fates[file], later)

		for _, g := range groups {
			wanted := countRows(g.after, endsWanted)
			isTheirs := wanted == len(g.after) && wanted == len(g.before)
			if !isTheirs {
				e.Unpaired += int64(wanted)
			}
			for _, r := range g.before {
				if isTheirs == f.Wanted(r.Patient) {
					delete(fates[file], contentOf(r))
					continue
				}
				fates[file][contentOf(r)] = isTheirs
				if isTheirs {
					r.delivery = old
					e.add(r, t, version{content: r.content}, old.Removed)
				}
			}
		}
	})
}
