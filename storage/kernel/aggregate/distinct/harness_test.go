package distinct_test

import (
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

func newState(t *testing.T, s aggregate.Spec, groups int) accum.State {
	t.Helper()
	st, err := aggregate.New(s)
	if err != nil {
		t.Fatal(err)
	}
	st.Grow(groups)
	return st
}

func succeed(t testing.TB, err error) {
	if err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

// dictionary re-encodes v, the flat vector of vals.
func dictionary(typ schema.Type, vals []schema.Value, v *batch.Vector) *batch.Vector {
	out := &batch.Vector{Type: typ, Enc: batch.Dict, Len: len(vals), Valid: v.Valid, Codes: make([]int32, len(vals))}
	codes := map[schema.Value]int32{}
	entries := batch.NewBuilder(typ, 0)
	for row, x := range vals {
		if x.Null {
			continue
		}
		if _, ok := codes[x]; !ok {
			codes[x] = int32(entries.Len())
			entries.Value(x)
		}
		out.Codes[row] = codes[x]
	}
	out.Dict = &batch.Dictionary{Values: entries.Finish()}
	return out
}
