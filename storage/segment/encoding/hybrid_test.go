package encoding

import (
	"bytes"
	"testing"
)

// TestHybridIncremental checks that decoding and skipping in steps of any size yields the same values.
func TestHybridIncremental(t *testing.T) {
	codes := make([]int32, 0, 3000)
	for i := range 3000 {
		codes = append(codes, int32(i*i%1000)*int32(i/100%2))
	}

	raw, err := NewEncoder().EncodeCodes(codes)
	if err != nil {
		t.Fatal(err)
	}

	body := append(bytes.Clone(raw), make([]byte, Padding)...)[:len(raw)]
	for step := 1; step < 70; step++ {
		var h Hybrid
		h.Reset(body[1:], uint(body[0]))
		for at := 0; at < len(codes); {
			n := min(step, len(codes)-at)
			if at/step%3 == 1 {
				if err := h.Skip(n); err != nil {
					t.Fatal(err)
				}
				at += n
				continue
			}

			got, err := h.Append(nil, n)
			if err != nil {
				t.Fatal(err)
			}

			for i, c := range got {
				if c != codes[at+i] {
					t.Fatalf("steps of %d: value %d is %d, not %d", step, at+i, c, codes[at+i])
				}
			}
			at += n
		}
	}
}
