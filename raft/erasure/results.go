package erasure

import (
	"slices"

	"github.com/assaydb/assay/raft/catalog"
)

// An erased result may once have had another patient's number. In a backup from that time nothing leads from the erased
// patient to it, and the other number must not be listed. So the list has a keyed hash of the result itself. Release
// 0.4 takes such an entry for an identifier that nobody has.

// ResultEntry returns the entry for a result's fingerprint.
func (l *List) ResultEntry(table uint32, source, fingerprint string) Entry {
	// Any Probe asks for a real one. Without it, a search could not use the filters of segments.
	return l.hashed(Entry{ResultOf: table, Source: source, Probe: 1}, fingerprint)
}

// HasResult reports whether a result of a table was erased under an earlier number.
func (l *List) HasResult(table uint32, fingerprint string) bool {
	return slices.ContainsFunc(l.Find([]byte(fingerprint), false), func(e *Entry) bool { return e.ResultOf == table })
}

// SourcesOfResults returns the sources from which a table had such results.
func (l *List) SourcesOfResults(table uint32) map[string]bool {
	sources := map[string]bool{}
	for _, e := range l.entries {
		if e.ResultOf == table {
			sources[e.Source] = true
		}
	}
	return sources
}

// ResultRecords returns the records that add the entries of results to a job.
func ResultRecords(job int, entries []Entry) []catalog.Record {
	return (&List{entries: entries}).Records(job, 0)
}
