package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// narrower presents exact numbers as 64-bit integers at a given scale. Types widen with every operation, but values
// nearly always still fit, so 64-bit kernels serve all types. Other batches fall back to the row function.
type narrower struct {
	factor int64
	ints   []int64
	wide   []decimal.Int128
	out    batch.Vector

	typ     schema.Type // of the operand
	widened buffer
}

// narrowSource is a node of a wide DECIMAL that computes in 64 bits where it can.
type narrowSource interface {
	// keepNarrow lets the node return such results as BIGINT, at the scale of its type.
	keepNarrow()
}

// readNarrow spares an operand from widening its results. They must then pass through narrow or restore.
func readNarrow(operand node) {
	if s, ok := operand.(narrowSource); ok {
		s.keepNarrow()
	}
}

// restore returns v in the operand's own type.
func (n *narrower) restore(v *batch.Vector) *batch.Vector {
	if n.typ.Class() != schema.ClassInt128 || v.Type.Class() != schema.ClassInt64 || v.Enc != batch.Flat {
		return v
	}
	out := n.widened.reset(n.typ, v.Len)
	kernel.Widen(out.W, v.I[:v.Len])
	out.Valid = v.Valid
	return out
}

// newNarrower returns nil unless t is a signed exact type that can be brought to the scale by a 64-bit factor.
func newNarrower(t schema.Type, scale uint8) *narrower {
	up := int(scale) - int(t.Scale)
	if class := t.Class(); class != schema.ClassInt64 && class != schema.ClassInt128 || t.Kind == schema.Uint64 ||
		up < 0 || up > schema.MaxInt64Digits {
		return nil
	}
	return &narrower{factor: decimal.Pow10Int64[up], typ: t}
}

// narrow returns v with 64-bit payloads, or nil if one does not fit, even in a NULL or unselected row.
func (n *narrower) narrow(v *batch.Vector) *batch.Vector {
	isWide := v.Type.Class() == schema.ClassInt128
	if !isWide && n.factor == 1 {
		return v
	}

	n.out = batch.Vector{Type: schema.TypeInt64, Len: v.Len, Valid: rowValid(v)}
	if v.Enc == batch.Const {
		one := *v
		n.out.Enc, n.out.Valid, one.Len = batch.Const, v.Valid, 1
		v = &one
	}

	n.ints = resize(n.ints, v.Len)
	x := n.ints
	if !isWide {
		x = flatInts(v, &n.ints)
	} else if !kernel.Narrow(x, flatInt128s(v, &n.wide)) {
		return nil
	}
	if n.factor != 1 && kernel.MulConst(n.ints, x, n.factor) {
		return nil
	}
	n.out.I = n.ints
	return &n.out
}
