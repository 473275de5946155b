package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// fewNumbersNode turns computed numbers into codes for a function that makes texts of them, as for the label
// CONCAT(ROUND(100 * share), '%'). A lookup is several times as fast as formatting. It gives up for good when there
// are more than maxDistinctResults.
type fewNumbersNode struct {
	arg    node
	gaveUp bool
	book   *codebook
	rows   []int32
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

	codes := resize(n.out.Codes, v.Len)
	clear(codes)
	if n.book == nil {
		n.book = newCodebook(v.Type)
	}
	if !n.book.encodeNumbers(codes, v, n.rows, maxDistinctResults) {
		*n = fewNumbersNode{arg: n.arg, gaveUp: true}
		return v, nil
	}
	n.out = batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Codes: codes, Dict: n.book.dictionary()}
	n.out.Valid = v.Valid
	return &n.out, nil
}
