package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// buffer holds a node's flat result vector, reused by every evaluation.
type buffer struct {
	vec   batch.Vector
	i     []int64
	w     []decimal.Int128
	f     []float64
	off   []uint32
	data  []byte
	valid []byte
}

// reset returns a flat vector of n non-NULL rows with stale payloads. For text, the caller appends the offsets.
func (b *buffer) reset(t schema.Type, n int) *batch.Vector {
	b.vec = batch.Vector{Type: t, Len: n}
	switch t.Class() {
	case schema.ClassInt64:
		b.i = resize(b.i, n)
		b.vec.I = b.i
	case schema.ClassInt128:
		b.w = resize(b.w, n)
		b.vec.W = b.w
	case schema.ClassFloat64:
		b.f = resize(b.f, n)
		b.vec.F = b.f
	case schema.ClassBytes:
		b.vec.Off, b.vec.Data = b.off[:0], b.data[:0]
	}
	return &b.vec
}

func resize[T any](s []T, n int) []T {
	if cap(s) < n {
		s = make([]T, max(n, min(2*cap(s), batch.MaxRows)))
	}
	return s[:n]
}

// retainText saves the grown text buffers of v for reuse.
func (b *buffer) retainText(v *batch.Vector) { b.off, b.data = v.Off, v.Data }

// setNull marks a row of the vector that reset returned.
func (b *buffer) setNull(v *batch.Vector, i int) {
	if v.Valid == nil {
		v.Valid = b.allValid(v.Len)
	}
	v.Valid[i] = 0
}

// scatterValid copies the validity of the listed rows of v to the buffer's vector.
func (b *buffer) scatterValid(out, v *batch.Vector, rows []int32) {
	if v.Valid == nil {
		return
	}
	if out.Valid == nil {
		out.Valid = b.allValid(out.Len)
	}
	scatter(out.Valid, v.Valid, cell{fixed: v.Enc == batch.Const}, rows)
}

// allValid returns a validity slice with no NULLs.
func (b *buffer) allValid(n int) []byte {
	b.valid = resize(b.valid, n)
	kernel.Fill(b.valid, 1)
	return b.valid
}

// validityOf returns one byte per row of v, whatever its encoding.
func (b *buffer) validityOf(v *batch.Vector) []byte {
	if valid := rowValid(v); valid != nil {
		return valid
	}
	b.valid = resize(b.valid, v.Len)
	kernel.Fill(b.valid, byte(boolInt(!v.AllNull())))
	return b.valid
}

// constant returns a NULL or a value as a constant vector of n rows.
func constant(v schema.Value, n int) *batch.Vector { return batch.NewConst(v, n) }
