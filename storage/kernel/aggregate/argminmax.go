package aggregate

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// argMinMax implements ARG_MIN and ARG_MAX: x from the row with the smallest or largest y. Ties go to the first row by
// the sort keys, then to the smallest x. Rows where x or y is NULL are ignored. The partial state is the winning row.
type argMinMax struct {
	max  bool
	x, y groupValues
	ties *tieKeys // nil without sort keys
	seen []byte

	groups, present []int32 // scratch
}

func newArgMinMax(s Spec) (accum.State, []schema.Type) {
	p := &argMinMax{max: s.Name == "arg_max", x: newGroupValues(s.Args[0]), y: newGroupValues(s.Args[1])}
	if len(s.Order) == 0 {
		return p, s.Args
	}
	p.ties = &tieKeys{order: s.Order}
	return p, []schema.Type{s.Args[0], s.Args[1], schema.TypeBinary}
}

func (p *argMinMax) Grow(n int) {
	p.x.grow(n)
	p.y.grow(n)
	p.seen = accum.Grow(p.seen, n)
	if p.ties != nil {
		p.ties.best = accum.Grow(p.ties.best, n)
	}
}

func (p *argMinMax) Bytes() int64 {
	n := int64(cap(p.seen)+4*(cap(p.groups)+cap(p.present))) + p.x.bytes() + p.y.bytes()
	if p.ties != nil {
		n += p.ties.textBytes()
	}
	return n
}

func (p *argMinMax) Update(r *accum.Rows, args []*batch.Vector) error {
	p.offerRows(r, args, false)
	return nil
}

func (p *argMinMax) Merge(r *accum.Rows, state []*batch.Vector) error {
	p.offerRows(r, state, true)
	return nil
}

// offerRows takes rows or partial states, whose sort keys are already normalized.
func (p *argMinMax) offerRows(r *accum.Rows, args []*batch.Vector, states bool) {
	x, y := args[0], args[1]
	if r.Len == 0 || x.AllNull() || y.AllNull() {
		return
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
	if p.ties != nil {
		p.ties.from = tieInputs{columns: args[2:], rows: rows, normalized: states}
	}
	p.present = append(p.present[:0], kernel.FirstRows(r.Len)...)
	p.dropNulls(x, rows)
	p.dropNulls(y, rows)
	if p.max { // y is mostly a time that ascends, so that later rows would replace each winner at once
		slices.Reverse(p.present)
	}
	for _, k := range p.y.contenders(p.present, groups, p.seen, p.max) {
		p.offer(k, groups[k])
	}
	p.unload()
}

func (p *argMinMax) unload() {
	p.x.unload()
	p.y.unload()
	if p.ties != nil {
		p.ties.from = tieInputs{}
	}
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
	order := -1
	if p.seen[g] != 0 {
		order = p.y.compare(k, g)
		if p.max {
			order = -order
		}
	}
	if order <= 0 && p.ties != nil {
		order = p.ties.offer(k, g, order)
	}
	if order > 0 || order == 0 && p.x.compare(k, g) >= 0 {
		return
	}

	p.x.store(k, g)
	p.y.store(k, g)
	p.seen[g] = 1
}

// Additive implements accum.Additive.
func (*argMinMax) Additive() {}

func (p *argMinMax) Absorb(other accum.State, from, to []int32) error {
	o := other.(*argMinMax)
	p.x.loadGroups(o.x)
	p.y.loadGroups(o.y)
	if p.ties != nil {
		p.ties.from = tieInputs{groups: o.ties.best}
	}
	for i, g := range from {
		if o.seen[g] != 0 {
			p.offer(g, to[i])
		}
	}
	p.unload()
	return nil
}

func (p *argMinMax) AppendState(out []*batch.Builder, groups []int32) {
	p.emit(out[0], p.x, groups)
	p.emit(out[1], p.y, groups)
	if p.ties != nil {
		for _, g := range groups {
			out[2].Bytes(p.ties.best[g])
		}
	}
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
