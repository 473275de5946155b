package window

import (
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// evalDistinct computes COUNT, SUM and AVG with DISTINCT. It slides a multiset over the rows.
func evalDistinct(s *Spec, arg *batch.Vector, f frames, stop func() error) (*batch.Vector, error) {
	wayDistinct.Hit()
	n := len(f[0].lo)
	ids, values := valueIDs(arg)
	m := &multiset{arg: arg, ids: ids, counts: make([]int32, values)}
	at := newCursor(f, 0)
	if s.Name == "count" {
		out := &batch.Vector{Type: s.Result, Len: n, I: make([]int64, n)}
		for i := range out.I {
			if i%resultBatchRows == 0 {
				if err := stop(); err != nil {
					return nil, err
				}
			}
			at.slideTo(i, m.count)
			out.I[i] = m.distinct
		}
		return out, nil
	}

	plain := *s.Aggregate
	plain.Distinct = false
	return finishSums(&plain, n, stop, func(lo int, sum []decimal.Int128, num []int64) {
		for i := range sum {
			at.slideTo(lo+i, m.count)
			sum[i], num[i] = m.sum, m.distinct
		}
	})
}

// onlyGrow reports whether all frames start with their partition, and one of them ends before another.
func (f frames) onlyGrow(b *Block) bool {
	fixed, grows := len(f) == 1, false
	_ = b.eachPartition(func(lo, hi int) error {
		fixed, grows = fixed && f[0].startsAt(int32(lo), lo, hi), grows || f[0].hi[lo] < f[0].hi[hi-1]
		return nil
	})
	return fixed && grows
}

// evalFirstOccurrences computes an aggregate with DISTINCT over frames that only grow. A value that repeats in its
// partition is then in no frame without its first occurrence, so the plain aggregate can skip it as a NULL.
func evalFirstOccurrences(s *Spec, arg *batch.Vector, f frames, b *Block, stop func() error) (*batch.Vector, error) {
	ids, values := valueIDs(arg)
	first, seenUntil := *arg, make([]int32, values) // the end of the last partition with that value
	first.Valid = make([]byte, arg.Len)
	_ = b.eachPartition(func(lo, hi int) error {
		for i := lo; i < hi; i++ {
			if !arg.IsNull(i) && seenUntil[ids[i]] != int32(hi) {
				first.Valid[i], seenUntil[ids[i]] = 1, int32(hi)
			}
		}
		return nil
	})

	plain, aggregate := *s, *s.Aggregate
	plain.Aggregate, aggregate.Distinct = &aggregate, false
	return evalAggregate(&plain, []*batch.Vector{&first}, f, b, stop)
}

// multiset counts the values in the current frame.
type multiset struct {
	arg      *batch.Vector
	ids      []uint32
	counts   []int32 // by value ID
	distinct int64
	sum      decimal.Int128
}

func (m *multiset) count(row, by int32) {
	if m.arg.IsNull(int(row)) {
		return
	}
	count := &m.counts[m.ids[row]]
	if *count += by; *count != max(by, 0) { // neither the first of its value nor the last
		return
	}
	switch m.distinct += int64(by); {
	case m.arg.I == nil:
	case by > 0:
		m.sum, _ = m.sum.Add(int128At(m.arg, int(row)))
	default:
		m.sum, _ = m.sum.Sub(int128At(m.arg, int(row)))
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
