package renumber

import (
	"context"

	"github.com/assaydb/assay/raft/catalog"
)

// departure is where the rows of one number have gone.
type departure struct {
	to map[Patient]bool
	at uint64 // the catalog index of the last move
}

// departures are keyed by the number that the rows have left.
type departures map[Patient]*departure

func (all departures) add(from, to Patient, at uint64) {
	if from == to {
		return
	}
	if all[from] == nil {
		all[from] = &departure{to: map[Patient]bool{}}
	}
	all[from].to[to] = true
	all[from].at = max(all[from].at, at)
}

// Successors is the reverse of Merged: it lists the moves that have taken all rows of a wanted patient to another
// number. A number whose rows have gone to several others has no successor, since it may have stood for several people.
func (f *Finder) Successors(
	ctx context.Context, histories map[string]*History, concerned func(source string) bool,
) (found []Move, _ error) {
	moved, byKey := departures{}, departures{}
	for _, h := range histories {
		if err := f.departuresByUpdate(ctx, h, moved); err != nil {
			return nil, err
		}
		if err := f.departuresByKey(ctx, h, byKey); err != nil {
			return nil, err
		}
	}
	// A key leads to the last number, and an UPDATE only to the next one. But a key with the patient in it links
	// versions within one delivery, and so tells less than an UPDATE that is still in the history.
	for from, d := range byKey {
		if moved[from] == nil || !f.keyHasSubject() {
			moved[from] = d
		}
	}

	movedAt := map[Patient]uint64{}
	for from, d := range moved {
		if len(d.to) == 1 {
			movedAt[from] = d.at
		}
	}
	if err := f.keepEmptied(ctx, concerned, movedAt); err != nil {
		return nil, err
	}
	for from := range movedAt {
		for to := range moved[from].to {
			if to.Identifier != "" {
				found = append(found, Move{From: from, To: to})
			}
		}
	}
	return found, nil
}

func (f *Finder) departuresByUpdate(ctx context.Context, h *History, moved departures) error {
	nobodyElse := func(*catalog.Delivery) map[Patient]bool { return nil }
	return f.eachUpdate(ctx, h, nobodyElse, func(old, _ *catalog.Delivery, groups []group) {
		for _, g := range groups {
			var to Patient // nobody, if the rows cannot be paired
			if hasOnePatient(g.after) {
				to = g.after[0].Patient
			}
			for _, r := range g.before {
				if f.Wanted(r.Patient) {
					moved.add(f.Person(r.Patient), f.Person(to), old.Removed)
				}
			}
		}
	})
}

func (f *Finder) departuresByKey(ctx context.Context, h *History, moved departures) error {
	if !f.Table.HasKey() {
		return nil
	}
	results, err := f.sharedResults(ctx, h)
	for _, rows := range results {
		for _, later := range rows {
			linked, owner := f.ownerOf(later, rows)
			for _, r := range linked {
				if f.Wanted(r.Patient) && owner == later.Patient {
					moved.add(f.Person(r.Patient), f.Person(owner), countedUntil(rows, r.Patient))
				}
			}
		}
	}
	return err
}
