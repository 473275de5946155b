package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// isNode is IS [NOT] NULL, TRUE and FALSE.
type isNode struct {
	name string
	arg  node
	buf  buffer
}

func (n *isNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc == batch.Const {
		return constant(schema.BoolValue(n.holds(v, 0)), b.Len), nil
	}

	v = expandRuns(v)
	out := n.buf.reset(schema.TypeBoolean, b.Len)
	if n.name == "is null" || n.name == "is not null" {
		n.nulls(out.I, v)
		return out, nil
	}

	for i := range out.I {
		out.I[i] = int64(boolInt(n.holds(v, i)))
	}
	return out, nil
}

func (n *isNode) nulls(dst []int64, v *batch.Vector) {
	flip := int64(boolInt(n.name == "is null"))
	if v.Valid == nil {
		fillInts(dst, 1-flip)
		return
	}
	for i, ok := range v.Valid[:len(dst)] {
		dst[i] = int64(ok) ^ flip
	}
}

func (n *isNode) holds(v *batch.Vector, i int) bool {
	null := v.IsNull(i)
	switch n.name {
	case "is null":
		return null
	case "is not null":
		return !null
	case "is true":
		return !null && v.Int64(i) != 0
	case "is not true":
		return null || v.Int64(i) == 0
	case "is false":
		return !null && v.Int64(i) == 0
	}
	return null || v.Int64(i) != 0
}
