package planner

import (
	"cmp"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/catalog"
)

// checkNotErased refuses to read a table as it was before an erasure. Some of its segments are gone.
func (f *Footprint) checkNotErased(snap *catalog.Snapshot, scans []scanRead) error {
	for _, scan := range scans {
		if !scan.today && cmp.Or(scan.Version, snap.Index()) < f.today.TableHorizon(scan.Table.ID) {
			return catalog.ErrHistoryErased()
		}
	}
	return nil
}

// ForgetResults empties the result cache, with its partial aggregates, and all else that follows from rows.
func (e *Engine) ForgetResults() {
	e.results.Clear()
	e.probed.Clear()
	e.synopses.Clear()
	e.samples.Clear()
}

// RunsSince reports whether a statement that began before t is still running.
func (e *Engine) RunsSince(t time.Time) bool {
	return slices.ContainsFunc(e.Running(), func(q Running) bool { return q.Started.Before(t) })
}
