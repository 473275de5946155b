package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// inNode tests membership in a set of constants.
type inNode struct {
	arg          [1]node
	hasNull      bool
	negate       bool
	buf          buffer
	x            []int64
	ints         []int64        // ascending
	keys         *kernel.KeySet // of ints or texts
	found, valid []int32
	f            []float64
	wides        map[decimal.Int128]struct{}
	texts        map[string]int // positions in the list
}

func newInNode(in *In, arg node) *inNode {
	n := &inNode{arg: [1]node{arg}, hasNull: in.HasNull, negate: in.Negate}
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
		n.texts = make(map[string]int, len(in.List))
		list := batch.NewBuilder(in.Operand.Type(), len(in.List))
		for i, v := range in.List {
			n.texts[v.S] = i
			list.Bytes([]byte(v.S))
		}
		n.keys = kernel.NewTextKeySet(list.Finish())
	}
	return n
}

func (n *inNode) addInts(list []schema.Value, key func(schema.Value) int64) {
	for _, v := range list {
		n.ints = append(n.ints, key(v))
	}
	slices.Sort(n.ints)
	n.keys = kernel.NewKeySet(n.ints, nil)
}

func (n *inNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	return n.evalOn(v, rows), nil
}

func (n *inNode) evalOn(v *batch.Vector, rows []int32) *batch.Vector {
	if v.AllNull() {
		return constant(schema.NullValue(schema.TypeBoolean), v.Len)
	}
	if v.Enc == batch.Const {
		return constant(n.evalOn(v.Slice(0, 1).Flatten(), nil).Value(0), v.Len)
	}

	v = expandRuns(v)
	out := n.buf.reset(schema.TypeBoolean, v.Len)
	kernel.Fill(out.I, int64(boolInt(n.negate)))
	if valid := rowValid(v); valid != nil || n.hasNull { // a miss is NULL if the list has a NULL
		n.buf.valid = resize(n.buf.valid, v.Len)
		if out.Valid = n.buf.valid; n.hasNull {
			clear(out.Valid)
		} else {
			copy(out.Valid, valid)
		}
	}
	for _, i := range n.members(v, rows) {
		if out.I[i] ^= 1; n.hasNull {
			out.Valid[i] = 1
		}
	}
	return out
}

func (n *inNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	v, err := n.arg[0].eval(b, rows)
	switch {
	case err != nil || n.negate && n.hasNull:
		return dst, err
	case v.Enc == batch.Const || v.AllNull():
		return selectTrue(n.evalOn(v, rows), rows, dst), nil
	}

	if v = expandRuns(v); !n.negate {
		return append(dst, n.members(v, rows)...), nil
	}
	if n.valid = kernel.SelectValid(n.valid[:0], rowValid(v), rows, v.Len); len(n.valid) == 0 {
		return dst, nil
	}
	return kernel.Subtract(dst, n.valid, n.members(v, rows), v.Len), nil
}

// position returns the place of a member in the list, which is of texts or signed integers.
func (n *inNode) position(v *batch.Vector, row int) int {
	if n.texts != nil {
		return n.texts[string(v.Bytes(row))]
	}
	at, _ := slices.BinarySearch(n.ints, v.Int64(row))
	return at
}

// members returns the listed rows whose value is in the list. v is flat or has a dictionary.
func (n *inNode) members(v *batch.Vector, rows []int32) []int32 {
	var isMember func(row int32) bool
	switch c, class := bindCell(v), v.Type.Class(); class {
	case schema.ClassInt128:
		n.found = kernel.SelectValid(n.found[:0], rowValid(v), rows, v.Len)
		isMember = func(row int32) bool { _, ok := n.wides[v.Int128(int(row))]; return ok }
	case schema.ClassBytes:
		if v.Enc == batch.Flat {
			n.found = n.keys.Select(n.found[:0], v, rows)
		} else {
			n.found = kernel.SelectValid(n.found[:0], rowValid(v), rows, v.Len)
		}
		isMember = func(row int32) bool { _, ok := n.texts[string(c.textAt(row))]; return ok }
	default:
		numbers := batch.Vector{Type: schema.TypeInt64, Len: v.Len, Valid: rowValid(v)}
		if class == schema.ClassFloat64 {
			n.x = resize(n.x, v.Len)
			kernel.FloatKeys(n.x, flatFloats(v, &n.f))
			numbers.I = n.x
		} else {
			numbers.I = flatInts(v, &n.x)
		}
		if n.found = n.keys.Select(n.found[:0], &numbers, rows); n.keys.Exact() {
			return n.found
		}
		isMember = func(row int32) bool { _, ok := slices.BinarySearch(n.ints, numbers.I[row]); return ok }
	}
	n.found = slices.DeleteFunc(n.found, func(row int32) bool { return !isMember(row) })
	return n.found
}
