package sorting

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// chunk is a copy of some rows, in flat columns but for labels.
type chunk struct {
	*batch.Batch
	starts []int32 // for a window: the first row of each bucket, and the end of the last
}

// rowBuffer collects rows in chunks, so that growing never moves them.
type rowBuffer struct {
	fields []batch.Field
	labels []bool // the columns that may keep a dictionary; see findLabels
	policy sortPolicy
	chunks []chunk
	loose  []*batch.Builder // rows that came in small batches, and await a chunk
	rows   int

	dicts      []*batch.Dictionary // the latest of each column
	chunkBytes int64
	textBytes  int64 // of the chunks
}

// minChunkRows is the smallest batch that becomes a chunk by itself.
const minChunkRows = 1024

// maxTextBytes bounds the text that is sorted at once, since a vector's offsets have 32 bits.
const maxTextBytes = 1 << 31

// add copies the listed rows; nil means all.
func (r *rowBuffer) add(b *batch.Batch, rows []int32) {
	n := len(rows)
	if rows == nil {
		n = b.Len
	}
	if r.rows += n; n >= minChunkRows {
		r.addChunk(b, rows)
		return
	}

	if r.loose == nil {
		r.loose = newBuilders(r.fields, 0)
	}
	for i, c := range r.loose {
		c.Append(b.Cols[i], rows)
	}
	if len(r.loose) > 0 && r.loose[0].Len() >= batch.MaxRows/2 {
		r.seal()
	}
}

// addAll copies a batch of any length.
func (r *rowBuffer) addAll(b *batch.Batch) {
	for lo := 0; lo < b.Len; lo += batch.MaxRows {
		r.add(b.Slice(lo, min(b.Len, lo+batch.MaxRows)), nil)
	}
}

func (r *rowBuffer) addChunk(b *batch.Batch, rows []int32) {
	rows, starts := r.policy.arrange(b, rows)
	c := chunk{gatherRows(b, rows), starts}
	for i, v := range c.Cols {
		if r.labels != nil && r.labels[i] && keepsDictionary(v) {
			v = v.ConstAsDict()
			c.Cols[i] = v
			flat := r.flatBytes(i, v) // it may yet be flattened
			r.textBytes, r.chunkBytes = r.textBytes+flat, r.chunkBytes+flat
			continue
		}
		c.Cols[i] = v.Flatten()
		r.textBytes += int64(len(c.Cols[i].Data))
	}
	r.chunks = append(r.chunks, c)
	r.chunkBytes += c.MemBytes()
}

// seal moves the loose rows into a chunk.
func (r *rowBuffer) seal() {
	if r.loose == nil {
		return
	}
	b := &batch.Batch{Len: r.rows, Cols: operator.FinishAll(r.loose)}
	for _, c := range r.chunks {
		b.Len -= c.Len
	}
	r.loose = nil
	r.addChunk(b, nil)
}

func (r *rowBuffer) bytes() int64 {
	n := r.chunkBytes
	for _, c := range r.loose {
		n += c.MemBytes()
	}
	return n
}

// drain removes all rows and returns them as one batch.
func (r *rowBuffer) drain() *batch.Batch {
	b := concatChunks(nil, r.fields, r.flatChunks(), allOf)
	r.clear()
	return b
}

func (r *rowBuffer) clear() { *r = rowBuffer{fields: r.fields, labels: r.labels, policy: r.policy} }

// flatChunks returns all rows in chunks that can be concatenated.
func (r *rowBuffer) flatChunks() []chunk {
	r.seal()
	for column := range r.fields {
		flattenColumn(r.chunks, column)
	}
	return r.chunks
}

func flattenColumn(chunks []chunk, column int) {
	for _, c := range chunks {
		c.Cols[column] = c.Cols[column].Flatten()
	}
}

// concatChunks copies a range of each chunk into one batch, reusing the buffers if there are any.
func concatChunks(
	buffers []batch.Vector, fields []batch.Field, chunks []chunk, span func(chunk) (lo, hi int),
) *batch.Batch {
	out, ranges := &batch.Batch{}, make([]batch.Range, len(chunks))
	for i, c := range chunks {
		lo, hi := span(c)
		ranges[i].Lo, ranges[i].Hi = lo, hi
		out.Len += hi - lo
	}
	buffers = accum.Grow(buffers, len(fields))
	for k, f := range fields {
		for i, c := range chunks {
			ranges[i].Vector = c.Cols[k]
		}
		out.Cols = append(out.Cols, batch.ConcatInto(&buffers[k], f.Type, ranges))
	}
	return out
}

func allOf(c chunk) (lo, hi int) { return 0, c.Len }

func gatherRows(b *batch.Batch, rows []int32) *batch.Batch {
	out := &batch.Batch{Len: len(rows), Cols: make([]*batch.Vector, len(b.Cols))}
	for i, c := range b.Cols {
		out.Cols[i] = c.Gather(rows)
	}
	return out
}

func newBuilders(fields []batch.Field, rows int) []*batch.Builder {
	out := make([]*batch.Builder, len(fields))
	for i, f := range fields {
		out[i] = batch.NewBuilder(f.Type, rows)
	}
	return out
}
