package renumber

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// earlierByKey adds the versions that share their key with a result of a wanted patient.
func (f *Finder) earlierByKey(ctx context.Context, h *History, e *Earlier) error {
	results, err := f.sharedResults(ctx, h)
	if err != nil {
		return err
	}
	for id, rows := range results {
		former := f.formerPatients(rows)
		for _, r := range rows {
			if former[r.Patient] {
				e.add(r, f.definitionOf(r.delivery), id, countedUntil(rows, r.Patient))
			}
		}
	}
	return nil
}

// sharedResults returns all versions of the results that have had both a wanted patient and another one.
// The versions before and after a commit that Finder.mixUps lists count as different results.
func (f *Finder) sharedResults(ctx context.Context, h *History) (_ map[version][]row, err error) {
	if h.shared == nil {
		if h.shared, err = f.readSharedResults(ctx, h); err != nil {
			return nil, err
		}
	}
	return f.splitAtMixUps(h.shared), nil
}

func (f *Finder) readSharedResults(ctx context.Context, h *History) (map[version][]row, error) {
	whole := f.keyHasSubject()
	results, err := f.unsettledResults(ctx, h.shelved)
	if err != nil {
		return nil, err
	}
	err = f.eachRowOf(ctx, h.suspects, whole, f.Wanted, func(r row) { results[resultOf(r, whole)] = nil })
	if err != nil {
		return nil, err
	}
	delete(results, version{}) // rows without a key

	// The other periods are read only for a result that has had two patients, which is rare.
	first := slices.Concat(h.suspects, h.shelved)
	isFirst := func(d *catalog.Delivery) bool { return slices.Contains(first, d) }
	others := slices.DeleteFunc(slices.Clone(h.all), isFirst)
	for _, deliveries := range [][]*catalog.Delivery{first, others} {
		if len(results) == 0 {
			break
		}
		err := f.eachRowOf(ctx, deliveries, whole, nil, func(r row) {
			id := resultOf(r, whole)
			if rows, ok := results[id]; ok {
				results[id] = append(rows, r)
			}
		})
		if err != nil {
			return nil, err
		}
		maps.DeleteFunc(results, func(_ version, rows []row) bool {
			return !slices.ContainsFunc(rows, func(r row) bool { return !f.Wanted(r.Patient) })
		})
	}
	return results, nil
}

// unsettledResults returns the wanted patients' results in History.shelved that may have had another patient, without
// their rows. That leaves out a result that counts for a wanted patient, and has no other patient on a shelf.
func (f *Finder) unsettledResults(ctx context.Context, deliveries []*catalog.Delivery) (map[version][]row, error) {
	whole := f.keyHasSubject()
	isSettled := map[version]bool{}
	err := f.eachRowOf(ctx, deliveries, whole, f.Wanted, func(r row) {
		id := resultOf(r, whole)
		isSettled[id] = isSettled[id] || r.shelf == schema.Current
	})
	if err != nil || len(isSettled) == 0 {
		return map[version][]row{}, err
	}

	isOther := func(p Patient) bool { return !f.Wanted(p) }
	for _, d := range deliveries {
		shelves := slices.DeleteFunc(f.Snap.RowsOf(d.ID), func(s schema.Segment) bool { return !s.IsShelved() })
		err := f.eachRow(ctx, f.definitionOf(d), shelves, whole, isOther, func(r row) {
			if id := resultOf(r, whole); isSettled[id] {
				isSettled[id] = false
			}
		})
		if err != nil {
			return nil, err
		}
	}

	results := map[version][]row{}
	for id, settled := range isSettled {
		if !settled {
			results[id] = nil
		}
	}
	return results, nil
}

// resultOf returns what the versions of a result have in common. If the subject is a part of the key, the rest of the
// key may be the same for many patients, so all cells must agree.
func resultOf(r row, keyHasSubject bool) version {
	if keyHasSubject {
		return version{content: r.content}
	}
	return version{key: r.key}
}

// formerPatients returns the patients from whom a result has passed to a wanted one. There are none if it has passed
// the other way.
func (f *Finder) formerPatients(rows []row) map[Patient]bool {
	former := map[Patient]bool{}
	for _, wanted := range rows {
		if !f.Wanted(wanted.Patient) {
			continue
		}
		linked, owner := f.ownerOf(wanted, rows)
		if !f.Wanted(owner) {
			continue
		}
		for _, r := range linked {
			former[r.Patient] = !f.Wanted(r.Patient)
		}
	}

	for _, r := range rows {
		if r.shelf == schema.Current && r.delivery.Removed == 0 { // another result has the same key
			delete(former, r.Patient)
		}
	}
	return former
}

// ownerOf picks the versions of one result out of the rows with its key, and returns the patient that it has had last.
func (f *Finder) ownerOf(result row, rows []row) (linked []row, owner Patient) {
	linked = slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return !f.areLinked(r, result) })
	// The last word may be in any period, such as one that repeats the corrected result.
	related := slices.DeleteFunc(slices.Clone(rows), func(r row) bool {
		return !slices.ContainsFunc(linked, func(o row) bool { return o.Patient == r.Patient })
	})
	return linked, slices.MaxFunc(related, compareClaims).Patient
}

// areLinked tells versions of one result from results that merely have one key, beyond each other's reach.
func (f *Finder) areLinked(r, wanted row) bool {
	switch {
	case r.Patient == wanted.Patient:
		return true
	case f.keyHasSubject():
		return r.shelf == schema.Updated && r.delivery == wanted.delivery
	}
	return r.delivery.Period == wanted.delivery.Period ||
		supersede.IsReassigned(f.Snap, f.Table, r.delivery) && supersede.IsReassigned(f.Snap, f.Table, wanted.delivery)
}

// compareClaims orders versions by their say in whose result it is. The one that has counted last is the greatest.
func compareClaims(a, b row) int {
	weight := func(r row) int {
		switch r.shelf {
		case schema.Current, schema.Withdrawn:
			return 2
		case schema.Deleted, schema.Superseded:
			return 1
		}
		return 0
	}
	liveUntil := func(r row) uint64 { return cmp.Or(r.delivery.Removed, math.MaxUint64) }
	return cmp.Or(cmp.Compare(weight(a), weight(b)), cmp.Compare(liveUntil(a), liveUntil(b)),
		supersede.Order(a.delivery, b.delivery))
}

// countedUntil returns a catalog index from which a result no longer counts for a former patient.
func countedUntil(rows []row, p Patient) (index uint64) {
	shelvedAt := uint64(math.MaxUint64)
	for _, r := range rows {
		switch {
		case r.Patient != p:
		case r.shelf == schema.Current:
			index = max(index, r.delivery.Removed)
		default:
			shelvedAt = min(shelvedAt, r.delivery.Added)
		}
	}
	return cmp.Or(index, shelvedAt) // the version in which it counted may have expired
}
