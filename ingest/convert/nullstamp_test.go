package convert_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/storage/schema"
)

// Some systems write a sentinel timestamp for NULL.
func TestTimeThatMeansNull(t *testing.T) {
	p := &convert.Plan{
		Types: []schema.Type{schema.TypeVarchar, schema.TypeTimestamp}, Fields: []int{0, 1}, Width: 2,
		Rules: convert.Rules{Null: []string{"1900-01-01 00:00:00"}, Escape: '"'},
	}
	ch := chunkOf(t, "a,2025-01-02 03:04:05\nb,1900-01-01 00:00:00\nc,\"1900-01-01 00:00:00\"\n")
	for _, flat := range []bool{false, true} {
		r := convert.NewConverter(p, convert.NewDictionaries(p, flat), nil).Convert(ch, nil)
		v := r.Batch.Cols[1]
		if v.IsNull(0) || !v.IsNull(1) || !v.IsNull(2) || r.Nulls[1] != 2 {
			t.Errorf("flat %v: %v, %v, %v, %d NULLs; want the last two",
				flat, v.Value(0), v.Value(1), v.Value(2), r.Nulls[1])
		}
	}
}
