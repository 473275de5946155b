package window

import (
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// distinct computes COUNT, SUM and AVG of the different values of one column. Spans only move on, so each row comes into one once and
// leaves it once; how often each value is there at the time says which values count.
func distinct(s *Spec, arg *batch.Vector, f frames, stop func() error) (*batch.Vector, error) {
	wayDistinct.Hit()
	n := len(f[0].lo)
	ids, values := numberValues(arg)
	m := &members{arg: arg, ids: ids, times: make([]int32, values)}
	at := make([]struct{ lo, hi int32 }, len(f))
	see := func(i int) {
		for k, p := range f {
			a := &at[k]
			for ; a.hi < p.hi[i]; a.hi++ {
				m.add(a.hi)
			}
			for ; a.lo < p.lo[i]; a.lo++ {
				m.remove(a.lo)
			}
		}
	}
	if s.Name == "count" {
		out := &batch.Vector{Type: s.Result, Len: n, I: make([]int64, n)}
		for i := range out.I {
			if i%totalRows == 0 {
				if err := stop(); err != nil {
					return nil, err
				}
			}
			see(i)
			out.I[i] = m.values
		}
		return out, nil
	}
	plain := *s.Aggregate
	plain.Distinct = false
	return totals(plain, n, stop, func(lo int, sum []decimal.Int128, num []int64) {
		for i := range sum {
			see(lo + i)
			sum[i], num[i] = m.sum, m.values
		}
	})
}

// members is the values that a row sees, and how often.
type members struct {
	arg    *batch.Vector
	ids    []uint32
	times  []int32 // by value
	values int64   // different ones
	sum    decimal.Int128
}

func (m *members) add(row int32) {
	if m.arg.IsNull(int(row)) {
		return
	}
	if m.times[m.ids[row]]++; m.times[m.ids[row]] == 1 {
		m.values++
		if m.arg.I != nil {
			m.sum, _ = m.sum.Add(exact(m.arg, int(row)))
		}
	}
}

func (m *members) remove(row int32) {
	if m.arg.IsNull(int(row)) {
		return
	}
	if m.times[m.ids[row]]--; m.times[m.ids[row]] == 0 {
		m.values--
		if m.arg.I != nil {
			m.sum, _ = m.sum.Sub(exact(m.arg, int(row)))
		}
	}
}

// numberValues gives equal values one number, and says how many numbers there are.
func numberValues(v *batch.Vector) ([]uint32, int) {
	var t intern.Table
	ids := make([]uint32, v.Len)
	switch v.Type.Class() {
	case schema.ClassBytes:
		t.InternRows(ids, v, nil)
	case schema.ClassInt128:
		var b [16]byte
		for i, w := range v.W[:v.Len] {
			binary.LittleEndian.PutUint64(b[:], w.Lo)
			binary.LittleEndian.PutUint64(b[8:], uint64(w.Hi))
			ids[i], _ = t.Intern(b[:])
		}
	case schema.ClassFloat64:
		for i, x := range v.F[:v.Len] {
			switch {
			case x == 0:
				x = 0 // not -0
			case math.IsNaN(x):
				x = math.NaN()
			}
			ids[i] = t.InternKey(intern.Number(int64(math.Float64bits(x))))
		}
	default:
		for i, x := range v.I[:v.Len] {
			ids[i] = t.InternKey(intern.Number(x))
		}
	}
	return ids, t.Len()
}

// combinations returns one column whose rows are equal exactly where all arguments are, and NULL where any is.
func combinations(args []*batch.Vector) *batch.Vector {
	all := args[0]
	for _, next := range args[1:] {
		left, _ := numberValues(all)
		right, _ := numberValues(next)
		pairs := batch.NewBuilder(schema.TypeInt64, all.Len)
		for i := range left {
			if all.IsNull(i) || next.IsNull(i) {
				pairs.Null()
			} else {
				pairs.Int64(int64(left[i])<<32 | int64(right[i]))
			}
		}
		all = pairs.Finish()
	}
	return all
}
