package convert

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// TestPlainTimes compares the fast path with ParseTimestamp on valid and mutated input.
func TestPlainTimes(t *testing.T) {
	rnd := rand.New(rand.NewPCG(21, 22))
	fast := map[schema.Kind]int{}
	for i := range 400_000 {
		y := []int{2025, 2025, rnd.IntN(10_000), 0, 1, 9999}[rnd.IntN(6)]
		b := fmt.Appendf(nil, "%04d-%02d-%02d%c%02d:%02d:%02d",
			y, rnd.IntN(14), rnd.IntN(33), " Tt"[rnd.IntN(3)], rnd.IntN(26), rnd.IntN(62), rnd.IntN(62))
		b = append(b, []string{"", "", "Z", "z", ".5", "+01:00", "x"}[rnd.IntN(7)]...)
		if i%3 == 0 {
			for range 1 + rnd.IntN(2) {
				b[rnd.IntN(len(b))] = []byte{byte(rnd.IntN(256)), '0' - 1, '9' + 1, '0' | 0x80, 0, '9'}[rnd.IntN(6)]
			}
		}
		if i%50 == 0 {
			b = b[:rnd.IntN(len(b)+1)]
		}

		v, parse := &batch.Vector{Type: schema.TypeTimestamp, I: []int64{0}}, ParseTimestamp
		if i%4 == 1 {
			v.Type, parse, b = schema.TypeDate, isoDate, b[:dateBytes]
		}
		if plainTimes(nil, b, []csvscan.Field{csvscan.NewField(0, len(b), false)}, v) != nil {
			continue
		}
		fast[v.Type.Kind]++
		if want, why := parse(b); v.I[0] != want || why != OK {
			t.Fatalf("%q: %d, want %d %q", b, v.I[0], want, why)
		}
	}
	if fast[schema.Date] < 30_000 || fast[schema.Timestamp] < 30_000 {
		t.Fatalf("the fast path read only %v", fast)
	}
}

func TestCellKeyAtEdges(t *testing.T) {
	data := []byte("0123456789abcdefghijklmnop")
	for start := range len(data) {
		for end := start; end <= len(data); end++ {
			h, tl := cellKey(data, uint32(start), uint32(end))
			wantH, wantT := cellKeyAtEdge(data, uint32(start), uint32(end))
			if h != wantH || tl != wantT {
				t.Fatalf("%q: %x %x, want %x %x", data[start:end], h, tl, wantH, wantT)
			}
		}
	}
}
