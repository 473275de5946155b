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
	if maxEncodedBytes(reads) <= maxReadsBytes { // the usual case is not worth encoding the names of all hospitals
		return reads
	}
	for limit := 1 << 14; len(marshal(reads)) > maxReadsBytes; limit /= 2 {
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

// maxEncodedBytes returns an upper bound on the size of reads as JSON.
func maxEncodedBytes(reads []Read) (n int) {
	const memberBytes = 128 // of the names and brackets of a Read
	for _, r := range reads {
		n += memberBytes
		for _, list := range [...][]string{{r.Table, r.Study, r.SourceList}, r.Columns, r.Masked, r.Sources} {
			for _, text := range list {
				n += maxQuotedBytes(text) + len(",")
			}
		}
	}
	return n
}

// maxQuotedBytes takes each byte to be escaped unless it is common in names.
func maxQuotedBytes(text string) int {
	n := len(text) + len(`""`)
	for i := range len(text) {
		c := text[i]
		isPlain := c == ' ' || c >= '(' && c <= ';' || c >= 'A' && c <= 'z' && c != '\\'
		if !isPlain {
			n += len(`\u0000`) - 1
		}
	}
	return n
}
