package scatter

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

func TestIdentifiersHashAlikeInEveryEncoding(t *testing.T) {
	for _, digits := range []batch.Digits{{Width: 3}, {Prefix: "P", Width: 9}, {Prefix: "H12/", Width: 4}} {
		v := &batch.Vector{
			Type: schema.TypeVarchar, Enc: batch.Numbered, Digits: &digits, Len: 5,
			N: []uint32{0, 63, 64, 999, 7}, Valid: []byte{1, 1, 1, 1, 0},
		}
		numbered, flat := make([]uint64, v.Len), make([]uint64, v.Len)
		hashIdentifiers(numbered, v)
		hashIdentifiers(flat, v.Flatten())
		if !slices.Equal(numbered, flat) || flat[0] != flat[1] || flat[1] == flat[2] {
			t.Errorf("%+v: %x as numbers, %x as texts", digits, numbered, flat)
		}
	}
}
