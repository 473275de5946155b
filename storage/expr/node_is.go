package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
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
	return n.apply(v), nil
}

func (n *isNode) testsNull() bool { return n.name == "is null" || n.name == "is not null" }

func (n *isNode) apply(v *batch.Vector) *batch.Vector {
	if v.Enc == batch.Const || v.Valid == nil && n.testsNull() {
		return constant(schema.BoolValue(n.holds(v, 0)), v.Len)
	}

	v = expandRuns(v)
	out := n.buf.reset(schema.TypeBoolean, v.Len)
	if !n.testsNull() {
		for i := range out.I {
			out.I[i] = int64(boolInt(n.holds(v, i)))
		}
		return out
	}

	flip := int64(boolInt(n.name == "is null"))
	for i, ok := range v.Valid[:v.Len] {
		out.I[i] = int64(ok) ^ flip
	}
	return out
}

func (n *isNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if n.name == "is not null" && !v.AllNull() {
		return kernel.SelectValid(dst, rowValid(v), rows, b.Len), nil
	}
	if valid := rowValid(v); n.name == "is null" && valid != nil {
		return kernel.SelectNull(dst, valid, rows), nil
	}
	return selectTrue(n.apply(v), rows, dst), nil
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
