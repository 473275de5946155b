package segment

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func TestExtremesOfTexts(t *testing.T) {
	r := rand.New(rand.NewPCG(35, 36))
	for range 2000 {
		v := &batch.Vector{Type: schema.TypeVarchar, Off: []uint32{0}}
		for range 1 + r.IntN(20) {
			v.Data = append(v.Data, "aaaaaaaaaabbbbbbb\x00\x00\xff"[r.IntN(18):][:r.IntN(3)]...)
			v.Data = append(v.Data, "aaaaaaaaaab\x00"[r.IntN(6):][:r.IntN(6)]...)
			v.Off = append(v.Off, uint32(len(v.Data)))
			v.Len++
		}

		got, want := extremesOfTexts(v, 0, v.Len), extremes{lo: -1, hi: -1}
		for k := range v.Len {
			want.update(v, k)
		}

		if comparePayload(v, got.lo, want.lo) != 0 || comparePayload(v, got.hi, want.hi) != 0 {
			t.Fatalf("%q %v: %+v, want %+v", v.Data, v.Off, got, want)
		}
	}
}
