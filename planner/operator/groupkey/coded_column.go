package groupkey

import (
	"cmp"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// codedColumn maps the values of one key column to codes. NULL is 0. The code of an integer or a numbered identifier is
// its distance from a base; other values are interned.
type codedColumn struct {
	typ    schema.Type
	field  field
	lo, hi int64         // bounds of the numbers so far; lo > hi if there are none
	digits *batch.Digits // set if the numbers stand for identifiers
	values *valueCodes   // set if the column is interned

	oneSource bool // see Keys

	input   *batch.Vector     // the current batch
	numbers []int64           // its numbers or interned codes, indexed like its payload
	dict    *batch.Dictionary // the last dictionary that lo and hi cover
}

// field is the place of a column in a packed key. A number x has the code x-base, modulo 2^64.
type field struct {
	base        uint64
	shift, bits uint
}

func (f field) code(word uint64) uint64 { return word >> f.shift & (1<<f.bits - 1) }

func (c *codedColumn) bytes() int64 {
	if c.values == nil {
		return 0
	}
	return c.values.bytes()
}

// load makes v the current batch. It returns false if the column has numbers and v has other values.
func (c *codedColumn) load(v *batch.Vector, sel []int32, n int) bool {
	if c.input = v; v.AllNull() {
		return true
	}
	if c.values == nil && c.digits == nil && c.typ.Class() != schema.ClassInt64 {
		if hasCommonFormat(v, c.oneSource) {
			wayIdentifierCodes.Hit()
			c.digits = v.Digits
		} else {
			c.values = &valueCodes{}
		}
	}
	if c.digits != nil && !hasFormat(v, c.digits) {
		if v = batch.Numbers(v.Flatten()); v == nil || !hasFormat(v, c.digits) {
			return false
		}
	}
	if v.Enc == batch.Runs || v.Enc == batch.UUIDs || v.Enc == batch.Numbered && c.digits == nil {
		v = v.Flatten()
	}

	c.input, c.numbers = v, v.I
	if c.values != nil {
		c.numbers = c.values.load(v, listRows(sel, n))
		c.lo, c.hi = 1, int64(c.values.ids.Len())
		return true
	}
	if v.Enc == batch.Dict {
		if c.numbers = v.Dict.Values.I; c.dict == v.Dict {
			return true
		}
		c.dict = v.Dict
	}
	wayRangeCodes.Hit()
	lo, hi := numberRange(v, sel, n)
	c.lo, c.hi = min(c.lo, lo), max(c.hi, hi)
	return true
}

// bitsNeeded returns the width of the codes so far. It is 65 if the numbers leave no code for NULL.
func (c *codedColumn) bitsNeeded() uint {
	if c.lo > c.hi {
		return 0
	}
	return uint(cmp.Or(bits.Len64(uint64(c.hi-c.lo)+1), 65))
}

func (c *codedColumn) fitsField() bool {
	lo, hi := uint64(c.lo)-c.field.base, uint64(c.hi)-c.field.base
	return c.lo > c.hi || 0 < lo && lo <= hi && hi>>c.field.bits == 0
}

// newField returns the narrowest field for the codes so far. Numbers get the spare codes on the side where they last
// outgrew their field, or most of them, so that sorted input rarely repacks.
func (c *codedColumn) newField(shift uint) field {
	f := field{base: c.field.base, shift: shift, bits: c.bitsNeeded()}
	if c.values != nil || c.fitsField() {
		return f
	}

	spare := 1<<f.bits - 2 - uint64(c.hi-c.lo)
	below := spare / 16
	if int64(uint64(c.lo)-c.field.base) <= 0 {
		below = spare - below
	}
	f.base = uint64(c.lo) - 1 - below
	return f
}

// pack ORs the codes of the current batch's rows sel into words.
func (c *codedColumn) pack(words []uint64, sel []int32) {
	switch v := c.input; {
	case v.AllNull():
	case v.Enc == batch.Const:
		code := (uint64(c.numbers[0]) - c.field.base) << c.field.shift
		for i := range words {
			words[i] |= code
		}
	case c.isSmall(sel):
		var codes kernel.SmallTable
		for e, x := range c.numbers[:v.Dict.Values.Len] {
			codes[e] = int32(uint64(x) - c.field.base)
		}
		codes.Pack(words, v.Codes, v.Valid, c.field.shift)
	case v.Enc == batch.Dict:
		packEntries(words, c.numbers, v, sel, c.field)
	case v.Enc == batch.Numbered:
		packNumbers(words, v.N, v.Valid, sel, c.field)
	default:
		packNumbers(words, c.numbers, v.Valid, sel, c.field)
	}
}

// isSmall reports whether the codes of the current batch's rows sel can come from a kernel.SmallTable.
func (c *codedColumn) isSmall(sel []int32) bool {
	v := c.input
	return sel == nil && v.Enc == batch.Dict && v.Dict.Values.Len <= len(kernel.SmallTable{}) && c.field.bits <= 32
}

func packNumbers[T int64 | uint32](words []uint64, numbers []T, valid []byte, sel []int32, f field) {
	base, scale := f.base, uint64(1)<<f.shift
	switch {
	case valid != nil:
		for i, row := range listRows(sel, len(words)) {
			words[i] |= (uint64(numbers[row]) - base) * scale & -uint64(valid[row])
		}
	case sel != nil:
		for i, row := range sel[:len(words)] {
			words[i] |= (uint64(numbers[row]) - base) * scale
		}
	default:
		for i, x := range numbers[:len(words)] {
			words[i] |= (uint64(x) - base) * scale
		}
	}
}

func packEntries(words []uint64, entries []int64, v *batch.Vector, sel []int32, f field) {
	base, scale, codes, valid := f.base, uint64(1)<<f.shift, v.Codes, v.Valid
	switch {
	case valid != nil:
		for i, row := range listRows(sel, len(words)) {
			words[i] |= (uint64(entries[codes[row]]) - base) * scale & -uint64(valid[row])
		}
	case sel != nil:
		for i, row := range sel[:len(words)] {
			words[i] |= (uint64(entries[codes[row]]) - base) * scale
		}
	default:
		for i, e := range codes[:len(words)] {
			words[i] |= (uint64(entries[e]) - base) * scale
		}
	}
}

// lookup fuses pack, for a dictionary without NULLs, with the lookup in a direct index. It stops at the first new key,
// and reports whether there was none.
func (c *codedColumn) lookup(dst, slots []int32, words []uint64, sel []int32) bool {
	base, scale, codes, entries := c.field.base, uint64(1)<<c.field.shift, c.input.Codes, c.numbers
	if sel != nil {
		for i, row := range sel[:len(dst)] {
			dst[i] = codes[row]
		}
		codes = dst
	}

	words = words[:len(dst)]
	for i, e := range codes[:len(dst)] {
		id := slots[words[i]|(uint64(entries[e])-base)*scale] - 1
		if id < 0 {
			return false
		}
		dst[i] = id
	}
	return true
}

// decode returns the values of some codes of a table of that many groups.
func (c *codedColumn) decode(codes []uint64, groups int) (v *batch.Vector) {
	switch {
	case c.field.bits == 0:
		return batch.NewConst(schema.NullValue(c.typ), len(codes))
	case c.values != nil:
		return c.values.decode(c.typ, codes, groups)
	}

	numbers := make([]int64, len(codes))
	for i, code := range codes {
		if code != 0 {
			numbers[i] = int64(code + c.field.base)
		}
	}
	v = numberVector(c.typ, c.digits, numbers)
	for i, code := range codes {
		if code == 0 {
			setNull(v, i)
		}
	}
	return v
}
