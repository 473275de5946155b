package scatter

import (
	"slices"
	"sync"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// batchBuilder accumulates one partition's rows until they fill a frame. A column stays numbered or coded while all
// its input is; otherwise it is flat.
type batchBuilder struct {
	cols []batch.Vector
	rows int
}

// builderPool spares each task the growing of a buffer for every column of every partition.
var builderPool = sync.Pool{New: func() any { return new([]batchBuilder) }}

// appendRows appends the given rows of a normalized batch.
func (p *batchBuilder) appendRows(b *batch.Batch, rows []int32) {
	if len(p.cols) != len(b.Cols) {
		p.cols = make([]batch.Vector, len(b.Cols))
	}
	for i, v := range b.Cols {
		addRows(&p.cols[i], v, rows)
	}
	p.rows += len(rows)
}

// minNumberedRows is the size from which a frame is cheaper to end than to turn into texts.
const minNumberedRows = 256

// endsBefore reports whether some rows of b should begin a new frame: they do not fit, or their identifiers have
// another format, as the keys of the next source's patients do.
func (p *batchBuilder) endsBefore(b *batch.Batch, rows int) bool {
	if p.rows < minNumberedRows {
		return p.rows+rows > batch.MaxRows
	}
	for i, v := range b.Cols {
		if to := &p.cols[i]; v.Enc == batch.Numbered && to.Enc == batch.Numbered && *v.Digits != *to.Digits {
			return true
		}
	}
	return p.rows+rows > batch.MaxRows
}

// finishBatch returns the accumulated rows, valid until the next append.
func (p *batchBuilder) finishBatch() *batch.Batch {
	b := &batch.Batch{Len: p.rows}
	for i := range p.cols {
		c := p.cols[i]
		b.Cols = append(b.Cols, &c)
		p.cols[i] = batch.Vector{
			I: c.I[:0], W: c.W[:0], F: c.F[:0], N: c.N[:0], Codes: c.Codes[:0], Off: c.Off[:0], Data: c.Data[:0],
		}
	}
	p.rows = 0
	return b
}

func addRows(to, v *batch.Vector, rows []int32) {
	switch {
	case to.Len == 0:
		to.Type = v.Type
		to.Enc = v.Enc
		to.Digits = v.Digits
	case to.Enc != v.Enc || to.Enc == batch.Numbered && *v.Digits != *to.Digits:
		*to = *to.Flatten()
	}

	if to.Enc != v.Enc {
		v, rows = v.Gather(rows).Flatten(), kernel.FirstRows(len(rows))
	}

	addValid(to, v, rows)
	to.Len += len(rows)
	if to.Enc == batch.Numbered {
		to.N = appendSelected(to.N, v.N, rows)
		return
	}
	if to.Enc == batch.Dict {
		to.Dict, to.Codes = v.Dict, appendSelected(to.Codes, v.Codes, rows)
		return
	}

	switch v.Type.Class() {
	case schema.ClassInt64:
		to.I = appendSelected(to.I, v.I, rows)
	case schema.ClassInt128:
		to.W = appendSelected(to.W, v.W, rows)
	case schema.ClassFloat64:
		to.F = appendSelected(to.F, v.F, rows)
	case schema.ClassBytes:
		addTexts(to, v, rows)
	}
}

func addValid(to, v *batch.Vector, rows []int32) {
	if v.Valid == nil && to.Valid == nil {
		return
	}

	for len(to.Valid) < to.Len {
		to.Valid = append(to.Valid, 1)
	}

	for _, r := range rows {
		valid := byte(1)
		if v.Valid != nil {
			valid = v.Valid[r]
		}
		to.Valid = append(to.Valid, valid)
	}
}

// extend returns s with n more elements, and those.
func extend[T any](s []T, n int) (all, added []T) {
	if cap(s)-len(s) < n {
		s = slices.Grow(s, max(n, len(s)))
	}
	return s[:len(s)+n], s[len(s) : len(s)+n]
}

func appendSelected[T any](to, from []T, rows []int32) []T {
	to, added := extend(to, len(rows))
	batch.Take(added, from, rows)
	return to
}

func addTexts(to, v *batch.Vector, rows []int32) {
	if len(to.Off) == 0 {
		to.Off = append(to.Off, 0)
	}
	var ends []uint32
	to.Off, ends = extend(to.Off, len(rows))
	texts, off, at := v.Data, v.Off, uint32(len(to.Data))
	end := at
	for k, r := range rows {
		end += off[r+1] - off[r]
		ends[k] = end
	}

	// A short text is copied as one block without a call. The next text overwrites the excess.
	const block = 16
	data, _ := extend(to.Data, int(end-at)+block)
	for k, r := range rows {
		if from := off[r]; ends[k]-at <= block && int(from)+block <= len(texts) {
			*(*[block]byte)(data[at:]) = [block]byte(texts[from:])
		} else {
			copy(data[at:ends[k]], texts[from:])
		}
		at = ends[k]
	}
	to.Data = data[:end]
}
