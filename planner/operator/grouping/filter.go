package grouping

import (
	"math/bits"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// filteredRows divides the rows of a batch among the calls that have a filter. One column has a bit for each filter:
//
//	group   7    7    2          bit 0: rows [0 2], groups [7 2]
//	filter  01   10   11   =>    bit 1: rows [1 2], groups [7 2]
type filteredRows struct {
	column int // that has been divided; -1 for none
	byBit  [64]struct{ sel, groups []int32 }

	words  []int64 // scratch, as is the rest
	groups []int32
	run    [1]accum.Run
}

// fewBits is the number of filters up to which a pass without branches for each beats one pass over the set bits.
const fewBits = 4

// divide takes the words of one column.
func (f *filteredRows) divide(all *accum.Rows, v *batch.Vector) {
	wayFilteredCalls.Hit()
	sel, groups := all.Sel, f.groupsOf(all)
	if sel == nil {
		sel = kernel.FirstRows(all.Len)
	}
	present := f.loadWords(v, sel[:all.Len])
	for i := range f.byBit {
		f.byBit[i].sel, f.byBit[i].groups = f.byBit[i].sel[:0], f.byBit[i].groups[:0]
	}

	if bits.OnesCount64(present) > fewBits {
		for k, word := range f.words {
			for rest := uint64(word); rest != 0; rest &= rest - 1 {
				to := &f.byBit[bits.TrailingZeros64(rest)%64]
				to.sel, to.groups = append(to.sel, sel[k]), append(to.groups, groups[k])
			}
		}
		return
	}
	for ; present != 0; present &= present - 1 {
		bit := bits.TrailingZeros64(present) % 64
		to, n := &f.byBit[bit], 0
		toSel, toGroups := accum.Resize(to.sel, all.Len), accum.Resize(to.groups, all.Len)
		for k, word := range f.words {
			toSel[n], toGroups[n] = sel[k], groups[k]
			n += int(word >> bit & 1)
		}
		to.sel, to.groups = toSel[:n], toGroups[:n]
	}
}

// loadWords takes NULL for no bits, and returns the bits that some row has.
func (f *filteredRows) loadWords(v *batch.Vector, sel []int32) (present uint64) {
	f.words = accum.Resize(f.words, len(sel))
	if v.Enc == batch.Dict {
		for k, row := range sel {
			f.words[k] = v.Dict.Values.I[v.Codes[row]]
		}
	} else {
		v = v.Flatten()
		batch.Take(f.words, v.I, sel)
	}
	for k := 0; v.Valid != nil && k < len(sel); k++ {
		f.words[k] *= int64(v.Valid[sel[k]])
	}
	for _, word := range f.words {
		present |= uint64(word)
	}
	return present
}

func (f *filteredRows) groupsOf(all *accum.Rows) []int32 {
	if all.Groups != nil {
		return all.Groups
	}
	f.groups = accum.Resize(f.groups, all.Len)
	from := int32(0)
	for _, run := range all.AsRuns(new([1]accum.Run)) {
		kernel.Fill(f.groups[from:run.End], run.Group)
		from = run.End
	}
	return f.groups
}

// admitted returns the rows that a call's filter lets in.
func (f *filteredRows) admitted(all *accum.Rows, b *batch.Batch, in callInput) accum.Rows {
	if f.column != in.filter {
		f.column = in.filter
		f.divide(all, b.Cols[in.filter])
	}
	of := &f.byBit[in.bit]
	if len(all.Runs) == 1 { // which the states take in registers
		f.run[0] = accum.Run{End: int32(len(of.sel)), Group: all.Runs[0].Group}
		return accum.Rows{Len: len(of.sel), Sel: of.sel, Runs: f.run[:]}
	}
	if all.Groups == nil && all.Runs == nil {
		return accum.Rows{Len: len(of.sel), Sel: of.sel}
	}
	return accum.Rows{Len: len(of.sel), Sel: of.sel, Groups: of.groups}
}

// filteredRowsPool spares each of a log's hundreds of tables the buffers, which it needs only while it takes a batch.
var filteredRowsPool = sync.Pool{New: func() any { return new(filteredRows) }}
