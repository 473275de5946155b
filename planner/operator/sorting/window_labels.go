package sorting

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// A label is a text column that a window only partitions by, such as the test. Nothing compares or evaluates it, so it
// can stay dictionary encoded from input to output, and its texts are never copied.

// maxLabelEntries is the size of the largest dictionary that is kept.
const maxLabelEntries = 1 << 12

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

// longestEntry returns the length of a dictionary's longest text.
func longestEntry(d *batch.Dictionary) (n uint32) {
	for i := range d.Values.Len {
		n = max(n, d.Values.Off[i+1]-d.Values.Off[i])
	}
	return n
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
