package slots_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func BenchmarkDateCheck(b *testing.B) {
	const rows = 2048
	days := batch.NewBuilder(schema.TypeDate, rows)
	for i := range int64(rows) {
		days.Value(schema.IntValue(schema.TypeDate, i%32))
	}
	in := &batch.Batch{Len: rows, Cols: []*batch.Vector{days.Finish()}}
	table := &schema.Table{Columns: []schema.Column{{Name: "taken", Type: schema.TypeDate}}}
	check := slots.NewDateCheck("1970", table, []int{0}, nil)

	b.SetBytes(8 * rows)
	for b.Loop() {
		check.Observe(in)
	}
}
