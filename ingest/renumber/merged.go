package renumber

import (
	"context"
	"maps"
	"slices"
)

// Merged lists the earlier numbers of the wanted patients that were left without any row, in the sources that pass a
// test. Rows that have arrived under such a number since do not matter, because a hospital may go on using it.
func (f *Finder) Merged(ctx context.Context, concerned func(source string) bool) ([]Patient, error) {
	person := func(p Patient) Patient {
		if !f.Table.Subject.PerSource {
			p.Source = ""
		}
		return p
	}

	movedAt := map[Patient]uint64{}
	for _, h := range f.Histories(concerned) {
		earlier, err := f.Earlier(ctx, h)
		if err != nil {
			return nil, err
		}
		for p, until := range earlier.Numbers {
			if p.Identifier != "" {
				movedAt[person(p)] = max(movedAt[person(p)], until)
			}
		}
	}

	for source, deliveries := range f.Snap.LiveDeliveries(f.Table.ID) {
		for _, d := range deliveries {
			if len(movedAt) == 0 || !concerned(source) {
				break
			}
			err := f.eachRow(ctx, f.Table, currentOnlyIn(f.Snap.RowsOf(d.ID), nil), false, func(r row) {
				if at, moved := movedAt[person(r.Patient)]; moved && !f.Snap.LoadedAfter(d.ID, at) {
					delete(movedAt, person(r.Patient))
				}
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return slices.Collect(maps.Keys(movedAt)), nil
}
