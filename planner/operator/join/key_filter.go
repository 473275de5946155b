package join

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/scan"
)

// KeyFilter is a runtime filter. Once the build side is in memory, it passes the values of one key to the scans of the
// probe side, which then decode only the key of an unmatched row and skip pages without a match.
type KeyFilter struct {
	Key   int // index among the join's keys
	Scans []*scan.KeyFilter
}

// publishKeys passes the table's keys to the filtered scans.
func (t *hashTable) publishKeys(filters []KeyFilter) {
	for _, f := range filters {
		v := t.keys[f.Key]
		if v.Enc != batch.Flat {
			continue
		}
		set := kernel.NewKeySet(v.I, v.Valid)
		for _, s := range f.Scans {
			s.Set(set)
		}
	}
}
