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
	People PeopleKeys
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
	in, out int // rows tested and rows passed in the current trial
	pause   int // rows to leave untested
	sel     []int32
	steps   []hintStep // of a range

	dict  *batch.Dictionary
	table []byte // per entry of dict: 1 if it is in the set

	format  batch.Digits
	numbers *kernel.KeySet // of the texts in the set that have that format
}

// A filter that has dropped too few of joinFilterTrialRows rows pauses for joinFilterPauseRows. It must come back: in a
// table sorted by the key, a long run of matches says nothing about the rows after it.
const (
	joinFilterTrialRows = 1 << 14
	joinFilterPauseRows = 1 << 18
	// maxCheapEntries is the size of a dictionary whose codes cost too little to test for a pause to pay.
	maxCheapEntries = 1 << 12
)

// observe counts a window's rows towards the trial. The filter must drop one row in eight, or one in two where it has
// to hash each text.
func (k *joinFilter) observe(v *batch.Vector, in, out int) {
	cheap := v.Enc == batch.Const || v.Enc == batch.Dict && v.Dict.Values.Len <= maxCheapEntries
	if cheap && k.People == NoPeople {
		return
	}
	if k.in, k.out = k.in+in, k.out+out; k.in <= joinFilterTrialRows {
		return
	}
	if hashes := v.Type.Class() == schema.ClassBytes && v.Enc != batch.Numbered; k.out > k.in/8*7 ||
		hashes && k.out > k.in/2 {
		wayJoinKeysLeft.Hit()
		k.pause = joinFilterPauseRows
	}
	k.in, k.out = 0, 0
}

func (r *reader) applyJoinFilters(lo, hi int, sel []int32) ([]int32, error) {
	count := func(sel []int32) int { return (&batch.Batch{Len: hi - lo, Sel: sel}).NumSelected() }
	for _, k := range r.joinFilters {
		if k.set.Load() == nil && k.cond.Load() == nil || count(sel) == 0 {
			continue
		}
		if k.pause > 0 {
			k.pause -= hi - lo
			continue
		}
		if err := r.materialize(k.Column, lo, hi); err != nil {
			return nil, err
		}

		passed, err := r.applyJoinFilter(k, lo, hi, sel)
		if err != nil {
			return nil, err
		}
		wayJoinKeys.Hit()
		k.observe(r.cols[k.Column], count(sel), count(passed))
		if sel != nil || count(passed) <= (hi-lo)/8*7 { // a nearly full window is cheaper whole than gathered
			sel = passed
		}
	}
	return sel, nil
}

func (r *reader) applyJoinFilter(k *joinFilter, lo, hi int, sel []int32) ([]int32, error) {
	if set := k.set.Load(); set != nil {
		return k.apply(set, r.cols[k.Column], sel), nil
	}

	if wayJoinRange.Hit(); k.steps == nil {
		k.steps = r.appendHint([]hintStep{}, *k.cond.Load())
	}
	return r.applyHints(k.steps, lo, hi, sel)
}

// apply narrows a selection, in which nil means all rows. k.sel is never nil.
func (k *joinFilter) apply(set *kernel.KeySet, v *batch.Vector, rows []int32) []int32 {
	if k.People != NoPeople {
		return k.applyPeople(set, v, rows)
	}
	wayJoinTexts.HitIf(v.Type.Class() == schema.ClassBytes)
	if v.Enc == batch.Const {
		if len(set.Select(k.sel[:0], v.Slice(0, 1), nil)) == 0 {
			return k.sel[:0]
		}
		return rows
	}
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
		if k.People != NoPeople {
			continue
		}
		if b, ok := bound(k.Column); ok && !b.Min.Null && !b.Max.Null && !set.HasBetween(b.Min, b.Max) {
			return true
		}
	}
	return false
}

// groupMissesKeys applies to a row group as it leaves the queue; the keys may have been unknown when it entered.
func (s *tableScan) groupMissesKeys(u *workUnit) bool {
	rows, bounds := s.unitBounds(u)
	return s.keysMiss(rows, s.withPositions(u.file, u.firstRow, rows, bounds))
}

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
