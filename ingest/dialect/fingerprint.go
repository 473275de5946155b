package dialect

import (
	"crypto/sha256"
	"encoding/json"

	"github.com/assaydb/assay/ingest/jsonscan"
)

// Fingerprint identifies how a file is read. Two Files on the same bytes yield the same records and the same evidence
// if their fingerprints are equal, so a pass over one can stand for a pass over the other.
func (f *File) Fingerprint() (sum [sha256.Size]byte) {
	h := sha256.New()
	for _, f := range []*File{f, f.AsSent()} {
		// The table decides these two.
		var nesting []jsonscan.Nesting
		if f.json != nil {
			for _, key := range f.json.Keys() {
				nesting = append(nesting, f.nesting(key))
			}
		}
		var columns []string
		for field := range f.Names {
			columns = append(columns, f.columnOf(field))
		}

		_ = json.NewEncoder(h).Encode([]any{ // plain data, and a hash accepts all of it
			f.Dialect, f.Limits, f.Names, f.Width, f.BaseOffset, f.TrailingDelimiter, f.DecimalDeclared, f.FlagScope,
			f.mapping, f.merges, f.ranges.fields, f.ranges.unit, f.spellings, nesting, columns, f.results,
		})
	}
	h.Sum(sum[:0])
	return sum
}
