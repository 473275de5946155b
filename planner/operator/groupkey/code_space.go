package groupkey

import (
	"math/bits"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// codeSpace maps the values of one key column to small codes that are stable across batches. NULL is 0. An integer in a
// narrow range is its offset plus one; any other value is its interned ID plus one. Dictionary entries are looked up
// once, not once per row.
//
// For example, the years 2020 to 2023 get codes 1 to 4. When 2018 arrives, lo drops by 2 and shift becomes 2, which the
// table adds to the codes in its keys when it repacks them.
type codeSpace struct {
	typ       schema.Type
	interned  bool
	lo        int64 // low end of the range
	rangeSize uint64
	ids       intern.Table

	dict       *batch.Dictionary
	entryCodes []uint32 // by entry of dict; 0 until looked up
	unknown    int
	rowCodes   []uint32 // by selected row, for a flat interned column
	text       []byte

	// Changes since the keys were last packed.
	shift    uint64 // added to every code
	switched bool   // range codes gave way to interned codes
}

// rangeBits is the maximum width of range codes. Integers that are further apart are interned.
const rangeBits = 32

func newCodeSpace(t schema.Type) codeSpace {
	return codeSpace{typ: t, interned: t.Class() != schema.ClassInt64}
}

// maxCode returns the largest code in use.
func (s *codeSpace) maxCode() uint64 {
	if s.interned {
		return uint64(s.ids.Len())
	}
	return s.rangeSize
}

func (s *codeSpace) width() uint { return uint(bits.Len64(s.maxCode())) }

func (s *codeSpace) bytes() int64 {
	return s.ids.Bytes() + int64(4*cap(s.entryCodes)+4*cap(s.rowCodes))
}

// assignCodes assigns a code to every value in the n selected rows of v.
func (s *codeSpace) assignCodes(v *batch.Vector, b *batch.Batch, n int) {
	if v.AllNull() {
		return
	}
	switch v.Enc {
	case batch.Const:
		if !s.interned {
			s.widenRange(v.I[0], v.I[0])
		}
		s.code(v, 0)
	case batch.Dict:
		s.setDictionary(v.Dict)
		s.assignEntries(v, b, n)
	default:
		if !s.interned {
			s.widenRange(valueRange(v, b))
		}
		if s.interned {
			s.internRows(v, b, n)
		}
	}
}

// widenRange extends the range to cover lo through hi, or switches to interning if it gets too wide.
func (s *codeSpace) widenRange(lo, hi int64) {
	if lo > hi || s.rangeSize > 0 && lo >= s.lo && uint64(hi)-uint64(s.lo) < s.rangeSize {
		return
	}
	if s.rangeSize > 0 {
		lo, hi = min(lo, s.lo), max(hi, s.lo+int64(s.rangeSize-1))
	}
	if span := uint64(hi) - uint64(lo); span >= 1<<rangeBits-1 { // the largest code is span + 1
		s.switchToInterned()
		return
	}

	if s.rangeSize > 0 {
		s.shift += uint64(s.lo) - uint64(lo)
	}

	wayRangeCodes.Hit()
	s.lo, s.rangeSize = lo, uint64(hi)-uint64(lo)+1
	s.dict = nil
}

// switchToInterned abandons range codes. recode translates the codes already in use.
func (s *codeSpace) switchToInterned() {
	if s.interned {
		return
	}
	wayRangeCodesLeft.HitIf(s.rangeSize > 0)
	s.interned = true
	s.switched = true
	s.dict = nil
}

// recode applies the pending changes to a code from a packed key.
func (s *codeSpace) recode(code uint64) uint64 {
	switch {
	case code == 0:
		return 0
	case s.switched:
		return 1 + uint64(s.ids.InternKey(intern.Number(s.lo+int64(code+s.shift-1))))
	}
	return code + s.shift
}

// clearChanges records that every key has been repacked.
func (s *codeSpace) clearChanges() { s.shift, s.switched = 0, false }

func (s *codeSpace) changed() bool { return s.shift != 0 || s.switched }

// valueRange returns the minimum and maximum of the selected non-NULL rows, or lo > hi if there are none.
func valueRange(v *batch.Vector, b *batch.Batch) (lo, hi int64) {
	if b.Sel == nil && v.Valid == nil {
		lo, hi = v.I[0], v.I[0]
		for _, x := range v.I[:b.Len] {
			lo, hi = min(lo, x), max(hi, x)
		}
		return lo, hi
	}

	lo, hi = 1, 0
	for k := range b.NumSelected() {
		row := operator.RowAt(b, k)
		if v.Valid != nil && v.Valid[row] == 0 {
			continue
		}
		if x := v.I[row]; lo > hi {
			lo, hi = x, x
		} else {
			lo, hi = min(lo, x), max(hi, x)
		}
	}
	return lo, hi
}

// setDictionary makes d the current dictionary.
func (s *codeSpace) setDictionary(d *batch.Dictionary) {
	if s.dict == d {
		return
	}

	n := d.Values.Len
	if !s.interned {
		lo, hi := d.Values.I[0], d.Values.I[0]
		for _, x := range d.Values.I[:n] {
			lo, hi = min(lo, x), max(hi, x)
		}
		s.widenRange(lo, hi)
	}
	if cap(s.entryCodes) < n {
		s.entryCodes = make([]uint32, n)
	}

	s.entryCodes = s.entryCodes[:n]
	clear(s.entryCodes)
	s.dict, s.unknown = d, n
}

// assignEntries looks up the dictionary entries that the rows use, or all entries if that is less work.
func (s *codeSpace) assignEntries(v *batch.Vector, b *batch.Batch, n int) {
	if s.unknown == 0 {
		return
	}
	if len(s.entryCodes) <= n {
		for e := range s.entryCodes {
			s.assignEntry(e)
		}
		return
	}

	for k := range n {
		row := operator.RowAt(b, k)
		if v.Valid == nil || v.Valid[row] != 0 {
			s.assignEntry(int(v.Codes[row]))
		}
	}
}

func (s *codeSpace) assignEntry(e int) {
	if s.entryCodes[e] == 0 {
		s.entryCodes[e] = uint32(s.code(s.dict.Values, e))
		s.unknown--
	}
}

// code returns the code of a non-NULL value. For range codes, the range must already cover it.
func (s *codeSpace) code(v *batch.Vector, row int) uint64 {
	if !s.interned {
		return uint64(v.Int64(row)) - uint64(s.lo) + 1
	}

	switch s.typ.Class() {
	case schema.ClassBytes:
		id, _ := s.ids.Intern(v.Bytes(row))
		return uint64(id) + 1
	case schema.ClassInt128:
		s.text = appendInt128(s.text[:0], v.Int128(row))
		id, _ := s.ids.Intern(s.text)
		return uint64(id) + 1
	}
	return uint64(s.ids.InternKey(intern.Number(bits64(v, row)))) + 1
}

// internRows sets s.rowCodes for the selected rows of a flat column.
func (s *codeSpace) internRows(v *batch.Vector, b *batch.Batch, n int) {
	s.rowCodes = sizedCodes(s.rowCodes, n)
	switch s.typ.Class() {
	case schema.ClassBytes:
		s.ids.InternRows(s.rowCodes, v, b.Sel)
	case schema.ClassInt128:
		for k := range s.rowCodes {
			s.rowCodes[k] = 0
			if row := operator.RowAt(b, k); !v.IsNull(row) {
				s.rowCodes[k] = uint32(s.code(v, row)) - 1
			}
		}
	default:
		numberKeys(s.ids.Keys(n), v, b)
		s.ids.InternKeys(s.rowCodes)
	}

	for k := range s.rowCodes {
		s.rowCodes[k]++
	}

	if v.Valid != nil {
		for k := range s.rowCodes {
			s.rowCodes[k] &= -uint32(v.Valid[operator.RowAt(b, k)])
		}
	}
}

// numberKeys writes the keys of a flat column of 64-bit numbers; NULL has the zero Key.
func numberKeys(keys []intern.Key, v *batch.Vector, b *batch.Batch) {
	if v.Type.Class() == schema.ClassFloat64 {
		for k := range keys {
			keys[k] = intern.Number(doubleBits(v.F[operator.RowAt(b, k)]))
		}
	} else {
		for k := range keys {
			keys[k] = intern.Number(v.I[operator.RowAt(b, k)])
		}
	}
	if v.Valid == nil {
		return
	}

	for k := range keys {
		if v.Valid[operator.RowAt(b, k)] == 0 {
			keys[k] = intern.Key{}
		}
	}
}

// hash returns the hash of the value that code stands for.
func (s *codeSpace) hash(code uint64) uint64 {
	switch {
	case code == 0:
		return 0
	case s.interned:
		return s.ids.Hash(uint32(code - 1))
	}
	return intern.Number(s.lo + int64(code-1)).Hash()
}

// emit appends the value that code stands for.
func (s *codeSpace) emit(out *batch.Builder, code uint64) {
	switch {
	case code == 0:
		out.Null()
	case s.interned:
		emitKey(out, s.typ, &s.ids, uint32(code-1))
	default:
		out.Int64(s.lo + int64(code-1))
	}
}

func sizedCodes(s []uint32, n int) []uint32 {
	if cap(s) < n {
		return make([]uint32, n)
	}
	return s[:n]
}
