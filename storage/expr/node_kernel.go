package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// columnFunc computes a call a column at a time. Some argument varies, and none is a constant NULL. It returns nil to
// leave the batch to the row function, which alone decides errors and warnings.
type columnFunc func(in *kernelNode) *batch.Vector

// kernelNode evaluates the arguments of a call and offers them to a columnFunc.
type kernelNode struct {
	slow   *rowNode
	kernel columnFunc

	args    []*batch.Vector
	rows    []int32 // those that matter; a kernel may compute the others too
	length  int
	buf     buffer
	decoded []buffer // by argument
}

// withColumnFunc returns a node that tries f before n. f may be nil.
func (n *rowNode) withColumnFunc(f columnFunc) node {
	if f == nil {
		return n
	}
	args := len(n.args)
	return &kernelNode{slow: n, kernel: f, args: make([]*batch.Vector, args), decoded: make([]buffer, args)}
}

func (n *kernelNode) eval(b *batch.Batch, rows []int32) (_ *batch.Vector, err error) {
	for i, arg := range n.slow.args {
		if n.args[i], err = arg.eval(b, rows); err != nil {
			return nil, err
		}
	}
	if n.rows, n.length = rows, b.Len; b.Len > 0 && suitsColumns(n.args...) {
		if out := n.kernel(n); out != nil {
			return out, nil
		}
	}
	return n.slow.evalWith(b, rows, n.args...)
}

// suitsColumns reports whether a function of these arguments is worth computing a column at a time.
func suitsColumns(args ...*batch.Vector) (varies bool) {
	for _, v := range args {
		if v.AllNull() {
			return false
		}
		varies = varies || v.Enc != batch.Const
	}
	return varies
}

// ints returns the payloads of an argument, one per row.
func (n *kernelNode) ints(arg int) []int64 { return flatInts(n.args[arg], &n.decoded[arg].i) }

func (n *kernelNode) floats(arg int) []float64 { return flatFloats(n.args[arg], &n.decoded[arg].f) }

// result returns a vector to fill, which is NULL wherever an argument is. Its validity is read-only.
func (n *kernelNode) result() *batch.Vector {
	out := n.buf.reset(n.slow.typ, n.length)
	for _, v := range n.args {
		if valid := rowValid(v); out.Valid == nil {
			out.Valid = valid
		} else if valid != nil {
			n.buf.valid = kernel.MergeValid(n.buf.valid, out.Valid, valid)
			out.Valid = n.buf.valid
		}
	}
	return out
}
