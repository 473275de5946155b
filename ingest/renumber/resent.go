package renumber

import (
	"context"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// resentResult identifies a result of one number across files: by its key, or in a table without one by its period.
type resentResult struct {
	Patient
	key, period string
}

func resentResultOf(r row) resentResult {
	if r.key != "" {
		return resentResult{Patient: r.Patient, key: r.key}
	}
	return resentResult{Patient: r.Patient, period: r.delivery.Period}
}

// dropResent removes from movedAt the numbers that kept a result at the move, although a later file has replaced its
// row. later has the rows of those numbers that count now, and that were loaded after the move.
func (f *Finder) dropResent(ctx context.Context, later []row, movedAt map[Patient]uint64) error {
	results, keys, sources := map[resentResult]bool{}, map[string]bool{}, map[string]bool{}
	for _, r := range later {
		if _, moved := movedAt[f.Person(r.Patient)]; moved {
			results[resentResultOf(r)], keys[r.key], sources[r.delivery.Source] = true, true, true
		}
	}
	if len(results) == 0 {
		return nil
	}

	var older []row                         // versions of these results from before the move
	owners := map[string]map[Patient]bool{} // by key
	retained := slices.DeleteFunc(
		slices.Collect(f.Snap.DeliveriesWhere(f.Table.ID, func(source string) bool { return sources[source] })),
		func(d *catalog.Delivery) bool { return d.Purged || d.Added == 0 })
	err := f.eachRowOf(ctx, retained, false, nil, func(r row) {
		if results[resentResultOf(r)] && !f.Snap.LoadedAfter(r.delivery.ID, movedAt[f.Person(r.Patient)]) {
			older = append(older, r)
		}
		if r.key != "" && keys[r.key] {
			if owners[r.key] == nil {
				owners[r.key] = map[Patient]bool{}
			}
			owners[r.key][r.Patient] = true
		}
	})

	for _, r := range older {
		// The version that counted at the move may have expired. A key that no other patient has had was kept too.
		if p := f.Person(r.Patient); r.countedAt(movedAt[p]) || len(owners[r.key]) == 1 {
			delete(movedAt, p)
		}
	}
	return err
}

// countedAt reports whether the row counted once the command at a catalog index had been applied.
func (r row) countedAt(index uint64) bool {
	return r.delivery.LiveAt(index) && r.shelf == schema.Current
}
