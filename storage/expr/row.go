package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// Limits on the text that functions produce.
const (
	MaxTextBytes   = 1 << 20 // one value
	maxVectorBytes = 1 << 25 // one batch; the caller retries with fewer rows
	maxWholeBytes  = 1 << 30 // one batch if the caller cannot retry (Env.Whole)
)

// rowFunc computes one row: it reads its arguments from r and sets the result, or leaves it NULL.
type rowFunc func(r *row) error

// stateless adapts a row function that needs neither the call nor the environment.
func stateless(f rowFunc) rowBuilder {
	return func(*Call, *Env) (rowFunc, error) { return f, nil }
}

// row gives a row function access to its arguments and result without interfaces or allocation.
type row struct {
	in  []cell
	out *batch.Vector
	at  int  // the row
	set bool // a result was set

	noKernels bool // of Env
}

// cell is a cursor on one argument: a payload vector and the current row's index in it.
type cell struct {
	vec   *batch.Vector // holds the payload
	codes []int32       // set for dictionaries
	valid []byte
	fixed bool // constant: k stays 0
	k     int
}

// batchTextLimit returns the limit on the text bytes of one batch.
func batchTextLimit(env *Env) int {
	if env.LargeBatches {
		return maxWholeBytes
	}
	return maxVectorBytes
}

// bindCell returns a cursor on v, which must not be run-length encoded.
func bindCell(v *batch.Vector) cell {
	c := cell{vec: v, valid: v.Valid}
	switch v.Enc {
	case batch.Dict:
		c.vec, c.codes = v.Dict.Values, v.Codes
	case batch.Const:
		c.fixed = true
	}
	return c
}

// move positions the cell on row i and reports whether the value is non-NULL.
func (c *cell) move(i int) bool {
	if c.fixed {
		i = 0
	}
	if c.codes != nil {
		c.k = int(c.codes[i])
	} else {
		c.k = i
	}
	return c.valid == nil || c.valid[i] != 0
}

// textAt returns the text of row i, which is arbitrary if it is NULL.
func (c *cell) textAt(i int32) []byte {
	if c.fixed {
		i = 0
	} else if c.codes != nil {
		i = c.codes[i]
	}
	data := c.vec.Data
	return data[c.vec.Off[i]:c.vec.Off[i+1]:len(data)]
}

func (c *cell) null(i int) bool {
	if c.fixed {
		i = 0
	}
	return c.valid != nil && c.valid[i] == 0
}

func (r *row) i64(n int) int64              { c := &r.in[n]; return c.vec.I[c.k] }
func (r *row) f64(n int) float64            { c := &r.in[n]; return c.vec.F[c.k] }
func (r *row) text(n int) []byte            { c := &r.in[n]; v := c.vec; return v.Data[v.Off[c.k]:v.Off[c.k+1]] }
func (r *row) null(n int) bool              { return r.in[n].null(r.at) }
func (r *row) unsigned(n int) bool          { return r.in[n].vec.Type.Kind == schema.Uint64 }
func (r *row) typ(n int) schema.Type        { return r.in[n].vec.Type }
func (r *row) setInt(x int64)               { r.out.I[r.at] = x; r.set = true }
func (r *row) setFloat(x float64)           { r.out.F[r.at] = normalizeZero(x); r.set = true }
func (r *row) setInt128(x decimal.Int128)   { r.out.W[r.at] = x; r.set = true }
func (r *row) setBool(b bool)               { r.setInt(int64(boolInt(b))) }
func (r *row) setBytes(s []byte)            { r.out.Data = append(r.out.Data, s...); r.set = true }
func (r *row) setText(s string)             { r.out.Data = append(r.out.Data, s...); r.set = true }
func (r *row) add(s ...byte)                { r.out.Data = append(r.out.Data, s...); r.set = true }
func (r *row) extend(f func([]byte) []byte) { r.out.Data = f(r.out.Data); r.set = true }

// normalizeZero turns -0 into 0 so that equal results print alike. The conversion prevents a fused multiply-add, in
// which an underflowing product would keep its sign.
func normalizeZero(x float64) float64 { return float64(x) + 0 }

// wide returns the scaled integer of an exact argument.
func (r *row) wide(n int) decimal.Int128 {
	c := &r.in[n]
	switch {
	case c.vec.Type.Class() == schema.ClassInt128:
		return c.vec.W[c.k]
	case c.vec.Type.Kind == schema.Uint64:
		return decimal.FromUint64(uint64(c.vec.I[c.k]))
	}
	return decimal.FromInt64(c.vec.I[c.k])
}

// setWide sets an exact result of either class from its scaled integer, which must be in range.
func (r *row) setWide(w decimal.Int128) {
	if r.out.Type.Class() == schema.ClassInt128 {
		r.setInt128(w)
		return
	}
	r.setInt(int64(w.Lo))
}

// value returns an argument as a scalar.
func (r *row) value(n int) schema.Value {
	c := &r.in[n]
	if r.null(n) {
		return schema.NullValue(c.vec.Type)
	}

	v := schema.Value{Type: c.vec.Type}
	switch v.Type.Class() {
	case schema.ClassInt64:
		v.I = c.vec.I[c.k]
	case schema.ClassInt128:
		v.W = c.vec.W[c.k]
	case schema.ClassFloat64:
		v.F = c.vec.F[c.k]
	case schema.ClassBytes:
		v.S = string(r.text(n))
	}
	return v
}

// copy sets the result to argument n, which must have the result type.
func (r *row) copy(n int) {
	if r.null(n) {
		return
	}
	switch r.out.Type.Class() {
	case schema.ClassInt64:
		r.setInt(r.i64(n))
	case schema.ClassInt128:
		r.setInt128(r.in[n].vec.W[r.in[n].k])
	case schema.ClassFloat64:
		r.setFloat(r.f64(n))
	case schema.ClassBytes:
		r.setBytes(r.text(n))
	}
}
