package erasure

import (
	"slices"

	"github.com/assaydb/assay/raft/catalog"
)

// A report says which tables still have rows under the patients' other numbers. The leader searches for those as for
// the erased ones, by keyed hashes, which it keeps among the records of its progress until the tables are cleared.

func sparedPrefix(job int) string { return "spared/" + jobName(job) + "/" }

// sparedRecords returns the records that hold a job's Request.Spared.
func sparedRecords(job int, spared *List) []catalog.Record {
	if spared == nil {
		return nil
	}
	records := spared.Records(job, 0)
	for i, r := range records {
		records[i].Kind, records[i].Name = progressKind, "spared/"+r.Name
	}
	return records
}

// SparedBy returns the other numbers of a job's patients, or nil. forget has the records that delete them.
func SparedBy(snap *catalog.Snapshot, job int) (_ *List, forget []catalog.Record, _ error) {
	var entries []Entry
	for name, body := range snap.Records(progressKind).Prefix(sparedPrefix(job)) {
		var chunk []Entry
		if err := decode(name, body, &chunk); err != nil {
			return nil, nil, err
		}
		entries = slices.Concat(entries, chunk)
		forget = append(forget, catalog.Record{Kind: progressKind, Name: name})
	}
	if len(entries) == 0 {
		return nil, nil, nil
	}
	return newList(keyOf(snap), entries), forget, nil
}
