package kernel_test

import (
	"fmt"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// TestNumberedHashesAsText checks that a shuffle partitions identifiers alike in either encoding.
func TestNumberedHashesAsText(t *testing.T) {
	for _, width := range []int{1, 3, 7, 8, 9, 12} {
		d := &batch.Digits{Prefix: "P", Width: width}
		numbers := &batch.Vector{Type: schema.TypeVarchar, Enc: batch.Numbered, Digits: d}
		texts := batch.NewBuilder(schema.TypeVarchar, 8)
		for _, n := range []uint32{9, 0, 7, 123, 4_000_000_000, 99_999_999, 5, 1} {
			if width < 10 {
				n %= [...]uint32{1, 10, 100, 1000, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9}[width]
			}
			numbers.N = append(numbers.N, n)
			texts.Text(fmt.Sprintf("P%0*d", width, n))
		}

		numbers.Len = len(numbers.N)
		flat := texts.Finish()
		for _, rows := range [][]int32{nil, {6, 1, 4}} {
			var h kernel.Hasher
			got, want := make([]uint64, 8), make([]uint64, 8)
			h.Hash(got, numbers, rows, false)
			h.Hash(want, flat, rows, false)
			if fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("width %d, rows %v: %x, as texts %x", width, rows, got, want)
			}
		}
	}
}
