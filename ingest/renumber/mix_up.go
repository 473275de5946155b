package renumber

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
)

// mixUps returns the catalog indexes of the commits whose moves the Finder ignores. A declared mix-up links the
// versions of a result, which Earlier follows, but it does not link two numbers.
func (f *Finder) mixUps() []uint64 {
	if f.followsMixUps {
		return nil
	}
	return protection.MixUps(f.Snap, f.Table.ID)
}

// splitAtMixUps divides the versions of each result into groups that no mix-up separates. If a result has passed from
// P1 to P8, and then by a mix-up to P9, one group has the versions of P1 and P8, and another has those of P9.
func (f *Finder) splitAtMixUps(results map[version][]row) map[version][]row {
	mixUps := f.mixUps()
	if len(mixUps) == 0 {
		return results
	}

	groups := map[version][]row{}
	for id, rows := range results {
		tenures := f.tenuresOf(rows)
		var cuts []uint64
		for _, t := range tenures {
			cuts = append(cuts, t.losses...)
		}
		cuts = slices.DeleteFunc(cuts, func(index uint64) bool { return !slices.Contains(mixUps, index) })

		for _, r := range rows {
			id.period = tenures[r.Patient].sides(cuts) // a result's ID has no other use for this field
			groups[id] = append(groups[id], r)
		}
	}
	return groups
}

// tenure is the span of catalog indexes in which a result has counted for one patient.
type tenure struct {
	first, last uint64
	losses      []uint64 // the commits that took it from the patient; a revert can bring it back
}

// sides is equal for two tenures if no cut lies between their beginnings, and none between their ends.
func (t tenure) sides(cuts []uint64) string {
	var begunAfter, endedAfter int
	for _, cut := range cuts {
		if cut <= t.first {
			begunAfter++
		}
		if cut <= t.last {
			endedAfter++
		}
	}
	return fmt.Sprint(begunAfter, " ", endedAfter)
}

func (f *Finder) tenuresOf(rows []row) map[Patient]tenure {
	byPatient := map[Patient][]row{}
	for _, r := range rows {
		byPatient[r.Patient] = append(byPatient[r.Patient], r)
	}
	tenures := map[Patient]tenure{}
	for p, versions := range byPatient {
		tenures[p] = f.tenureOf(versions)
	}
	return tenures
}

// tenureOf takes the versions of one result that name one patient.
func (f *Finder) tenureOf(versions []row) tenure {
	var begins, ends []uint64
	var shelvedAt uint64
	for _, r := range versions {
		switch r.shelf {
		case schema.Current:
			begins = append(begins, r.delivery.Added)
			ends = append(ends, cmp.Or(r.delivery.Removed, math.MaxUint64))
		case schema.Superseded, schema.Updated:
			if writer, ok := f.Snap.Delivery(r.writer); ok {
				shelvedAt = max(shelvedAt, writer.Added)
			}
		}
	}

	// Once the deliveries in which it counted have expired, only the commit that has shelved it tells the time.
	if len(begins) == 0 {
		end := cmp.Or(shelvedAt, math.MaxUint64)
		return tenure{first: end - 1, last: end - 1, losses: []uint64{end}}
	}
	t := tenure{first: slices.Min(begins), last: slices.Max(ends) - 1}
	t.losses = slices.DeleteFunc(ends, func(end uint64) bool { return slices.Contains(begins, end) })
	return t
}
