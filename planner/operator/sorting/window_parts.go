package sorting

import (
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// partRows is the approximate minimum size of a part.
const partRows = 4096

// windowParts holds all rows in memory, split by partition hash. Each part consists of whole partitions and is sorted
// independently.
type windowParts struct {
	window   *windowNode
	rows     *batch.Batch
	hashes   []uint64
	parts    [][]int32
	nextPart atomic.Int64
}

func newWindowParts(w *windowNode, sorters []*sorter) (*windowParts, error) {
	p := &windowParts{window: w, rows: concatSorters(sorters, w.in.Fields)}
	if err := w.rt.Err(); err != nil {
		return nil, err
	}
	p.hashes = make([]uint64, p.rows.Len)
	var h kernel.Hasher
	for i, c := range w.node.Partition {
		h.Hash(p.hashes, p.rows.Cols[c], nil, i > 0)
	}
	p.splitByHash(w.rt.Env.Parallelism)
	return p, nil
}

// concatSorters returns the rows of all sorters as one batch.
func concatSorters(sorters []*sorter, fields []batch.Field) *batch.Batch {
	out := &batch.Batch{}
	for _, s := range sorters {
		out.Len += s.rows
	}
	for c, f := range fields {
		var list []*batch.Vector
		for _, s := range sorters {
			list = append(list, s.cols[c].Finish())
		}
		out.Cols = append(out.Cols, concatVectors(f.Type, list))
	}
	return out
}

// concatVectors concatenates flat vectors.
func concatVectors(t schema.Type, list []*batch.Vector) *batch.Vector {
	if len(list) == 1 {
		return list[0]
	}

	out := &batch.Vector{Type: t}
	if t.Class() == schema.ClassBytes {
		out.Off = []uint32{0}
	}

	nulls := slices.ContainsFunc(list, func(v *batch.Vector) bool { return v.Valid != nil })
	for _, v := range list {
		out.I = append(out.I, v.I...)
		out.W = append(out.W, v.W...)
		out.F = append(out.F, v.F...)
		if t.Class() == schema.ClassBytes && v.Len > 0 {
			base := uint32(len(out.Data)) - v.Off[0]
			out.Data = append(out.Data, v.Data[v.Off[0]:v.Off[v.Len]]...)
			for _, off := range v.Off[1 : v.Len+1] {
				out.Off = append(out.Off, base+off)
			}
		}

		for i := 0; nulls && i < v.Len; i++ {
			ok := byte(1)
			if v.Valid != nil {
				ok = v.Valid[i]
			}
			out.Valid = append(out.Valid, ok)
		}
		out.Len += v.Len
	}
	return out
}

// splitByHash lists the rows of each part, in input order.
func (p *windowParts) splitByHash(workers int) {
	bits := uint(0)
	for bits < 8 && p.rows.Len>>bits > partRows && (1<<bits < 4*workers || p.rows.Len>>bits > 4*partRows) {
		bits++
	}

	counts := make([]int, 1<<bits)
	for _, h := range p.hashes {
		counts[h>>(64-bits)]++
	}

	all, at := make([]int32, p.rows.Len), 0
	for _, n := range counts {
		p.parts = append(p.parts, all[at:at:at+n])
		at += n
	}

	for i, h := range p.hashes {
		k := h >> (64 - bits)
		p.parts[k] = append(p.parts[k], int32(i))
	}
}

// next claims and sorts a part. It returns nil when none is left.
func (p *windowParts) next() *batch.Batch {
	for {
		k := int(p.nextPart.Add(1)) - 1
		if k >= len(p.parts) {
			return nil
		}
		if len(p.parts[k]) > 0 {
			return p.sorted(p.parts[k])
		}
	}
}

func (p *windowParts) sorted(rows []int32) *batch.Batch {
	if !p.window.rt.Env.Debug.NoWindowHash {
		keyed := p.sortByHash(rows)
		idx := make([]int32, len(keyed))
		for i, k := range keyed {
			idx[i] = k.row
		}
		if out := p.gather(idx); p.collisionFree(keyed, out) {
			return out
		}
	}
	return p.gather(p.sortByValue(rows))
}

// collisionFree reports whether all partitions have distinct hashes. Rows of colliding partitions could interleave.
func (p *windowParts) collisionFree(keyed []keyedRow, rows *batch.Batch) bool {
	same := p.window.order[:len(p.window.node.Partition)]
	for i := 1; i < len(keyed) && len(same) > 0; i++ {
		if keyed[i].key[0] == keyed[i-1].key[0] && same.compare(rows, i, rows, i-1) != 0 {
			return false
		}
	}
	return true
}

func (p *windowParts) gather(idx []int32) *batch.Batch {
	out := &batch.Batch{Len: len(idx)}
	for _, c := range p.rows.Cols {
		out.Cols = append(out.Cols, c.Gather(idx))
	}
	return out
}

// sortByHash sorts by partition hash, which is faster to compare than the values, and then by the window's order.
func (p *windowParts) sortByHash(rows []int32) []keyedRow {
	within := p.window.order[len(p.window.node.Partition):]
	keyed := make([]keyedRow, len(rows))
	var scratch []byte
	for i, row := range rows {
		keyed[i].row = row
		keyed[i].key, scratch = within.hashedKey(p.hashes[row], p.rows, int(row), scratch)
	}

	slices.SortFunc(keyed, func(x, y keyedRow) int {
		if c := x.key.compare(&y.key); c != 0 {
			return c
		}
		return within.compare(p.rows, int(x.row), p.rows, int(y.row))
	})
	return keyed
}

// sortByValue sorts by the columns themselves.
func (p *windowParts) sortByValue(rows []int32) []int32 {
	part := &batch.Batch{Len: len(rows)}
	for _, c := range p.rows.Cols {
		part.Cols = append(part.Cols, c.Gather(rows))
	}
	idx := p.window.order.permutation(part)
	for i, k := range idx {
		idx[i] = rows[k]
	}
	return idx
}
