package join

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// alwaysEncodeRows is the size up to which a column is dictionary encoded even if all its values differ. Copying its
// texts for every probe row would cost more.
const alwaysEncodeRows = 1 << 16

// usesPerEncoding is how often a text must be emitted for encoding to cost less than the copies.
const usesPerEncoding = 8

// dictionaryEncode encodes a text or integer column, so that operators above the join can work on codes. A long column
// of mostly distinct values is returned unchanged, unless they are texts and many more probe rows are expected.
func dictionaryEncode(v *batch.Vector, probeRows int64) *batch.Vector {
	class := v.Type.Class()
	if v.Enc == batch.Dict || v.Len == 0 || v.AllNull() || class != schema.ClassBytes && class != schema.ClassInt64 {
		return v
	}
	if v.Len > alwaysEncodeRows && (class != schema.ClassBytes || probeRows/usesPerEncoding < int64(v.Len)) {
		const sampleSize = 1 << 12
		sample := make([]int32, 0, sampleSize+1)
		for r := 0; r < v.Len; r += v.Len / sampleSize {
			sample = append(sample, int32(r))
		}
		if _, first := distinctCodes(v.Gather(sample)); len(first) > len(sample)/2 {
			return v
		}
	}

	codes, first := distinctCodes(v)
	if len(first) == 0 {
		return v
	}
	if v.Valid != nil {
		for r, c := range codes {
			codes[r] = max(c, 0)
		}
	}

	return &batch.Vector{
		Type:  v.Type,
		Enc:   batch.Dict,
		Len:   v.Len,
		Valid: v.Valid,
		Codes: codes,
		Dict:  &batch.Dictionary{Values: v.Gather(first)},
	}
}

// distinctCodes assigns equal codes to equal values and -1 to NULL, and lists the first row of each code.
func distinctCodes(v *batch.Vector) (codes, first []int32) {
	t := &hashTable{keys: []*batch.Vector{v.Flatten()}, rows: v.Len}
	_ = t.buildIndex(func(f func(lo, hi int)) error { f(0, t.rows); return nil }) // fails only if its splitter does
	codes = t.groupOf
	for r, g := range codes {
		switch {
		case t.ints != nil && int(g) == len(first), t.ints == nil && int(g) == r:
			codes[r], first = int32(len(first)), append(first, int32(r))
		case t.ints == nil && g >= 0:
			codes[r] = codes[g] // in one goroutine, a group is named after its first row
		}
	}
	return codes, first
}
