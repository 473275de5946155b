package scan

import (
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// KeyFilter leaves out rows whose value in a column is not in a set, which a join knows only after the scan was made, when it has read its
// other side. It may let rows pass that are not of the set: whoever asks joins what is left. Set is called before the first Reader is
// asked for rows, or never.
type KeyFilter struct {
	Column int // ordinal in Columns, of ClassInt64
	set    atomic.Pointer[kernel.KeySet]
}

// Set tells the values.
func (f *KeyFilter) Set(s *kernel.KeySet) { f.set.Store(s) }

// keyStep is one reader's part of a KeyFilter.
type keyStep struct {
	*KeyFilter
	in, out int // rows seen and left
	off     bool
	sel     []int32

	dict  *batch.Dictionary
	table []byte // 1 for entries of the set
}

// worthwhile is after how many rows a filter is judged; it goes on when it leaves out one row in eight at least.
const worthwhile = 1 << 16

// keys applies what joins know of the window's rows.
func (r *scanReader) keys(lo, hi int, sel []int32) ([]int32, error) {
	for _, k := range r.steps {
		set := k.set.Load()
		if set == nil || k.off || sel != nil && len(sel) == 0 {
			continue
		}
		if err := r.column(k.Column, lo, hi); err != nil {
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
		k.off = k.in > worthwhile && k.out > k.in/8*7
		wayJoinKeysLeft.HitIf(k.off)
	}
	return sel, nil
}

func (k *keyStep) apply(set *kernel.KeySet, v *batch.Vector, rows []int32) []int32 {
	if v.Enc != batch.Dict {
		k.sel = set.Select(k.sel[:0], v, rows)
		return k.sel
	}
	if k.dict != v.Dict {
		k.dict, k.table = v.Dict, k.table[:0]
		for _, x := range v.Dict.Values.I {
			bit := byte(0)
			if set.Has(x) {
				bit = 1
			}
			k.table = append(k.table, bit)
		}
	}
	k.sel = kernel.SelectCode(k.sel[:0], v.Codes[:v.Len], k.table, v.Valid, rows)
	return k.sel
}

// keysMiss reports whether no row within some bounds can have a value of the joins' sets.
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
		if b, ok := bound(k.Column); ok && !b.Min.Null && !b.Max.Null && !set.HasAny(b.Min.I, b.Max.I) {
			return true
		}
	}
	return false
}

// groupMissesKeys looks at a row group that was queued, maybe before the sets were known.
func (s *tableScan) groupMissesKeys(u *scanUnit) bool {
	if len(s.req.Keys) == 0 {
		return false
	}
	rows := u.file.RowGroupRows(u.group)
	if !s.keysMiss(func(k int) (schema.Bound, bool) { return s.groupBound(u.file, u.group, k, rows) }) {
		return false
	}
	s.counts.groupsPruned.Add(1)
	return true
}

// pageMissesKeys looks at the reader's page.
func (r *scanReader) pageMissesKeys(rows int) (miss bool, err error) {
	if len(r.steps) == 0 {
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
