package grouping

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// pivotFolder merges adjacent rows of one group whose values are in different arguments. Such are the results of a
// sample under MAX(CASE WHEN test = 'NA' THEN value END), MAX(CASE WHEN test = 'K' THEN value END):
//
//	S1   140   NULL
//	S1   NULL  NULL    becomes    S1   140   4.1
//	S1   NULL  4.1
type pivotFolder struct {
	repeats accum.RepeatFilter
	out     batch.Batch
	buffers []batch.Vector // by input ordinal

	cols                []*batch.Vector // scratch, as is the rest
	present             [][]int32       // by argument
	folded, heads, rows []int32
}

// skipsNulls reports whether each aggregate depends only on the values in one column.
func (a *aggNode) skipsNulls() bool {
	return !a.isFinal() && a.node.Weight == 0 && len(a.node.Calls) > 0 &&
		!slices.ContainsFunc(a.node.Calls, func(c fragment.AggregateCall) bool {
			return len(c.Args) != 1 || c.Filter >= 0 || slices.Contains(a.node.Keys, c.Args[0]) ||
				!slices.Contains([]string{"min", "max", "sum", "avg", "count"}, c.Spec.Name)
		})
}

// fold returns b itself unless its arguments are mostly NULL and its keys come in runs.
func (f *pivotFolder) fold(a *aggNode, b *batch.Batch) *batch.Batch {
	if !f.findValues(a, b) {
		return b
	}
	f.cols = selectColumns(f.cols, b, a.node.Keys)
	if !f.repeats.Mark(&accum.Rows{Len: b.NumSelected(), Sel: b.Sel}, f.cols) {
		return b
	}

	wayPivotFolded.Hit()
	rows, starts := b.Sel, f.repeats.Kept()
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}
	f.number(b.Len, rows, starts)
	if f.splitAtSecondValues(rows, starts) {
		f.number(b.Len, rows, starts)
	}
	f.heads = kernel.Compact(f.heads[:0], rows, starts)

	f.buffers = accum.Grow(f.buffers, len(b.Cols))
	f.out = batch.Batch{Len: len(f.heads), Cols: accum.Grow(f.out.Cols, len(b.Cols))}
	for _, c := range a.node.Keys {
		f.out.Cols[c] = b.Cols[c].GatherInto(&f.buffers[c], f.heads)
	}
	for i, c := range a.arguments {
		f.rows = append(f.rows[:0], f.heads...) // where a run has no value, its first row supplies the NULL
		for _, row := range f.present[i] {
			f.rows[f.folded[row]] = row
		}
		f.out.Cols[c] = b.Cols[c].GatherInto(&f.buffers[c], f.rows)
	}
	return &f.out
}

// findValues lists the rows in which each argument is not NULL, and reports whether none has more than half.
func (f *pivotFolder) findValues(a *aggNode, b *batch.Batch) bool {
	f.present = accum.Grow(f.present, len(a.arguments))
	for i, c := range a.arguments {
		f.present[i] = f.present[i][:0]
		switch v := b.Cols[c]; {
		case v.AllNull():
		case v.Valid == nil || v.Enc != batch.Flat && v.Enc != batch.Dict:
			return false
		default:
			f.present[i] = kernel.SelectValid(f.present[i], v.Valid, b.Sel, b.Len)
		}
		if 2*len(f.present[i]) > b.NumSelected() {
			return false
		}
	}
	return true
}

// number sets the folded row of each selected row.
func (f *pivotFolder) number(length int, rows []int32, starts []byte) {
	f.folded = accum.Resize(f.folded, length)
	at := int32(-1)
	for k, row := range rows {
		at += int32(starts[k])
		f.folded[row] = at
	}
}

// splitAtSecondValues starts another row wherever an argument has had a value in this one.
func (f *pivotFolder) splitAtSecondValues(rows []int32, starts []byte) (split bool) {
	for _, present := range f.present {
		k := 0 // the position in rows
		for i := 1; i < len(present); i++ {
			if f.folded[present[i]] == f.folded[present[i-1]] {
				k += slices.Index(rows[k:], present[i])
				starts[k], split = 1, true
			}
		}
	}
	return split
}
