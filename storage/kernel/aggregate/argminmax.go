package aggregate

import (
	"cmp"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// argMinMax implements ARG_MIN and ARG_MAX: x from the row with the smallest or largest y, and the smallest x on ties.
// Rows where either is NULL are ignored. The partial state is the winning row.
type argMinMax struct {
	max       bool
	x, y      []schema.Value
	seen      []byte
	heapBytes int64
}

func newArgMinMax(s Spec) (accum.State, []schema.Type) {
	return &argMinMax{max: s.Name == "arg_max"}, s.Args
}

func (p *argMinMax) Grow(n int) {
	p.x = accum.Grow(p.x, n)
	p.y = accum.Grow(p.y, n)
	p.seen = accum.Grow(p.seen, n)
}

func (p *argMinMax) Bytes() int64 {
	return int64(cap(p.seen)) + valueBytes*int64(cap(p.x)+cap(p.y)) + p.heapBytes
}

// valueBytes is the size of a schema.Value.
const valueBytes = 56

func (p *argMinMax) Update(r *accum.Rows, args []*batch.Vector) error {
	x, y := args[0], args[1]
	r.Each(y, func(row int, g int32) {
		if x.IsNull(row) {
			return
		}
		if p.seen[g] != 0 {
			order := compareAt(y, row, &p.y[g])
			if p.max {
				order = -order
			}
			if order > 0 || order == 0 && compareAt(x, row, &p.x[g]) >= 0 {
				return
			}
		}
		p.set(g, x.Value(row), y.Value(row))
	})
	return nil
}

func (p *argMinMax) set(g int32, x, y schema.Value) {
	x.F, y.F = x.F+0, y.F+0 // no -0
	p.heapBytes += int64(len(x.S) + len(y.S) - len(p.x[g].S) - len(p.y[g].S))
	p.x[g], p.y[g], p.seen[g] = x, y, 1
}

// compareAt compares a row, which is not NULL, with a value of its type.
func compareAt(v *batch.Vector, row int, x *schema.Value) int {
	switch v.Type.Class() {
	case schema.ClassBytes:
		return compareText(v.Bytes(row), x.S)
	case schema.ClassInt128:
		return v.Int128(row).Cmp(x.W)
	case schema.ClassFloat64:
		return cmp.Compare(kernel.FloatKey(v.Float64(row)), kernel.FloatKey(x.F))
	}
	if v.Type.Kind == schema.Uint64 {
		return cmp.Compare(uint64(v.Int64(row)), uint64(x.I))
	}
	return cmp.Compare(v.Int64(row), x.I)
}

func compareText(a []byte, b string) int {
	switch {
	case string(a) == b:
		return 0
	case string(a) < b:
		return -1
	}
	return 1
}

func (p *argMinMax) Merge(r *accum.Rows, state []*batch.Vector) error { return p.Update(r, state) }

// Additive implements accum.Additive.
func (*argMinMax) Additive() {}

func (p *argMinMax) Absorb(other accum.State, from, to []int32) error {
	o := other.(*argMinMax)
	for i, g := range from {
		if o.seen[g] == 0 {
			continue
		}

		t := to[i]
		if p.seen[t] != 0 {
			order := o.y[g].Compare(p.y[t])
			if p.max {
				order = -order
			}
			if order > 0 || order == 0 && o.x[g].Compare(p.x[t]) >= 0 {
				continue
			}
		}
		p.set(t, o.x[g], o.y[g])
	}
	return nil
}

func (p *argMinMax) AppendState(out []*batch.Builder, groups []int32) {
	for _, g := range groups {
		if p.seen[g] == 0 {
			out[0].Null()
			out[1].Null()
			continue
		}
		out[0].Value(p.x[g])
		out[1].Value(p.y[g])
	}
}

func (p *argMinMax) Result(out *batch.Builder, groups []int32) error {
	for _, g := range groups {
		if p.seen[g] == 0 {
			out.Null()
			continue
		}
		out.Value(p.x[g])
	}
	return nil
}
