package renumber

import (
	"context"
	"maps"
	"slices"
)

// Merged lists the earlier numbers of the wanted patients that were left without any row, in the sources that pass a
// test. Rows that have arrived under such a number since do not matter, because a hospital may go on using it.
// histories are those of the same sources. A declared mix-up merges nobody.
func (f *Finder) Merged(
	ctx context.Context, histories map[string]*History, concerned func(source string) bool,
) ([]Patient, error) {
	movedAt := map[Patient]uint64{}
	for _, h := range histories {
		earlier, err := f.earlier(ctx, h)
		if err != nil {
			return nil, err
		}
		for p, until := range earlier.Numbers {
			if p.Identifier != "" {
				movedAt[f.Person(p)] = max(movedAt[f.Person(p)], until)
			}
		}
	}
	err := f.keepEmptied(ctx, concerned, movedAt)
	return slices.Collect(maps.Keys(movedAt)), err
}

// Person drops the source of a patient if the table's sources share their numbers.
func (f *Finder) Person(p Patient) Patient {
	if !f.Table.Subject.PerSource {
		p.Source = ""
	}
	return p
}

// keepEmptied removes from movedAt the numbers that have kept a result from before that catalog index.
func (f *Finder) keepEmptied(
	ctx context.Context, concerned func(source string) bool, movedAt map[Patient]uint64,
) error {
	var later []row
	for _, source := range f.Snap.SourceNames(f.Table.ID) {
		if len(movedAt) == 0 || !concerned(source) {
			continue
		}
		for _, d := range f.Snap.LiveDeliveries(f.Table.ID, source) {
			if len(movedAt) == 0 {
				break
			}
			hasMoved := func(p Patient) bool {
				_, moved := movedAt[f.Person(p)]
				return moved
			}
			err := f.eachRow(ctx, f.Table, currentOnlyIn(f.Snap.RowsOf(d.ID), nil), false, hasMoved, func(r row) {
				if p := f.Person(r.Patient); !f.Snap.LoadedAfter(d.ID, movedAt[p]) {
					delete(movedAt, p)
					return
				}
				r.delivery = d
				later = append(later, r)
			})
			if err != nil {
				return err
			}
		}
	}
	return f.dropResent(ctx, later, movedAt)
}
