package batch

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// Builder builds a flat vector incrementally. Create one with NewBuilder.
type Builder struct {
	v     Vector
	class schema.Class
}

// NewBuilder returns an empty builder with the given capacity in rows.
func NewBuilder(t schema.Type, capacity int) *Builder {
	b := &Builder{v: Vector{Type: t}, class: t.Class()}
	switch b.class {
	case schema.ClassInt64:
		b.v.I = make([]int64, 0, capacity)
	case schema.ClassInt128:
		b.v.W = make([]decimal.Int128, 0, capacity)
	case schema.ClassFloat64:
		b.v.F = make([]float64, 0, capacity)
	case schema.ClassBytes:
		b.v.Off = append(make([]uint32, 0, capacity+1), 0)
	}
	return b
}

// Reserve makes room for n more bytes of text. It doubles the buffer, where append would add a quarter.
func (b *Builder) Reserve(n int) {
	if cap(b.v.Data)-len(b.v.Data) < n {
		b.v.Data = slices.Grow(b.v.Data, max(n, len(b.v.Data)))
	}
}

// Len returns the number of rows appended.
func (b *Builder) Len() int { return b.v.Len }

// MemBytes counts the bytes held so far.
func (b *Builder) MemBytes() int64 { return b.v.MemBytes() }

func (b *Builder) markValid(n int) {
	b.v.Len += n
	if b.v.Valid != nil {
		for range n {
			b.v.Valid = append(b.v.Valid, 1)
		}
	}
}

// beginNulls gives the rows so far their validity, with as much room as the payloads have.
func (b *Builder) beginNulls() {
	if b.v.Valid == nil {
		b.v.Valid = make([]byte, b.v.Len, max(b.v.Len+1, cap(b.v.I), cap(b.v.W), cap(b.v.F), cap(b.v.Off)))
		for i := range b.v.Valid {
			b.v.Valid[i] = 1
		}
	}
}

// Null appends a NULL.
func (b *Builder) Null() {
	b.beginNulls()
	b.v.Valid = append(b.v.Valid, 0)
	b.v.Len++
	switch b.class {
	case schema.ClassInt64:
		b.v.I = append(b.v.I, 0)
	case schema.ClassInt128:
		b.v.W = append(b.v.W, decimal.Int128{})
	case schema.ClassFloat64:
		b.v.F = append(b.v.F, 0)
	case schema.ClassBytes:
		b.v.Off = append(b.v.Off, uint32(len(b.v.Data)))
	}
}

// Int64 appends a ClassInt64 payload.
func (b *Builder) Int64(x int64) { b.v.I = append(b.v.I, x); b.markValid(1) }

// Int64s appends a row for each listed element of valid, and returns their payloads for the caller to fill.
func (b *Builder) Int64s(valid []byte, listed []int32) []int64 {
	from, n := b.v.Len, len(listed)
	b.v.I = slices.Grow(b.v.I, n)[:from+n]
	if b.v.Valid == nil && !slices.ContainsFunc(listed, func(i int32) bool { return valid[i] == 0 }) {
		b.v.Len += n
		return b.v.I[from:]
	}
	b.beginNulls()
	b.v.Valid, b.v.Len = slices.Grow(b.v.Valid, n)[:from+n], from+n
	Take(b.v.Valid[from:], valid, listed)
	return b.v.I[from:]
}

// Int128 appends a ClassInt128 payload.
func (b *Builder) Int128(x decimal.Int128) { b.v.W = append(b.v.W, x); b.markValid(1) }

// Float64 appends a ClassFloat64 payload.
func (b *Builder) Float64(x float64) { b.v.F = append(b.v.F, x); b.markValid(1) }

// Bytes appends a ClassBytes payload, copying it.
func (b *Builder) Bytes(x []byte) {
	b.Reserve(len(x))
	b.v.Data = append(b.v.Data, x...)
	b.v.Off = append(b.v.Off, uint32(len(b.v.Data)))
	b.markValid(1)
}

// Extend appends a ClassBytes payload that write appends to its argument, which saves a copy.
func (b *Builder) Extend(write func([]byte) []byte) {
	b.v.Data = write(b.v.Data)
	b.v.Off = append(b.v.Off, uint32(len(b.v.Data)))
	b.markValid(1)
}

// Text appends a ClassBytes payload.
func (b *Builder) Text(x string) {
	b.Reserve(len(x))
	b.v.Data = append(b.v.Data, x...)
	b.v.Off = append(b.v.Off, uint32(len(b.v.Data)))
	b.markValid(1)
}

// Value appends a scalar of the builder's type.
func (b *Builder) Value(x schema.Value) {
	if x.Null {
		b.Null()
		return
	}
	switch b.class {
	case schema.ClassInt64:
		b.Int64(x.I)
	case schema.ClassInt128:
		b.Int128(x.W)
	case schema.ClassFloat64:
		b.Float64(x.F)
	case schema.ClassBytes:
		b.Text(x.S)
	}
}

// Row appends one row of a vector of the same class.
func (b *Builder) Row(v *Vector, row int) {
	if v.IsNull(row) {
		b.Null()
		return
	}

	p, k := v.Index(row)
	switch b.class {
	case schema.ClassInt64:
		b.Int64(p.I[k])
	case schema.ClassInt128:
		b.Int128(p.W[k])
	case schema.ClassFloat64:
		b.Float64(p.F[k])
	case schema.ClassBytes:
		b.Bytes(p.Data[p.Off[k]:p.Off[k+1]])
	}
}

// Append appends the rows of a vector that sel lists, all rows when sel is nil.
func (b *Builder) Append(v *Vector, sel []int32) {
	n := v.Len
	if sel != nil {
		n = len(sel)
	}
	if n < minColumnRows || v.AllNull() {
		for i := range n {
			if sel != nil {
				i = int(sel[i])
			}
			b.Row(v, i)
		}
		return
	}

	if sel != nil {
		v = v.Gather(sel)
	}
	b.appendFlat(v.Flatten())
}

// minColumnRows is the number of rows from which copying them at once pays for its temporary vectors.
const minColumnRows = 16

func (b *Builder) appendFlat(v *Vector) {
	switch n := v.Len; b.class {
	case schema.ClassInt64:
		b.v.I = append(b.v.I, v.I[:n]...)
	case schema.ClassInt128:
		b.v.W = append(b.v.W, v.W[:n]...)
	case schema.ClassFloat64:
		b.v.F = append(b.v.F, v.F[:n]...)
	case schema.ClassBytes:
		shift, text := uint32(len(b.v.Data))-v.Off[0], v.Data[v.Off[0]:v.Off[n]]
		b.Reserve(len(text))
		b.v.Data = append(b.v.Data, text...)
		for _, end := range v.Off[1 : n+1] {
			b.v.Off = append(b.v.Off, end+shift)
		}
	}

	if v.Valid == nil || bytes.IndexByte(v.Valid[:v.Len], 0) < 0 {
		b.markValid(v.Len)
		return
	}
	if b.v.Valid == nil {
		b.v.Valid = bytes.Repeat([]byte{1}, b.v.Len)
	}
	b.v.Valid, b.v.Len = append(b.v.Valid, v.Valid[:v.Len]...), b.v.Len+v.Len
}

// Finish returns the vector and leaves the builder empty and unusable.
func (b *Builder) Finish() *Vector {
	v := b.v
	b.v = Vector{}
	return &v
}
