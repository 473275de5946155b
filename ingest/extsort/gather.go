package extsort

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// selection lists the source rows of a merged batch.
type selection struct {
	list []rowRange
	rows int
}

// rowRange is rows [from, to) of a part.
type rowRange struct{ part, from, to int32 }

func (p *selection) add(part, from, to int) {
	p.rows += to - from
	p.list = append(p.list, rowRange{int32(part), int32(from), int32(to)})
}

// gather copies the rows from parts that are all flat, or all encoded with dict.
func (p *selection) gather(t schema.Type, dict *batch.Dictionary, parts []*batch.Vector) *batch.Vector {
	out := &batch.Vector{Type: t, Len: p.rows, Valid: p.valid(parts)}
	switch {
	case dict != nil:
		out.Enc, out.Dict = batch.Dict, dict
		out.Codes = collect(p, parts, func(v *batch.Vector) []int32 { return v.Codes })
	case t.Class() == schema.ClassInt64:
		out.I = collect(p, parts, func(v *batch.Vector) []int64 { return v.I })
	case t.Class() == schema.ClassFloat64:
		out.F = collect(p, parts, func(v *batch.Vector) []float64 { return v.F })
	case t.Class() == schema.ClassInt128:
		out.W = collect(p, parts, func(v *batch.Vector) []decimal.Int128 { return v.W })
	default:
		p.texts(out, parts)
	}
	return out
}

// collect gathers fixed-width values.
func collect[T any](p *selection, parts []*batch.Vector, of func(*batch.Vector) []T) []T {
	from := make([][]T, len(parts))
	for i, v := range parts {
		from[i] = of(v)
	}

	out := make([]T, 0, p.rows)
	for _, x := range p.list {
		if x.to == x.from+1 { // the common case for unordered input
			out = append(out, from[x.part][x.from])
		} else {
			out = append(out, from[x.part][x.from:x.to]...)
		}
	}
	return out
}

func (p *selection) valid(parts []*batch.Vector) []byte {
	nulls := false
	for _, v := range parts {
		nulls = nulls || v.Valid != nil
	}

	if !nulls {
		return nil
	}

	out, all := make([]byte, 0, p.rows), byte(1)
	for _, x := range p.list {
		v := parts[x.part].Valid
		for i := x.from; i < x.to; i++ {
			ok := byte(1)
			if v != nil {
				ok = v[i]
			}
			out, all = append(out, ok), all&ok
		}
	}

	if all == 1 {
		return nil
	}
	return out
}

func (p *selection) texts(out *batch.Vector, parts []*batch.Vector) {
	out.Off = make([]uint32, 1, p.rows+1)
	total := uint32(0)
	for _, x := range p.list {
		off := parts[x.part].Off
		shift := total - off[x.from]
		for _, end := range off[x.from+1 : x.to+1] {
			out.Off = append(out.Off, end+shift)
		}
		total += off[x.to] - off[x.from]
	}

	out.Data = make([]byte, total+textSlack)
	at := 0
	for _, x := range p.list {
		v := parts[x.part]
		at += copyText(out.Data[at:], v.Data, v.Off[x.from], v.Off[x.to])
	}
	out.Data = out.Data[:total]
}

// textSlack is how far copyText may write beyond a text.
const textSlack = 16

// copyText copies src[from:to] to dst, which must have textSlack spare bytes. Most texts are short, and a fixed 16-byte
// copy is faster than a variable one.
func copyText(dst, src []byte, from, to uint32) int {
	n := int(to - from)
	if n <= textSlack && int(from)+textSlack <= len(src) {
		*(*[textSlack]byte)(dst) = *(*[textSlack]byte)(src[from:])
		return n
	}
	return copy(dst, src[from:to])
}
