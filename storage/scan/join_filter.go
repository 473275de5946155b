package scan

import (
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// KeyFilter is a runtime join filter: it drops rows that cannot match any row of the build side. Segments, row groups
// and pages are pruned by their bounds; the remaining rows are tested after the scan's own predicate and before output
// columns are decoded. False positives are allowed, because the join checks again.
//
// At most one of Set and SetRange is called, before the first call of Reader.Next.
type KeyFilter struct {
	Column int // ordinal in Columns
	set    atomic.Pointer[kernel.KeySet]
	values atomic.Pointer[[]schema.Value]
	cond   atomic.Pointer[expr.Expr]
}

// Set supplies the keys of the build side, for a column of ClassInt64 or ClassBytes.
func (f *KeyFilter) Set(s *kernel.KeySet) { f.set.Store(s) }

// SetValues lists the keys as well, none of them NULL, so that bloom filters can be asked for them.
func (f *KeyFilter) SetValues(keys []schema.Value) { f.values.Store(&keys) }

// SetRange supplies a condition on a column that is not of ClassBytes. Every column in cond stands for that one.
func (f *KeyFilter) SetRange(cond expr.Expr) {
	cond = expr.Remap(cond, func(int) int { return f.Column })
	f.cond.Store(&cond)
}

// joinFilter is the per-reader state of a KeyFilter.
type joinFilter struct {
	*KeyFilter
	in, out  int // rows tested and rows passed
	disabled bool
	sel      []int32
	steps    []hintStep // of a range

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
		set, cond := k.set.Load(), k.cond.Load()
		if set == nil && cond == nil || k.disabled || sel != nil && len(sel) == 0 {
			continue
		}
		if err := r.materialize(k.Column, lo, hi); err != nil {
			return nil, err
		}

		in := hi - lo
		if sel != nil {
			in = len(sel)
		}
		var err error
		if sel, err = r.applyJoinFilter(k, lo, hi, sel); err != nil {
			return nil, err
		}

		if k.in, k.out = k.in+in, k.out+len(sel); sel == nil {
			k.out += in
		}
		wayJoinKeys.Hit()
		k.disabled = k.in > joinFilterTrialRows && !k.pays(r.cols[k.Column])
		wayJoinKeysLeft.HitIf(k.disabled)
	}
	return sel, nil
}

func (r *reader) applyJoinFilter(k *joinFilter, lo, hi int, sel []int32) ([]int32, error) {
	if set := k.set.Load(); set != nil {
		if sel = k.apply(set, r.cols[k.Column], sel); sel == nil {
			sel = []int32{}
		}
		return sel, nil
	}

	if wayJoinRange.Hit(); k.steps == nil {
		k.steps = r.appendHint([]hintStep{}, *k.cond.Load())
	}
	return r.applyHints(k.steps, lo, hi, sel)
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

// keysMiss reports whether a join filter lets the scan skip the rows within some bounds.
func (s *tableScan) keysMiss(rows int64, bound columnBounds) bool {
	return !s.opt.NoPruning && s.excludesKeys(rows, bound) && s.hidesNoError(rows, bound)
}

// hidesNoError reports whether the predicate is sure not to fail on the rows within some bounds. Otherwise they must be
// tested, so that a query fails or succeeds whether or not its plan has join filters.
func (s *tableScan) hidesNoError(rows int64, bound columnBounds) bool {
	return s.infallible || expr.InfallibleWithin(s.req.Filter, s.zone, bound, rows)
}

// excludesKeys reports whether the bounds exclude every key of some join filter.
func (s *tableScan) excludesKeys(rows int64, bound columnBounds) bool {
	for _, k := range s.req.Keys {
		if cond := k.cond.Load(); cond != nil && expr.Prune(*cond, s.zone, bound, rows) == expr.None {
			return true
		}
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
func (s *tableScan) groupMissesKeys(u *workUnit) bool { return s.keysMiss(s.unitBounds(u)) }

func (s *tableScan) unitBounds(u *workUnit) (int64, columnBounds) {
	rows := u.file.RowGroupRows(u.group)
	return rows, func(k int) (schema.Bound, bool) { return s.groupBound(u.file, u.group, k, rows) }
}

// pageMissesKeys applies keysMiss to the current page.
func (r *reader) pageMissesKeys(rows int) (miss bool, err error) {
	if len(r.joinFilters) == 0 {
		return false, nil
	}
	miss = r.scan.keysMiss(int64(rows), func(k int) (schema.Bound, bool) {
		b, ok, failed := r.pageBound(k, rows)
		if failed != nil {
			err = failed
		}
		return b, ok
	})
	return miss && err == nil, err
}
