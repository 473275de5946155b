package accum

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/ways"
)

var wayCodeFilter = ways.Taken("distinct: dictionary filter")

// CodeFilter drops rows whose (group, dictionary code) pair it has already seen, for DISTINCT aggregates.
type CodeFilter struct {
	dict *batch.Dictionary
	seen []uint64 // bit group*entries + code
	out  Rows
}

// filterPairs bounds the bitmap, which is cleared for every dictionary, to 256 KiB.
const filterPairs = 1 << 21

// Bytes returns the memory in use.
func (f *CodeFilter) Bytes() int64 { return int64(8 * (cap(f.seen) + cap(f.out.Sel))) }

// Unseen returns the rows that may be new. It returns r if v has no dictionary, or the pairs are too many.
func (f *CodeFilter) Unseen(r *Rows, v *batch.Vector, groups int) *Rows {
	if v.Enc != batch.Dict || groups*v.Dict.Values.Len > filterPairs {
		return r
	}
	if f.dict != v.Dict {
		wayCodeFilter.Hit()
		clear(f.seen)
		f.dict, f.seen = v.Dict, f.seen[:0]
	}
	entries := v.Dict.Values.Len
	f.seen = Grow(f.seen, groups*entries/64+1)

	sel := Resize(f.out.Sel, r.Len)
	groupOf := Resize(f.out.Groups, r.Len)
	seen := f.seen
	n, run, codeEnds := 0, 0, v.CodeRuns()
	for k := 0; k < r.Len; k++ {
		g, row := r.Group(k, &run), r.Row(k)
		if codeEnds != nil && r.Groups == nil { // the rows up to the end of both runs have this pair too
			k = r.lastWith(k, run, codeEnds)
		}
		pair := uint(int(g)*entries + int(v.Codes[row]))
		if seen[pair/64]>>(pair%64)&1 == 0 && (v.Valid == nil || v.Valid[row] != 0) {
			seen[pair/64] |= 1 << (pair % 64)
			sel[n], groupOf[n] = int32(row), g
			n++
		}
	}
	f.out = Rows{Len: n, Sel: sel[:n], Groups: groupOf[:n]}
	return &f.out
}

// lastWith returns the last input row that shares both the group's run and the code's run with row k.
func (r *Rows) lastWith(k, run int, codeEnds []int32) int {
	end := r.Len
	if r.Runs != nil {
		end = int(r.Runs[run].End)
	}
	at, _ := slices.BinarySearch(codeEnds, int32(r.Row(k))+1)
	if r.Sel == nil {
		return min(end, int(codeEnds[at])) - 1
	}
	within, _ := slices.BinarySearch(r.Sel[k:end], codeEnds[at]) // the rows of one group ascend
	return k + within - 1
}
