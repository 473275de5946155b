package sorting

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// A label is a text column that a window only partitions by, such as the test. Nothing compares or evaluates it, so it
// can stay dictionary encoded from input to output, and its texts are never copied.

// keepsDictionary reports whether a label stays encoded. Each entry will be hashed, so they must not be far more than
// the rows.
func keepsDictionary(v *batch.Vector) bool {
	return v.Enc == batch.Dict && v.Dict.Values.Len <= 4*max(v.Len, minChunkRows)
}

// findLabels marks the labels among the input columns.
func findLabels(n *fragment.Window, fields []batch.Field) []bool {
	labels := make([]bool, len(fields))
	for _, c := range n.Partition {
		labels[c] = fields[c].Type.Class() == schema.ClassBytes
	}
	for _, k := range n.Order {
		labels[k.Column] = false
	}
	for _, call := range n.Calls {
		for _, c := range call.Args {
			labels[c] = false
		}
	}
	return labels
}

// measuredDictionary is a dictionary with the length of its longest text.
type measuredDictionary struct {
	dict    *batch.Dictionary
	longest uint32
}

// longestEntry returns the length of the longest text in a column's dictionary.
func (r *rowBuffer) longestEntry(column int, d *batch.Dictionary) int64 {
	r.measured = accum.Grow(r.measured, column+1)
	m := &r.measured[column]
	if m.dict != d {
		*m = measuredDictionary{dict: d}
		for i := range d.Values.Len {
			m.longest = max(m.longest, d.Values.Off[i+1]-d.Values.Off[i])
		}
	}
	return int64(m.longest)
}

// shareDictionary recodes a column of all chunks to one dictionary. If some have none, it flattens all.
func shareDictionary(chunks []chunk, column int) {
	if len(chunks) == 0 || slices.ContainsFunc(chunks, func(c chunk) bool { return c.Cols[column].Enc != batch.Dict }) {
		flattenColumn(chunks, column)
		return
	}

	wayWindowLabels.Hit()
	var texts intern.Table
	shared, recode := &batch.Dictionary{}, map[*batch.Dictionary][]int32{}
	values := batch.NewBuilder(chunks[0].Cols[column].Type, 0)
	for _, c := range chunks {
		v := c.Cols[column]
		if recode[v.Dict] == nil {
			codes := make([]int32, v.Dict.Values.Len)
			for e := range codes {
				text := v.Dict.Values.Bytes(e)
				id, fresh := texts.Intern(text)
				if codes[e] = int32(id); fresh {
					values.Bytes(text)
				}
			}
			recode[v.Dict] = codes
		}
		batch.Take(v.Codes, recode[v.Dict], v.Codes)
		v.Dict = shared
	}
	shared.Values = values.Finish()
}

// codesAsNumbers returns b with the codes of its labels as BIGINT columns. A part has few of the shared dictionary's
// entries, so it is cheaper to tell its partitions apart without them.
func codesAsNumbers(b *batch.Batch) *batch.Batch {
	out := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols)}
	for c, v := range b.Cols {
		if v.Enc != batch.Dict {
			continue
		}
		out.Cols[c] = &batch.Vector{Type: schema.TypeInt64, Len: v.Len, Valid: v.Valid, I: make([]int64, v.Len)}
		for i, code := range v.Codes {
			out.Cols[c].I[i] = int64(code)
		}
	}
	return out
}
