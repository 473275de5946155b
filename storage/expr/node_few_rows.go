package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// fewRowsDivisor is how many times as long as its listed rows a batch must be for a copy of them to pay.
const fewRowsDivisor = 6

// fewRows copies the listed rows of a batch if they are few. Arithmetic and most other kernels compute whole batches,
// whichever rows are listed.
type fewRows struct {
	columns []int
	buffers []batch.Vector
	out     batch.Batch
}

// copyOf returns a batch of the listed rows, or nil if that would not pay. f may be nil.
func (f *fewRows) copyOf(b *batch.Batch, rows []int32) *batch.Batch {
	if f == nil || len(rows) == 0 || len(rows)*fewRowsDivisor > b.Len {
		return nil
	}
	for _, c := range f.columns { // texts may be long, and their functions keep to the listed rows
		if v := b.Cols[c]; v.Type.Class() == schema.ClassBytes && (v.Enc == batch.Flat || v.Enc == batch.Runs) {
			return nil
		}
	}

	wayFewRows.Hit()
	f.buffers, f.out.Cols, f.out.Len = resize(f.buffers, len(f.columns)), resize(f.out.Cols, len(b.Cols)), len(rows)
	for i, c := range f.columns {
		f.out.Cols[c] = b.Cols[c].GatherInto(&f.buffers[i], rows)
	}
	return &f.out
}

// fewRowsNode filters a copy of the listed rows if they are few.
type fewRowsNode struct {
	node
	few fewRows
}

// withFewRows wraps the node of a condition. AND and OR leave the copying to their operands.
func withFewRows(e Expr, n node, env *Env) node {
	if _, connects := e.(*Logic); connects || len(e.Args()) == 0 || env.NoKernels {
		return n
	}
	return &fewRowsNode{node: n, few: fewRows{columns: Columns(e)}}
}

func (n *fewRowsNode) filter(b *batch.Batch, rows, dst []int32) ([]int32, error) {
	copied := n.few.copyOf(b, rows)
	if copied == nil {
		return filterNode(n.node, b, rows, dst)
	}
	out, err := filterNode(n.node, copied, nil, dst)
	if err != nil {
		return nil, err
	}
	batch.Take(out[len(dst):], rows, out[len(dst):])
	return out, nil
}

// compileConditions is compileAll for conditions that may meet only some rows. A nil one stays nil.
func compileConditions(list []Expr, env *Env) ([]node, error) {
	out := make([]node, len(list))
	for i, e := range list {
		if e == nil {
			continue
		}
		n, err := compile(e, env)
		if err != nil {
			return nil, err
		}
		out[i] = withFewRows(e, n, env)
	}
	return out, nil
}
