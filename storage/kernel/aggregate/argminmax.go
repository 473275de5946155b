package aggregate

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// argMinMax implements ARG_MIN and ARG_MAX: x from the row with the smallest or largest y, and the smallest x on ties.
// Rows where either is NULL are ignored. The partial state is the winning row.
type argMinMax struct {
	max  bool
	x, y groupValues
	seen []byte

	groups, present []int32 // scratch
}

func newArgMinMax(s Spec) (accum.State, []schema.Type) {
	return &argMinMax{max: s.Name == "arg_max", x: newGroupValues(s.Args[0]), y: newGroupValues(s.Args[1])}, s.Args
}

func (p *argMinMax) Grow(n int) {
	p.x.grow(n)
	p.y.grow(n)
	p.seen = accum.Grow(p.seen, n)
}

func (p *argMinMax) Bytes() int64 {
	return int64(cap(p.seen)+4*(cap(p.groups)+cap(p.present))) + p.x.bytes() + p.y.bytes()
}

func (p *argMinMax) Update(r *accum.Rows, args []*batch.Vector) error {
	x, y := args[0], args[1]
	if r.Len == 0 || x.AllNull() || y.AllNull() {
		return nil
	}
	rows, groups := r.Sel, r.Groups
	if rows == nil {
		rows = kernel.FirstRows(r.Len)
	}
	if groups == nil {
		p.groups = accum.Resize(p.groups, r.Len)
		groups = p.groups
		for k, run := 0, 0; k < r.Len; k++ {
			groups[k] = r.Group(k, &run)
		}
	}

	p.x.load(x, rows)
	p.y.load(y, rows)
	p.present = append(p.present[:0], kernel.FirstRows(r.Len)...)
	p.dropNulls(x, rows)
	p.dropNulls(y, rows)
	if p.max { // y is mostly a time that ascends, so that later rows would replace each winner at once
		slices.Reverse(p.present)
	}
	for _, k := range p.y.contenders(p.present, groups, p.seen, p.max) {
		p.offer(k, groups[k])
	}
	p.x.unload()
	p.y.unload()
	return nil
}

// dropNulls removes the positions in rows where v is NULL from p.present.
func (p *argMinMax) dropNulls(v *batch.Vector, rows []int32) {
	if v.Valid == nil || v.Enc == batch.Const {
		return
	}
	valid, n := v.Valid, 0
	if v.Enc == batch.Runs {
		valid = v.Flatten().Valid
	}
	if valid == nil {
		return
	}
	for _, k := range p.present {
		p.present[n] = k
		n += int(valid[rows[k]])
	}
	p.present = p.present[:n]
}

// offer makes input k the winner of group g if it is better.
func (p *argMinMax) offer(k, g int32) {
	if p.seen[g] != 0 {
		order := p.y.compare(k, g)
		if p.max {
			order = -order
		}
		if order > 0 || order == 0 && p.x.compare(k, g) >= 0 {
			return
		}
	}
	p.x.store(k, g)
	p.y.store(k, g)
	p.seen[g] = 1
}

func (p *argMinMax) Merge(r *accum.Rows, state []*batch.Vector) error { return p.Update(r, state) }

// Additive implements accum.Additive.
func (*argMinMax) Additive() {}

func (p *argMinMax) Absorb(other accum.State, from, to []int32) error {
	o := other.(*argMinMax)
	p.x.loadGroups(o.x)
	p.y.loadGroups(o.y)
	for i, g := range from {
		if o.seen[g] != 0 {
			p.offer(g, to[i])
		}
	}
	p.x.unload()
	p.y.unload()
	return nil
}

func (p *argMinMax) AppendState(out []*batch.Builder, groups []int32) {
	p.emit(out[0], p.x, groups)
	p.emit(out[1], p.y, groups)
}

func (p *argMinMax) Result(out *batch.Builder, groups []int32) error {
	p.emit(out, p.x, groups)
	return nil
}

func (p *argMinMax) emit(out *batch.Builder, values groupValues, groups []int32) {
	for _, g := range groups {
		if p.seen[g] == 0 {
			out.Null()
		} else {
			values.emit(out, g)
		}
	}
}
