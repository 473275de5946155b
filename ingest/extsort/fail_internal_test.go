package extsort

import (
	"os"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// A spill error reaches the caller without racing with the writer.
func TestRunThatCannotBeWritten(t *testing.T) {
	for range testtier.Size(t, 5, 50) {
		s := New(Config{Types: []schema.Type{schema.TypeInt64}, Keys: []int{0}, MemoryBytes: 1 << 30, Dir: t.TempDir()})
		b := batch.NewBuilder(schema.TypeInt64, 100_000)
		for i := range 100_000 {
			b.Int64(int64(i * 7919 % 100_003 << 20))
		}

		if err := s.Add(&batch.Batch{Len: 100_000, Cols: []*batch.Vector{b.Finish()}}); err != nil {
			t.Fatal(err)
		}
		closed, err := os.CreateTemp(s.cfg.Dir, "run")
		if err != nil {
			t.Fatal(err)
		}
		closed.Close()

		s.startRun(closed)
		if err := s.wait(); err == nil {
			t.Fatal("a run was written to a closed file")
		}
		s.Close()
	}
}
