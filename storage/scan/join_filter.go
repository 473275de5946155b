package scan

import (
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// KeyFilter is a runtime join filter: it drops rows whose key does not occur on the build side. Row groups and pages
// are pruned by their bounds; the remaining rows are tested after the scan's own predicate and before output columns
// are decoded. False positives are allowed, because the join checks again.
type KeyFilter struct {
	Column int // ordinal in Columns, of ClassInt64 or ClassBytes
	set    atomic.Pointer[kernel.KeySet]
}

// Set supplies the keys of the build side. It must be called before the first call of Reader.Next, or not at all.
func (f *KeyFilter) Set(s *kernel.KeySet) { f.set.Store(s) }

// joinFilter is the per-reader state of a KeyFilter.
type joinFilter struct {
	*KeyFilter
	in, out  int // rows tested and rows passed
	disabled bool
	sel      []int32

	dict  *batch.Dictionary
	table []byte // per entry of dict: 1 if it is in the set

	format  batch.Digits
	numbers *kernel.KeySet // of the texts in the set that have that format
}

// joinFilterTrialRows is the number of rows after which a filter is disabled if it drops too few.
const joinFilterTrialRows = 1 << 16

// pays reports whether the filter drops one row in eight, or one in two where it has to hash each text.
func (k *joinFilter) pays(v *batch.Vector) bool {
	if v.Type.Class() == schema.ClassBytes && v.Enc != batch.Numbered {
		return k.out <= k.in/2
	}
	return k.out <= k.in/8*7
}

func (r *reader) applyJoinFilters(lo, hi int, sel []int32) ([]int32, error) {
	for _, k := range r.joinFilters {
		set := k.set.Load()
		if set == nil || k.disabled || sel != nil && len(sel) == 0 {
			continue
		}
		if err := r.materialize(k.Column, lo, hi); err != nil {
			return nil, err
		}

		in := hi - lo
		if sel != nil {
			in = len(sel)
		}
		if sel = k.apply(set, r.cols[k.Column], sel); sel == nil {
			sel = []int32{}
		}

		k.in, k.out = k.in+in, k.out+len(sel)
		wayJoinKeys.Hit()
		k.disabled = k.in > joinFilterTrialRows && !k.pays(r.cols[k.Column])
		wayJoinKeysLeft.HitIf(k.disabled)
	}
	return sel, nil
}

func (k *joinFilter) apply(set *kernel.KeySet, v *batch.Vector, rows []int32) []int32 {
	wayJoinTexts.HitIf(v.Type.Class() == schema.ClassBytes)
	if v.Enc == batch.Numbered {
		if k.numbers == nil {
			k.format, k.numbers = *v.Digits, set.Numbers(v.Digits)
		}
		if k.format == *v.Digits {
			set = k.numbers
		}
	}
	if v.Enc != batch.Dict {
		k.sel = set.Select(k.sel[:0], v, rows)
		return k.sel
	}
	if k.dict != v.Dict {
		k.dict, k.table = v.Dict, append(k.table[:0], make([]byte, v.Dict.Values.Len)...)
		k.sel = set.Select(k.sel[:0], v.Dict.Values, nil)
		for _, code := range k.sel {
			k.table[code] = 1
		}
	}
	k.sel = kernel.SelectCode(k.sel[:0], v.Codes[:v.Len], k.table, v.Valid, rows)
	return k.sel
}

// keysMiss reports whether the bounds exclude every key of some join filter.
func (s *tableScan) keysMiss(bound func(ordinal int) (schema.Bound, bool)) bool {
	if s.opt.NoPruning {
		return false
	}

	for _, k := range s.req.Keys {
		set := k.set.Load()
		if set == nil {
			continue
		}
		if set.Empty() {
			return true
		}
		if b, ok := bound(k.Column); ok && !b.Min.Null && !b.Max.Null && !set.HasBetween(b.Min, b.Max) {
			return true
		}
	}
	return false
}

// groupMissesKeys applies to a row group as it leaves the queue; the keys may have been unknown when it entered.
func (s *tableScan) groupMissesKeys(u *workUnit) bool {
	rows := u.file.RowGroupRows(u.group)
	return s.keysMiss(func(k int) (schema.Bound, bool) { return s.groupBound(u.file, u.group, k, rows) })
}

// pageMissesKeys applies keysMiss to the current page.
func (r *reader) pageMissesKeys(rows int) (miss bool, err error) {
	if len(r.joinFilters) == 0 {
		return false, nil
	}
	miss = r.scan.keysMiss(func(k int) (schema.Bound, bool) {
		b, ok, failed := r.pageBound(k, rows)
		if failed != nil {
			err = failed
		}
		return b, ok
	})
	return miss && err == nil, err
}
