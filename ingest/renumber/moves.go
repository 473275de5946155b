package renumber

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Move takes a row that counts from one patient to another. To is zero if the other patient is not known.
type Move struct {
	From, To Patient
	Key      string // of the result, for messages; may be empty
}

// Moves visits the moves from or to a wanted patient that lie between the Finder's snapshot and a later one.
func (f *Finder) Moves(ctx context.Context, after *catalog.Snapshot, visit func(Move)) error {
	for _, source := range after.ChangedSources(f.Table.ID, f.Snap.Index()) {
		then, now := f.Snap.LiveDeliveries(f.Table.ID, source), after.LiveDeliveries(f.Table.ID, source)
		leaving, arriving := onlyIn(then, now), onlyIn(now, then)
		if len(leaving) == 0 || len(arriving) == 0 {
			continue
		}

		var left, arrived []schema.Segment
		undoesUpdate := false
		for _, d := range leaving {
			left = append(left, f.Snap.RowsOf(d.ID)...)
			isSameFile := func(o *catalog.Delivery) bool { return o.LoadedAt == d.LoadedAt && o.Period == d.Period }
			undoesUpdate = undoesUpdate || f.isUpdate(d) && slices.ContainsFunc(arriving, isSameFile)
		}
		for _, d := range arriving {
			arrived = append(arrived, after.RowsOf(d.ID)...)
		}

		var err error
		if f.Table.HasKey() && !f.keyHasSubject() {
			err = f.movesByKey(ctx, currentOnlyIn(left, arrived), currentOnlyIn(arrived, left), visit)
		} else if undoesUpdate {
			err = f.movesByCells(ctx, left, arrived, visit)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func onlyIn(deliveries, others []*catalog.Delivery) []*catalog.Delivery {
	shared := map[schema.ID]bool{}
	for _, d := range others {
		shared[d.ID] = true
	}
	return slices.DeleteFunc(slices.Clone(deliveries), func(d *catalog.Delivery) bool { return shared[d.ID] })
}

// movesByKey keeps only the rows of wanted patients in memory, and so reads the rows that leave twice.
func (f *Finder) movesByKey(ctx context.Context, left, arrived []schema.Segment, visit func(Move)) error {
	wanted, next := map[string]bool{}, map[string]Patient{}
	err := f.eachRow(ctx, f.Table, left, false, f.Wanted, func(r row) { wanted[r.key] = true })
	if err != nil {
		return err
	}
	err = f.eachRow(ctx, f.Table, arrived, false, nil, func(r row) {
		if wanted[r.key] || f.Wanted(r.Patient) {
			next[r.key] = r.Patient
		}
	})
	if err != nil || len(next) == 0 {
		return err
	}
	return f.eachRow(ctx, f.Table, left, false, nil, func(r row) {
		if to, ok := next[r.key]; ok && to != r.Patient {
			visit(Move{From: r.Patient, To: to, Key: strings.ReplaceAll(r.key, keySeparator, "-")})
		}
	})
}

func (f *Finder) movesByCells(ctx context.Context, left, arrived []schema.Segment, visit func(Move)) error {
	groups, err := f.difference(ctx, compare(f.Table, left, arrived), f.Wanted, nil)
	isWanted := func(r row) bool { return f.Wanted(r.Patient) }
	for _, g := range groups {
		var to Patient
		if g.isPlain() {
			to = g.after[0].Patient
		} else if countRows(g.after, isWanted) >= countRows(g.before, isWanted) {
			continue
		}
		for _, r := range g.before {
			if r.Patient != to && (isWanted(r) || f.Wanted(to)) {
				visit(Move{From: r.Patient, To: to})
			}
		}
	}
	return err
}

// EachPatient visits the patient of each row that counts, in the deliveries of the sources that pass a test.
func (f *Finder) EachPatient(ctx context.Context, concerned func(source string) bool, visit func(Patient)) error {
	for _, source := range f.Snap.SourceNames(f.Table.ID) {
		if !concerned(source) {
			continue
		}
		for _, d := range f.Snap.LiveDeliveries(f.Table.ID, source) {
			current := currentOnlyIn(f.Snap.RowsOf(d.ID), nil)
			if err := f.eachRow(ctx, f.Table, current, false, nil, func(r row) { visit(r.Patient) }); err != nil {
				return err
			}
		}
	}
	return nil
}
