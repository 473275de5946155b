package audit

import (
	"slices"
)

// RawLines stands in Read.Columns for rejected lines, which have every field of their file.
const RawLines = "(rejects)"

// maxReadsBytes keeps an entry within a catalog record. It is enough for 200 hospitals in each of 100 tables.
const maxReadsBytes = 256 << 10

// Read says what a request may have read of one table. Its lists are sorted.
type Read struct {
	Table   string   `json:"table"`
	Columns []string `json:"columns,omitempty"`
	Masked  []string `json:"masked,omitempty"` // those of Columns of which it saw no value in clear
	Sources []string `json:"sources,omitempty"`
	Study   string   `json:"study,omitempty"` // the role of the study under whose approval it was read

	// SourceList is the hash of Sources if the log shares them among entries, which must then not modify them.
	SourceList string `json:"source_list,omitempty"`
}

// Sources lists the sources whose data the entry concerns.
func (e *Entry) Sources() []string {
	all := []string{e.Source}
	for _, r := range e.Reads {
		all = append(all, r.Sources...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(source string) bool { return source == "" })
}

// clipReads shortens the longest lists until all fit. A shortened list ends in More.
func clipReads(reads []Read) []Read {
	for limit := 1 << 14; len(reads) > 0 && len(marshal(reads)) > maxReadsBytes; limit /= 2 {
		if limit == 0 {
			return []Read{{Table: More}}
		}
		clip := func(list []string) []string {
			if len(list) <= limit {
				return list
			}
			return append(list[:limit:limit], More)
		}
		reads = slices.Clone(reads)
		for i, r := range reads {
			reads[i] = Read{Table: r.Table, Columns: clip(r.Columns), Masked: clip(r.Masked), Sources: clip(r.Sources)}
			reads[i].Study = r.Study
		}
	}
	return reads
}
