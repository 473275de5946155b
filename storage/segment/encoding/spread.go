package encoding

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Spread moves v's dense values to their row positions, using p's buffers. The payloads of NULL rows are unspecified.
func (p *Values) Spread(v *batch.Vector) {
	if v.Valid == nil {
		return
	}
	switch v.Type.Class() {
	case schema.ClassInt64:
		p.Ints = SpreadRows(v.I, v.Valid)
		v.I = p.Ints
	case schema.ClassInt128:
		p.Wide = SpreadRows(v.W, v.Valid)
		v.W = p.Wide
	case schema.ClassFloat64:
		p.Floats = SpreadRows(v.F, v.Valid)
		v.F = p.Floats
	case schema.ClassBytes:
		p.Off = spreadOffsets(v.Off, v.Valid)
		v.Off = p.Off
	}
}

// SpreadCodes moves v's dense dictionary codes to their row positions.
func (d *Decoder) SpreadCodes(v *batch.Vector) {
	if v.Valid != nil {
		d.codeBuf = SpreadRows(v.Codes, v.Valid)
		v.Codes = d.codeBuf
	}
}

// SpreadRows moves dense values to their row positions: [a b] with validity [1 0 1] becomes [a ? b]. It works in place
// from the back and avoids an unpredictable branch on validity. A NULL row gets zero or another value of the page, so
// codes are always in range.
func SpreadRows[T any](dense []T, valid []byte) []T {
	n, k := len(valid), len(dense)
	out := dense
	if cap(out) < n {
		out = make([]T, n, n+n/4)
		copy(out, dense)
	} else {
		out = out[:n]
	}
	if k < n {
		var zero T
		out[k] = zero
	}

	if codes, ok := any(&out).(*[]int32); ok {
		n, k = spreadCodesSIMD(*codes, valid, k)
	}
	for i := n - 1; i >= k; i-- {
		k -= int(valid[i])
		out[i] = out[k]
	}
	return out
}

// spreadOffsets gives NULL rows an empty range.
func spreadOffsets(dense []uint32, valid []byte) []uint32 {
	n, k := len(valid), len(dense)-1
	out := dense
	if cap(out) < n+1 {
		out = make([]uint32, n+1, n+1+n/4)
		copy(out, dense)
	} else {
		out = out[:n+1]
	}

	last := out[k]
	for i := n; i > 0; i-- {
		out[i] = last
		if valid[i-1] == 1 {
			k--
			last = out[k]
		}
	}
	return out
}
