package window

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// evalLagLead computes LAG and LEAD.
func evalLagLead(s *Spec, args []*batch.Vector, b *Block) *batch.Vector {
	from := make([]int32, b.Len)
	var x *nonNullIndex
	if s.IgnoreNulls && s.Number > 0 {
		x = newNonNullIndex(args[0])
	}

	_ = b.eachPartition(func(lo, hi int) error {
		by := int(min(s.Number, int64(hi-lo)))
		if s.Name == "lag" {
			by = -by
		}
		if x != nil {
			x.shift(from, lo, hi, by)
			return nil
		}

		for i := lo; i < hi; i++ {
			k := i + by
			if k < lo || k >= hi {
				k = -1
			}
			from[i] = int32(k)
		}
		return nil
	})
	var fallback *batch.Vector
	if len(args) == 2 {
		fallback = args[1]
	}
	return gatherOr(args[0], from, fallback)
}

// evalNthValue computes FIRST_VALUE, LAST_VALUE and NTH_VALUE.
func evalNthValue(s *Spec, arg *batch.Vector, f frames) *batch.Vector {
	var x *nonNullIndex
	if s.IgnoreNulls {
		if x = newNonNullIndex(arg); x != nil {
			f = x.translate(f)
		}
	}

	n, fromEnd := int64(0), s.FromLast || s.Name == "last_value"
	if s.Name == "nth_value" {
		n = s.Number - 1
	}

	from := make([]int32, len(f[0].lo))
	for i := range from {
		from[i] = f.nth(i, n, fromEnd)
		if x != nil && from[i] >= 0 {
			from[i] = x.rows[from[i]]
		}
	}
	return gatherOr(arg, from, nil)
}

// gatherOr returns the listed rows of v. Where from[i] is negative, it uses row i of fallback, or NULL.
func gatherOr(v *batch.Vector, from []int32, fallback *batch.Vector) *batch.Vector {
	missing := 0
	for _, k := range from {
		if k < 0 {
			missing++
		}
	}

	if missing == 0 {
		return v.Gather(from)
	}
	if v.Len == 0 || missing == len(from) && fallback != nil {
		return fallback
	}
	if fallback == nil {
		return gatherOrNull(v, from)
	}
	if v.Type.Class() == schema.ClassBytes { // two columns of text may be too long for one vector
		out := batch.NewBuilder(v.Type, len(from))
		for i, k := range from {
			if k < 0 {
				out.Row(fallback, i)
			} else {
				out.Row(v, int(k))
			}
		}
		return out.Finish()
	}

	for i, k := range from {
		if k < 0 {
			from[i] = int32(v.Len + i)
		}
	}
	return batch.Concat(v.Type, []batch.Range{{Vector: v, Hi: v.Len}, {Vector: fallback, Hi: len(from)}}).Gather(from)
}

func gatherOrNull(v *batch.Vector, from []int32) *batch.Vector {
	valid, at := make([]byte, len(from)), make([]int32, len(from))
	for i, k := range from {
		if k >= 0 {
			at[i], valid[i] = k, 1
			if v.Valid != nil {
				valid[i] = v.Valid[k]
			}
		}
	}

	flat := *v
	flat.Valid = nil
	out := flat.Gather(at)
	out.Valid = valid
	return out
}
