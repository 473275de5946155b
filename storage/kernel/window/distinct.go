package window

import (
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// evalDistinct computes COUNT, SUM and AVG with DISTINCT. Spans only move forward, so each row enters and leaves a
// multiset once per span.
func evalDistinct(s *Spec, arg *batch.Vector, f frames, stop func() error) (*batch.Vector, error) {
	wayDistinct.Hit()
	n := len(f[0].lo)
	ids, values := valueIDs(arg)
	m := &multiset{arg: arg, ids: ids, counts: make([]int32, values)}
	at := make([]struct{ lo, hi int32 }, len(f))
	slideTo := func(i int) {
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
			if i%resultBatchRows == 0 {
				if err := stop(); err != nil {
					return nil, err
				}
			}
			slideTo(i)
			out.I[i] = m.distinct
		}
		return out, nil
	}

	plain := *s.Aggregate
	plain.Distinct = false
	return finishSums(&plain, n, stop, func(lo int, sum []decimal.Int128, num []int64) {
		for i := range sum {
			slideTo(lo + i)
			sum[i], num[i] = m.sum, m.distinct
		}
	})
}

// multiset counts the values in the current frame.
type multiset struct {
	arg      *batch.Vector
	ids      []uint32
	counts   []int32 // by value ID
	distinct int64
	sum      decimal.Int128
}

func (m *multiset) add(row int32) {
	if m.arg.IsNull(int(row)) {
		return
	}
	if m.counts[m.ids[row]]++; m.counts[m.ids[row]] == 1 {
		m.distinct++
		if m.arg.I != nil {
			m.sum, _ = m.sum.Add(int128At(m.arg, int(row)))
		}
	}
}

func (m *multiset) remove(row int32) {
	if m.arg.IsNull(int(row)) {
		return
	}
	if m.counts[m.ids[row]]--; m.counts[m.ids[row]] == 0 {
		m.distinct--
		if m.arg.I != nil {
			m.sum, _ = m.sum.Sub(int128At(m.arg, int(row)))
		}
	}
}

// valueIDs assigns equal IDs to equal values, and returns the number of IDs.
func valueIDs(v *batch.Vector) ([]uint32, int) {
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
		left, _ := valueIDs(all)
		right, _ := valueIDs(next)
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
