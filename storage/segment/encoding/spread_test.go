package encoding

import (
	"math/rand/v2"
	"testing"
)

// TestSpreadCodes compares the vector code for codes with the scalar code for wider values, NULL rows included.
func TestSpreadCodes(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 2000 {
		valid, share := make([]byte, r.IntN(90)), r.IntN(11)
		var codes []int32
		var wide []int64
		for i := range valid {
			if r.IntN(10) < share {
				valid[i] = 1
				codes, wide = append(codes, int32(i+1)), append(wide, int64(i+1))
			}
		}

		want := SpreadRows(wide, valid)
		for i, code := range SpreadRows(codes, valid) {
			if int64(code) != want[i] || valid[i] == 1 && int(code) != i+1 {
				t.Fatalf("validity %v: row %d has %d, want %d", valid, i, code, want[i])
			}
		}
	}
}
