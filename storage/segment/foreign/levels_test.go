package foreign

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/storage/segment/encoding"
)

// TestLevelsIncremental converts BIT_PACKED levels and decodes them in steps of every size.
func TestLevelsIncremental(t *testing.T) {
	const rows = 203
	old := make([]byte, (rows+7)/8)
	want := make([]byte, rows)
	for i := range want {
		if i%3 == 0 || i > 100 && i < 140 {
			want[i], old[i/8] = 1, old[i/8]|1<<(7-i%8)
		}
	}

	levels, rest, err := splitBitPacked(append(bytes.Clone(old), 'x'), rows)
	if err != nil || string(rest) != "x" {
		t.Fatal(err, rest)
	}

	for step := 1; step < 80; step++ {
		var h, counter encoding.Hybrid
		h.Reset(levels, 1)
		counter.Reset(levels, 1)
		for at := 0; at < rows; at += step {
			n := min(step, rows-at)
			got, ones, err := h.AppendLevels(nil, n)
			if err != nil || !bytes.Equal(got, want[at:at+n]) || ones != bytes.Count(want[at:at+n], []byte{1}) {
				t.Fatalf("steps of %d at %d: %v %v", step, at, got, err)
			}
			if counted, err := counter.SkipLevels(n); err != nil || counted != ones {
				t.Fatalf("%d counted, not %d: %v", counted, ones, err)
			}
		}
	}
}
