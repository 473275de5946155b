package join

import (
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// KeyFilter is a runtime filter. Once the build side is in memory, it passes the values of one key to the scans of the
// probe side, which then decode only the key of an unmatched row and skip pages without a match.
type KeyFilter struct {
	Key   int    // index among the join's keys
	Range *Range // if set, the filter passes only the range of its build operand, and Key is unused
	Scans []*scan.KeyFilter
}

// maxFilterTexts bounds the texts of a filter, which one goroutine hashes while the others wait.
const maxFilterTexts = 1 << 17

func valuesOf(v *batch.Vector) (values []schema.Value) {
	for row := range v.Len {
		if !v.IsNull(row) {
			values = append(values, v.Value(row))
		}
	}
	return values
}

// summarizeKeys stores in the table what the filters need, so that a task which adopts the table does not read it all
// again. It must precede arrange, which drops the columns that only the keys use.
func (j *hashJoin) summarizeKeys() {
	t := j.table
	for _, v := range t.keys {
		t.keySets = append(t.keySets, lazyKeySet(v))
	}
	for _, f := range j.filters {
		if f.Range == nil || t.rows > maxRangeRows {
			continue
		}
		if least, most, ok := j.rangeOf(f.Range.build); ok {
			t.extremes = append(t.extremes, extremes{f.Range.build, least, most})
		}
	}
}

// publishKeys passes the table's keys to the filtered scans.
func (j *hashJoin) publishKeys() {
	for _, f := range j.filters {
		if f.Range != nil {
			j.publishRange(f)
			continue
		}
		f.publish(j.table.keys[f.Key], j.table.keySets[f.Key], j.node.ProbeKeys[f.Key].Type())
	}
}

// lazyKeySet returns a function that computes the set of a flat vector's values once.
func lazyKeySet(v *batch.Vector) func() *kernel.KeySet {
	return sync.OnceValue(func() *kernel.KeySet {
		if v.Type.Class() == schema.ClassInt64 {
			return kernel.NewKeySet(v.I, v.Valid)
		}
		return kernel.NewTextKeySet(v)
	})
}

// publish takes the keys as a flat vector and as a set, and the type of the column that is filtered.
func (f KeyFilter) publish(v *batch.Vector, set func() *kernel.KeySet, filtered schema.Type) {
	if v.Type.Class() != schema.ClassInt64 && v.Len > maxFilterTexts {
		return
	}
	for _, s := range f.Scans {
		if s.People != scan.NoPeople {
			s.SetPeople(v)
			continue
		}
		s.Set(set())
		if v.Len <= scan.MaxLookupKeys && v.Type == filtered {
			s.SetValues(valuesOf(v))
		}
	}
}
