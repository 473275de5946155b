package expr

import "github.com/assaydb/assay/storage/batch"

// lengthNode is LENGTH, and CHAR_LENGTH where a batch is all ASCII. It reads only the offsets.
type lengthNode struct {
	slow  *rowNode
	chars bool
	buf   buffer
}

func (n *lengthNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	v, err := n.slow.args[0].eval(b, rows)
	if err != nil {
		return nil, err
	}
	if v.Enc != batch.Flat || n.chars && !isDenseASCII(v, rows) {
		return n.slow.evalWith(b, rows, v)
	}

	out := n.buf.reset(n.slow.typ, v.Len)
	for i := range out.I {
		out.I[i] = int64(v.Off[i+1] - v.Off[i])
	}
	out.Valid = rowValid(v)
	return out, nil
}
