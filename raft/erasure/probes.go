package erasure

import "github.com/assaydb/assay/raft/catalog"

// InPlace reports whether erasures replace single segments in all versions of a table. They then reach rows whether or
// not those are live, so that nothing has to wait for them.
func InPlace(snap *catalog.Snapshot) bool { return snap.Has(catalog.CapEraseInPlace) }

// Probes returns what to ask the filters of subjects, or nil if an entry is older than they are.
func (l *List) Probes() (probes []uint64) {
	for _, e := range l.entries {
		if e.Probe == 0 {
			return nil
		}
		probes = append(probes, e.Probe^l.seed)
	}
	return probes
}
