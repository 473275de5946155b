package encode

import (
	"testing"

	"github.com/assaydb/assay/storage/batch/batchtest"
	"pgregory.net/rapid"
)

// TestArrowRoundTrip turns batches into Arrow's records and back.
func TestArrowRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b, fields, want := batchtest.Draw(t)
		rec, err := toArrow(arrowSchemaOf(fields), b)
		if err != nil {
			t.Fatal(err)
		}
		defer rec.Release()
		got, err := fromArrow(rec, fields)
		if err != nil {
			t.Fatal(err)
		}
		batchtest.SameRows(t, got, b, fields, want)
	})
}
