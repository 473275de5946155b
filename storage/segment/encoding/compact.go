package encoding

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Compactor removes the NULL rows of vectors without branching on them, so that later loops need no test per row. The
// zero value is ready to use.
type Compactor struct {
	buf   Values
	codes []int32
	out   batch.Vector
}

// NonNull returns the non-NULL rows in [lo, hi) of a Flat or Dict vector. The result may alias v and is valid until the
// next call. Its first text need not start at offset 0.
func (c *Compactor) NonNull(v *batch.Vector, lo, hi int) *batch.Vector {
	var valid []byte
	if v.Valid != nil {
		valid = v.Valid[lo:hi]
	}

	out := &c.out
	*out = batch.Vector{Type: v.Type, Enc: v.Enc, Dict: v.Dict}
	switch class := v.Type.Class(); {
	case lo == hi:
		c.buf.Reset()
		out.Off = c.buf.Off
	case v.Enc == batch.Dict:
		out.Codes, out.Len = compact(&c.codes, v.Codes[lo:hi], valid)
	case class == schema.ClassInt64:
		out.I, out.Len = compact(&c.buf.Ints, v.I[lo:hi], valid)
	case class == schema.ClassFloat64:
		out.F, out.Len = compact(&c.buf.Floats, v.F[lo:hi], valid)
	case class == schema.ClassInt128:
		out.W, out.Len = compact(&c.buf.Wide, v.W[lo:hi], valid)
	default:
		out.Off, out.Data = c.texts(v.Off[lo:hi+1], v.Data, valid)
		out.Len = len(out.Off) - 1
	}
	return out
}

func compact[T any](buf *[]T, values []T, valid []byte) (_ []T, n int) {
	if valid == nil {
		return values, len(values)
	}
	*buf = Resize(*buf, len(values))
	out := *buf
	for i, ok := range valid[:len(values)] {
		out[n] = values[i]
		n += int(ok)
	}
	return out[:n], n
}

// texts copies the data only if some NULL row has bytes.
func (c *Compactor) texts(off []uint32, data, valid []byte) ([]uint32, []byte) {
	if valid == nil {
		return off, data
	}

	var hidden uint32
	for i, ok := range valid {
		hidden |= (off[i+1] - off[i]) & (uint32(ok) - 1)
	}
	if hidden == 0 {
		starts, _ := compact(&c.buf.Off, off[:len(valid)], valid)
		return append(starts, off[len(valid)]), data
	}

	c.buf.Reset()
	for i, ok := range valid {
		if ok != 0 {
			c.buf.Data = append(c.buf.Data, data[off[i]:off[i+1]]...)
			c.buf.Off = append(c.buf.Off, uint32(len(c.buf.Data)))
		}
	}
	return c.buf.Off, c.buf.Data
}

// Translate sets dst[i] to table[codes[i]], and reports whether any of these is negative.
func Translate(dst, table, codes []int32) (negative bool) {
	var all int32
	dst = dst[:len(codes)]
	i := 0
	for ; i+4 <= len(codes); i += 4 {
		from, to := (*[4]int32)(codes[i:i+4]), (*[4]int32)(dst[i:i+4])
		a, b, c, d := table[from[0]], table[from[1]], table[from[2]], table[from[3]]
		to[0], to[1], to[2], to[3] = a, b, c, d
		all |= a | b | c | d
	}
	for ; i < len(codes); i++ {
		dst[i] = table[codes[i]]
		all |= dst[i]
	}
	return all < 0
}
