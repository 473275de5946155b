package operator

import (
	"context"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// joinBuild collects the build rows that one puller gives: the columns, and after them those keys that are computed.
type joinBuild struct {
	join     *joining
	keys     joinKeys
	keeps    []bool // columns that are a key or that somebody reads
	cols     []*batch.Pieces
	rows     int
	nulls    bool // a row with a NULL key was seen
	reserved int64
	scratch  frameBuffer
	within   *joinPart // the partition being read back, nil for the whole side
}

// joinKeys evaluates the keys of one side over its batches. It is for one goroutine.
type joinKeys struct {
	exprs  []projection
	vecs   []*batch.Vector
	hasher kernel.Hasher
	hashes []uint64
	sel    []int32
}

func (r *runner) joinKeys(list []expr.Expr, columns int) (joinKeys, error) {
	env := r.expr
	env.Whole = true
	p, err := r.projections(list, columns, &env)
	return joinKeys{exprs: p, vecs: make([]*batch.Vector, len(p))}, err
}

// eval computes the keys of a batch.
func (k *joinKeys) eval(b *batch.Batch) error {
	for i, e := range k.exprs {
		if e.column >= 0 {
			k.vecs[i] = b.Cols[e.column]
			continue
		}
		v, err := e.prog.Eval(b)
		if err != nil {
			return err
		}
		k.vecs[i] = v
	}
	return nil
}

// known returns the living rows without a NULL key; nil for all rows of the batch.
func (k *joinKeys) known(b *batch.Batch) []int32 {
	rows := b.Sel
	for _, v := range k.vecs {
		if v.Valid == nil {
			continue
		}
		if rows == nil {
			rows = everyRow(b.Len)
		}
		if k.sel == nil {
			k.sel = make([]int32, 0, batch.MaxRows)
		}
		// A second key narrows in place: what is written is never ahead of what is read.
		out := k.sel[:0]
		for _, r := range rows {
			if !v.IsNull(int(r)) {
				out = append(out, r)
			}
		}
		k.sel, rows = out, out
	}
	return rows
}

func everyRow(n int) []int32 {
	out := make([]int32, n)
	for i := range out {
		out[i] = int32(i)
	}
	return out
}

// hash returns the hashes of the listed rows, at the rows' places.
func (k *joinKeys) hash(n int, rows []int32) []uint64 {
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

func (j *joining) newBuild() (*joinBuild, error) {
	keys, err := j.run.joinKeys(j.node.BuildKeys, len(j.build.fields))
	b := &joinBuild{join: j, keys: keys, keeps: j.kept()}
	b.reset()
	return b, err
}

// kept marks the build columns that are a key or that the output or the condition reads.
func (j *joining) kept() []bool {
	out := make([]bool, len(j.build.fields))
	if j.node.Kind.Pairs() {
		copy(out, j.makes[len(j.probe.fields):])
	} else {
		out = marked(out, len(j.probe.fields), j.node.Cond)
	}
	for _, k := range j.node.BuildKeys {
		out = marked(out, 0, k)
	}
	for i, holds := range j.holds {
		out[i] = out[i] || holds
	}
	return out
}

// layout lists the columns of the table: the build side's fields, then the computed keys. keyAt says where each key lies.
func (j *joining) layout() (types []schema.Type, keyAt []int) {
	for _, f := range j.build.fields {
		types = append(types, f.Type)
	}
	for _, k := range j.node.BuildKeys {
		if c, ok := k.(*expr.Column); ok {
			keyAt = append(keyAt, c.Index)
			continue
		}
		keyAt = append(keyAt, len(types))
		types = append(types, k.Type())
	}
	return types, keyAt
}

func (b *joinBuild) reset() {
	types, _ := b.join.layout()
	b.rows, b.cols = 0, b.cols[:0]
	for _, t := range types {
		b.cols = append(b.cols, batch.NewPieces(t))
	}
}

// maxJoinRows bounds a table: rows are counted in 31 bits.
const maxJoinRows = 1<<31 - 1 - batch.MaxRows

func (b *joinBuild) drain(ctx context.Context, in puller) error {
	for n := 1; ; n++ {
		next, err := in.next(ctx)
		if next == nil || err != nil {
			return err
		}
		if err := b.add(next); err != nil {
			return err
		}
		if b.join.run.env.Debug.SpillAlways && len(b.keys.exprs) > 0 && n%4 == 1 {
			if err := b.spill(); err != nil {
				return err
			}
		}
	}
}

// add copies the rows that can find a partner.
func (b *joinBuild) add(in *batch.Batch) error {
	if err := b.keys.eval(in); err != nil {
		return err
	}
	rows := in.Sel
	if !b.join.nullToo {
		rows = b.keys.known(in)
	}
	n := in.Len
	if rows != nil {
		n = len(rows)
	}
	b.nulls = b.nulls || n < in.Alive()
	for i, c := range in.Cols {
		if !b.keeps[i] {
			c = batch.NewConst(schema.NullValue(c.Type), in.Len)
		}
		b.cols[i].Add(c, rows)
	}
	next := len(in.Cols)
	for i, e := range b.keys.exprs {
		if e.column < 0 {
			b.cols[next].Add(b.keys.vecs[i], rows)
			next++
		}
	}
	b.rows += n
	return b.account()
}

// rowBytes is what the table adds to each row beside its columns: hash, chain and slots.
const rowBytes = 32

// account reserves the memory of what was added; twice, since the rows of all workers become one table at the end.
func (b *joinBuild) account() error {
	size := int64(b.rows) * rowBytes
	for _, c := range b.cols {
		size += 2 * c.MemBytes()
	}
	grow := size - b.reserved
	if b.rows < maxJoinRows && b.reserve(grow) {
		b.reserved += grow
		return nil
	}
	return b.spill()
}

// reserve insists on the memory where spilling cannot divide the rows.
func (b *joinBuild) reserve(n int64) bool {
	j := b.join
	switch {
	case len(b.keys.exprs) == 0:
		return j.run.require(j.stats, n, j.stats.reserved.Load())
	case b.within != nil && b.within.spill.level+1 >= maxJoinLevel:
		return j.run.require(j.stats, n, b.reserved)
	}
	return j.run.reserve(j.stats, n)
}

func (b *joinBuild) release() {
	b.join.run.release(b.join.stats, b.reserved)
	b.reserved = 0
}
