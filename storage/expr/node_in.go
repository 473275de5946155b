package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// maxLinearItems is the longest IN list that is searched linearly.
const maxLinearItems = 2

// inNode tests membership in a set of constants.
type inNode struct {
	arg     node
	hasNull bool
	negate  bool
	buf     buffer
	x       []int64
	ints    []int64        // ascending
	filter  *kernel.KeySet // of texts, and of ints unless they are few
	found   []int32
	wides   map[decimal.Int128]struct{}
	texts   map[string]struct{}
}

func newInNode(in *In, arg node) *inNode {
	n := &inNode{arg: arg, hasNull: in.HasNull, negate: in.Negate}
	switch in.Operand.Type().Class() {
	case schema.ClassInt64:
		n.addInts(in.List, func(v schema.Value) int64 { return v.I })
	case schema.ClassFloat64:
		n.addInts(in.List, func(v schema.Value) int64 { return kernel.FloatKey(v.F) })
	case schema.ClassInt128:
		n.wides = make(map[decimal.Int128]struct{}, len(in.List))
		for _, v := range in.List {
			n.wides[v.W] = struct{}{}
		}
	case schema.ClassBytes:
		n.texts = make(map[string]struct{}, len(in.List))
		list := batch.NewBuilder(in.Operand.Type(), len(in.List))
		for _, v := range in.List {
			n.texts[v.S] = struct{}{}
			list.Bytes([]byte(v.S))
		}
		n.filter = kernel.NewTextKeySet(list.Finish())
	}
	return n
}

func (n *inNode) addInts(list []schema.Value, key func(schema.Value) int64) {
	for _, v := range list {
		n.ints = append(n.ints, key(v))
	}
	if slices.Sort(n.ints); len(list) > maxLinearItems {
		n.filter = kernel.NewKeySet(n.ints, nil)
	}
}

func (n *inNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.AllNull() {
		return constant(schema.NullValue(schema.TypeBoolean), b.Len), nil
	}
	if v.Enc == batch.Const {
		one := *v
		one.Len = 1
		out := n.members(&one, nil)
		return constant(out.Value(0), b.Len), nil
	}
	return n.members(expandRuns(v), rows), nil
}

func (n *inNode) members(v *batch.Vector, rows []int32) *batch.Vector {
	out := n.buf.reset(schema.TypeBoolean, v.Len)
	switch v.Type.Class() {
	case schema.ClassInt64:
		n.find(out.I, flatInts(v, &n.x))
	case schema.ClassFloat64:
		n.x = resize(n.x, v.Len)
		for i := range n.x {
			n.x[i] = kernel.FloatKey(v.Float64(i))
		}
		n.find(out.I, n.x)
	default:
		n.findCells(out.I, v, rows)
	}

	if valid := rowValid(v); valid != nil {
		n.buf.valid = append(n.buf.valid[:0], valid...)
		out.Valid = n.buf.valid
	}
	n.finish(out)
	return out
}

// finish turns misses into NULL if the list contains NULL, and applies NOT.
func (n *inNode) finish(out *batch.Vector) {
	if n.hasNull {
		if out.Valid == nil {
			out.Valid = n.buf.allValid(out.Len)
		}
		for i, x := range out.I {
			out.Valid[i] &= byte(x)
		}
	}
	if n.negate {
		for i := range out.I {
			out.I[i] ^= 1
		}
	}
}

func (n *inNode) find(dst, x []int64) {
	clear(dst)
	if n.filter != nil {
		n.found = n.filter.Select(n.found[:0], &batch.Vector{Type: schema.TypeInt64, Len: len(x), I: x}, nil)
		for _, i := range n.found {
			ok := n.filter.Exact()
			if !ok {
				_, ok = slices.BinarySearch(n.ints, x[i])
			}
			dst[i] = int64(boolInt(ok))
		}
		return
	}

	for _, c := range n.ints {
		for i, v := range x {
			dst[i] |= int64(boolInt(v == c))
		}
	}
}

func (n *inNode) findCells(dst []int64, v *batch.Vector, rows []int32) {
	if n.texts != nil && v.Enc == batch.Flat {
		clear(dst)
		if n.found = n.filter.Select(n.found[:0], v, rows); len(n.found) == 0 {
			return
		}
		rows = n.found
	}

	r := row{in: []cell{bindCell(v)}}
	one := func(i int) {
		c := &r.in[0]
		ok := c.move(i)
		if ok && n.wides != nil {
			_, ok = n.wides[c.vec.W[c.k]]
		} else if ok {
			_, ok = n.texts[string(r.text(0))]
		}
		dst[i] = int64(boolInt(ok))
	}
	if rows == nil {
		for i := range dst {
			one(i)
		}
	}

	for _, i := range rows {
		one(int(i))
	}
}
