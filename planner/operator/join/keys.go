package join

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/intern"
)

// keyEvaluator computes and hashes the keys of one side. It is not safe for concurrent use.
type keyEvaluator struct {
	exprs   []operator.Projection
	vecs    []*batch.Vector
	entries []packedEntries // by key
	hasher  kernel.Hasher
	hashes  []uint64
	sel     []int32

	found, foundRows []int32 // scratch of hashTable.lookup, as is the rest
	leaders, codes   []int32
	packed           [][]intern.Key
	candidates       batch.Vector
}

func newKeyEvaluator(r *operator.Runtime, list []expr.Expr, columns int) (keyEvaluator, error) {
	env := r.ExprEnv
	env.LargeBatches = true
	p, err := operator.CompileProjections(list, columns, &env)
	return keyEvaluator{exprs: p, vecs: make([]*batch.Vector, len(p))}, err
}

// eval computes the keys of a batch.
func (k *keyEvaluator) eval(b *batch.Batch) error {
	for i, e := range k.exprs {
		if e.Column >= 0 {
			k.vecs[i] = b.Cols[e.Column]
			continue
		}
		v, err := e.Program.Eval(b)
		if err != nil {
			return err
		}
		k.vecs[i] = v
	}
	return nil
}

// nonNullRows returns the selected rows without a NULL key. Nil means all rows of b.
func (k *keyEvaluator) nonNullRows(b *batch.Batch) []int32 {
	rows := b.Sel
	for _, v := range k.vecs {
		if v.Valid == nil {
			continue
		}
		if k.sel == nil {
			k.sel = make([]int32, 0, batch.MaxRows)
		}
		if v.Enc == batch.Const || v.Enc == batch.Runs {
			v = v.Flatten()
		}

		// Later keys filter in place: the write position never passes the read position.
		k.sel = kernel.SelectValid(k.sel[:0], v.Valid, rows, b.Len)
		rows = k.sel
	}
	return rows
}

// hash returns the hashes of the listed rows, indexed by row.
func (k *keyEvaluator) hash(n int, rows []int32) []uint64 {
	if cap(k.hashes) < n {
		k.hashes = make([]uint64, max(n, batch.MaxRows))
	}
	h := k.hashes[:n]
	if len(k.vecs) == 0 {
		clear(h)
	}
	for i, v := range k.vecs {
		k.hasher.Hash(h, v, rows, i > 0)
	}
	return h
}
