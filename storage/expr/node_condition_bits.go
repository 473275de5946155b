package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MaxConditionBits is the most conditions that ConditionBits takes.
const MaxConditionBits = 63

const conditionBitsName = "condition bits"

// ConditionBits returns a BIGINT in which bit i is set if condition i is true. It is only for Compile, and has no
// encoding that another node could read.
func ConditionBits(conditions []Expr) Expr {
	return &Call{Name: conditionBitsName, Operands: conditions, Typ: schema.TypeInt64}
}

// HasConditionBit tests whether a result of ConditionBits has some bit of a mask.
func HasConditionBit(bits Expr, mask int64) Expr {
	unsigned := func(x int64) Expr { return &Literal{schema.IntValue(schema.TypeUint64, x)} }
	operands := []Expr{&Cast{Operand: bits, To: schema.TypeUint64}, unsigned(mask)}
	common := &Call{Name: "&", Operands: operands, Typ: schema.TypeUint64}
	return &Call{Name: "<>", Operands: []Expr{common, unsigned(0)}, Typ: schema.TypeBoolean}
}

type conditionBitsNode struct {
	conditions []node
	buf        buffer
	sel        []int32
}

func compileConditionBits(c *Call, env *Env) (node, error) {
	if n, err := compileShared(c, env); n != nil || err != nil {
		return n, err
	}
	conditions, err := compileConditions(c.Operands, env)
	return &conditionBitsNode{conditions: conditions}, err
}

func (n *conditionBitsNode) eval(b *batch.Batch, rows []int32) (_ *batch.Vector, err error) {
	out := n.buf.reset(schema.TypeInt64, b.Len)
	clear(out.I)
	for bit, condition := range n.conditions {
		if n.sel, err = filterNode(condition, b, rows, n.sel[:0]); err != nil {
			return nil, err
		}
		for _, row := range n.sel {
			out.I[row] |= 1 << bit
		}
	}
	return out, nil
}
