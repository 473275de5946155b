package sorting

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// A label is a text column that a window only partitions by or passes on, such as the test. Nothing evaluates it, so it
// can stay dictionary encoded from input to output, and its texts are never copied. Where it breaks ties, its
// dictionary is sorted and the codes are compared.

// keepsDictionary reports whether a label stays encoded. Its entries will be read, so they must not be far more than
// the rows.
func keepsDictionary(v *batch.Vector) bool {
	if v.Enc == batch.Const {
		return !v.IsNull(0)
	}
	return v.Enc == batch.Dict && v.Dict.Values.Len <= 8*max(v.Len, minChunkRows)
}

// findLabels marks the labels among the input columns.
func findLabels(n *fragment.Window, fields []batch.Field) []bool {
	labels := make([]bool, len(fields))
	for c, f := range fields {
		labels[c] = f.Type.Class() == schema.ClassBytes
	}
	for _, k := range n.Order[:n.Peers] {
		labels[k.Column] = false
	}
	for _, call := range n.Calls {
		for _, c := range call.Args {
			labels[c] = false
		}
	}
	return labels
}

// flatBytes returns the size of a label's texts if it is flattened. It counts the memory of a new dictionary.
func (r *rowBuffer) flatBytes(column int, v *batch.Vector) (n int64) {
	if r.dicts = accum.Grow(r.dicts, column+1); r.dicts[column] != v.Dict {
		r.dicts[column] = v.Dict
		r.chunkBytes += v.Dict.Values.MemBytes()
	}
	off := v.Dict.Values.Off
	for _, code := range v.Codes[:v.Len] {
		n += int64(off[code+1] - off[code])
	}
	return n
}

// shareDictionaries prepares the labels of some chunks for concatChunks.
func (w *windowNode) shareDictionaries(chunks []chunk, labels []bool) error {
	for column, isLabel := range labels {
		if isLabel {
			if err := w.shareDictionary(chunks, column); err != nil {
				return err
			}
		}
	}
	return nil
}

// shareDictionary recodes a column of all chunks to one dictionary. One worker has to build that, so it flattens them
// all if the others would wait longer than they gain.
func (w *windowNode) shareDictionary(chunks []chunk, column int) error {
	recode, rows, entries := map[*batch.Vector][]int32{}, 0, 0
	for _, c := range chunks {
		texts := textsOf(c.Cols[column])
		if _, seen := recode[texts]; !seen {
			recode[texts], entries = nil, entries+texts.Len
		}
		rows += c.Len
	}
	sorted, rowsPerEntry := !slices.Contains(w.node.Partition, column), 2*len(w.in.Workers)
	if sorted {
		rowsPerEntry *= 4
	}
	if entries*rowsPerEntry > rows {
		return w.eachChunk(chunks, func(c chunk) { c.Cols[column] = c.Cols[column].Flatten() })
	}

	wayWindowLabels.Hit()
	var table intern.Table
	values := batch.NewBuilder(w.in.Fields[column].Type, 0)
	for _, c := range chunks {
		if texts := textsOf(c.Cols[column]); recode[texts] == nil {
			recode[texts] = table.AppendNew(values, texts)
		}
	}

	shared := &batch.Dictionary{Values: values.Finish()}
	if sorted {
		sortDictionary(shared, recode)
	}
	return w.eachChunk(chunks, func(c chunk) {
		v := c.Cols[column]
		codes := recode[textsOf(v)]
		if v.Enc == batch.Dict {
			batch.Take(v.Codes, codes, v.Codes)
			codes = v.Codes
		}
		c.Cols[column] = &batch.Vector{
			Type: v.Type, Enc: batch.Dict, Len: v.Len, Dict: shared, Codes: codes, Valid: v.Valid,
		}
	})
}

// sortDictionary orders the entries of d, and updates the lists of its codes.
func sortDictionary(d *batch.Dictionary, lists map[*batch.Vector][]int32) {
	order := rowOrder{{}}.permutation(&batch.Batch{Len: d.Values.Len, Cols: []*batch.Vector{d.Values}})
	ranks := make([]int32, len(order))
	for rank, code := range order {
		ranks[code] = int32(rank)
	}
	for _, codes := range lists {
		batch.Take(codes, ranks, codes)
	}
	d.Values = d.Values.Gather(order)
}

// textsOf returns the entries of a label's dictionary, or the label itself if it is flat.
func textsOf(v *batch.Vector) *batch.Vector {
	if v.Enc == batch.Dict {
		return v.Dict.Values
	}
	return v
}

// eachChunk calls f for every chunk, on all workers.
func (w *windowNode) eachChunk(chunks []chunk, f func(chunk)) error {
	n := len(w.in.Workers)
	return w.rt.Parallel(n, func(worker int) error {
		for _, c := range chunks[len(chunks)*worker/n : len(chunks)*(worker+1)/n] {
			f(c)
		}
		return nil
	})
}

// codesAsNumbers returns b with the codes of the listed labels as BIGINT columns. A part has few of the shared
// dictionary's entries, so it is cheaper to tell its partitions apart without them.
func (buf *partBuffers) codesAsNumbers(b *batch.Batch, columns []int) *batch.Batch {
	out := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols)}
	buf.numbers = accum.Grow(buf.numbers, len(b.Cols))
	for _, c := range columns {
		v := b.Cols[c]
		if v.Enc != batch.Dict {
			continue
		}
		numbers := accum.Resize(buf.numbers[c], v.Len)
		for i, code := range v.Codes {
			numbers[i] = int64(code)
		}
		buf.numbers[c] = numbers
		out.Cols[c] = &batch.Vector{Type: schema.TypeInt64, Len: v.Len, Valid: v.Valid, I: numbers}
	}
	return out
}
