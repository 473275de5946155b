package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// fewNumbersNode turns computed numbers into codes for a function that makes texts of them, as for the label
// CONCAT(ROUND(100 * share), '%'). A lookup is several times as fast as formatting. It gives up for good when there
// are more than maxDistinctResults.
type fewNumbersNode struct {
	arg    node
	gaveUp bool
	ids    intern.Table
	values batch.Vector // in the order of their IDs; only appended to, so that a dictionary can share them
	dict   *batch.Dictionary
	rows   []int32
	found  []uint32
	out    batch.Vector
}

func (n *fewNumbersNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.arg.eval(b, rows)
	if err != nil || n.gaveUp || v.Enc != batch.Flat || !v.Type.IsNumeric() {
		return v, err
	}
	if n.rows = kernel.SelectValid(n.rows[:0], v.Valid, rows, v.Len); len(n.rows) == 0 {
		return v, nil
	}
	if !n.intern(v) {
		*n = fewNumbersNode{arg: n.arg, gaveUp: true}
		return v, nil
	}

	codes := resize(n.out.Codes, v.Len)
	clear(codes)
	for i, row := range n.rows {
		if codes[row] = int32(n.found[i]); int(n.found[i]) == n.values.Len {
			n.add(v, row)
		}
	}
	if n.dict == nil || n.dict.Values.Len < n.values.Len {
		values := n.values
		n.dict = &batch.Dictionary{Values: &values}
	}
	n.out = batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Valid: v.Valid, Codes: codes, Dict: n.dict}
	return &n.out, nil
}

// intern finds the IDs of the rows, which count up in the order of first appearance. It reports whether they are few.
func (n *fewNumbersNode) intern(v *batch.Vector) bool {
	keys, class := n.ids.Keys(len(n.rows)), v.Type.Class()
	for i, row := range n.rows {
		switch class {
		case schema.ClassInt64:
			keys[i] = intern.Number(v.I[row])
		case schema.ClassFloat64:
			keys[i] = intern.Number(int64(math.Float64bits(v.F[row])))
		default:
			x, fits := v.W[row].Int64()
			if !fits {
				return false
			}
			keys[i] = intern.Number(x)
		}
	}
	n.found = resize(n.found, len(n.rows))
	n.ids.InternKeys(n.found)
	return n.ids.Len() <= maxDistinctResults
}

func (n *fewNumbersNode) add(v *batch.Vector, row int32) {
	switch n.values.Type = v.Type; v.Type.Class() {
	case schema.ClassInt64:
		n.values.I = append(n.values.I, v.I[row])
	case schema.ClassFloat64:
		n.values.F = append(n.values.F, v.F[row])
	default:
		n.values.W = append(n.values.W, v.W[row])
	}
	n.values.Len++
}
