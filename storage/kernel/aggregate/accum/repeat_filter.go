package accum

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/ways"
)

var wayRepeats = ways.Taken("aggregation: adjacent repeats dropped")

// RepeatFilter drops rows that equal the row before them. The results of one order or one patient tend to be adjacent,
// and comparing neighbours costs a fraction of hashing and storing them.
type RepeatFilter struct {
	Off bool // let all rows pass

	pause, skip int // batches to let pass after one with few repeats, and how many of them are left

	changed []byte
	kept    []int32
	out     Rows
}

const (
	minRepeatRows  = 256 // a smaller batch says little, and gains little
	maxRepeatPause = 64
)

// Bytes returns the memory that the filter retains.
func (f *RepeatFilter) Bytes() int64 {
	return int64(cap(f.changed) + 4*(cap(f.kept)+cap(f.out.Groups)))
}

// Drop returns the rows that differ from their predecessor in their group or a column, as new columns without a
// selection. If under half of the rows repeat, it returns its arguments.
func (f *RepeatFilter) Drop(r *Rows, cols []*batch.Vector) (*Rows, []*batch.Vector) {
	if !f.Mark(r, cols) {
		return r, cols
	}

	wayRepeats.Hit()
	f.kept = kernel.Compact(f.kept[:0], kernel.FirstRows(r.Len), f.changed)
	groups, run := f.out.Groups[:0], 0
	for i := 0; (r.Groups != nil || r.Runs != nil) && i < len(f.kept); i++ {
		groups = append(groups, r.Group(int(f.kept[i]), &run))
	}
	if f.out = (Rows{Len: len(f.kept)}); len(groups) > 0 {
		f.out.Groups = groups
	}

	if r.Sel != nil {
		batch.Take(f.kept, r.Sel, f.kept)
	}
	out := make([]*batch.Vector, len(cols))
	for i, v := range cols {
		out[i] = v.Gather(f.kept)
	}
	return &f.out, out
}

// Mark reports whether Drop would apply, and copies nothing.
func (f *RepeatFilter) Mark(r *Rows, cols []*batch.Vector) bool {
	if f.Off || r.Len < minRepeatRows {
		return false
	}
	if f.skip > 0 {
		f.skip--
		return false
	}
	if !f.markChanges(r, cols) {
		f.pause = min(2*f.pause+1, maxRepeatPause)
		f.skip = f.pause
		return false
	}
	f.pause = 0
	return true
}

// Kept follows a Drop or Mark that applied. It returns 1 for each input row that was kept, and 0 for the others.
func (f *RepeatFilter) Kept() []byte { return f.changed }

// markChanges marks the rows to keep, and reports whether they are few enough.
func (f *RepeatFilter) markChanges(r *Rows, cols []*batch.Vector) bool {
	f.changed = Resize(f.changed, r.Len)
	clear(f.changed)
	f.changed[0] = 1
	for _, run := range r.Runs[:max(len(r.Runs)-1, 0)] {
		if int(run.End) < r.Len {
			f.changed[run.End] = 1
		}
	}
	if r.Groups != nil {
		kernel.MarkChanges(f.changed, &batch.Vector{Enc: batch.Dict, Codes: r.Groups})
	}

	for _, texts := range [...]bool{false, true} { // texts are compared only where all numbers repeat
		for _, v := range cols {
			if texts != (v.Enc == batch.Flat && v.Type.Class() == schema.ClassBytes) {
				continue
			}
			if r.Sel != nil {
				v = v.Gather(r.Sel)
			}
			if kernel.MarkChanges(f.changed, v); 2*bytes.Count(f.changed, []byte{1}) > r.Len {
				return false
			}
		}
	}
	return true
}
