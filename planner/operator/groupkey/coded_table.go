package groupkey

import (
	"cmp"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// codedTable maps each column to small codes and packs them into one word, which a wordIndex maps to the group.
//
// For example, 300 tests (9 bits) and 40 hospitals (6 bits) pack as test | hospital<<9. The 64th hospital needs a wider
// field, and all keys are repacked. That is rare, since the number of codes must double in between.
type codedTable struct {
	keys  *Keys
	cols  []codedColumn
	index wordIndex

	entries entryGroups

	words    []uint64 // the packed keys of the current batch; the rest is scratch too
	runs     Runs
	runWords []uint64
	runCols  []*batch.Vector
}

func newCodedTable(k *Keys) *codedTable {
	t := &codedTable{keys: k, cols: make([]codedColumn, len(k.types)), index: wordIndex{directBits: k.directBits}}
	for i, typ := range k.types {
		t.cols[i] = codedColumn{typ: typ, lo: math.MaxInt64, hi: math.MinInt64, oneSource: k.OneSource}
	}
	return t
}

func (t *codedTable) Len() int { return len(t.index.words) }

func (t *codedTable) Bytes() int64 {
	n := t.index.bytes() + int64(8*cap(t.words)) + t.entries.bytes()
	for i := range t.cols {
		n += t.cols[i].bytes()
	}
	return n
}

func (t *codedTable) Emit(column int, groups []int32) *batch.Vector {
	c, codes := &t.cols[column], make([]uint64, len(groups))
	for i, g := range groups {
		codes[i] = c.field.code(t.index.words[g])
	}
	return c.decode(codes, t.Len())
}

func (t *codedTable) Intern(dst []int32, cols []*batch.Vector, sel []int32) Table {
	if len(cols) == 1 && cols[0].Enc == batch.Dict && cols[0].Dict.Values.Len <= maxEntryGroups {
		return t.internEntries(dst, cols, sel)
	}
	return t.internRows(dst, cols, sel)
}

func (t *codedTable) internRows(dst []int32, cols []*batch.Vector, sel []int32) Table {
	if next := t.load(cols, sel, len(dst)); next != nil {
		return t.keys.Absorb(next, make([]int32, t.Len()), t, kernel.FirstRows(t.Len())).Intern(dst, cols, sel)
	}

	wayCoded.Hit()
	t.index.prepare(len(dst))
	byRun := t.packRuns(cols, sel, len(dst))
	var last *codedColumn
	for i := range t.cols {
		switch c := &t.cols[i]; {
		case byRun && HasRuns(cols[i]):
		case last == nil && t.index.direct && c.input.Enc == batch.Dict && c.input.Valid == nil && !c.isSmall(sel):
			last = c
		default:
			c.pack(t.words, sel)
		}
	}

	if last != nil {
		if last.lookup(dst, t.index.slots, t.words, sel) {
			return t
		}
		last.pack(t.words, sel)
	}
	t.index.intern(dst, t.words)
	return t
}

// load assigns codes to the values of a batch. If they do not fit, it returns an empty table to move to.
func (t *codedTable) load(cols []*batch.Vector, sel []int32, n int) (next Table) {
	total, widest, fit := uint(0), 0, true
	for i, v := range cols {
		c := &t.cols[i]
		if !c.load(v, sel, n) {
			return t.withInterned(i)
		}
		if c.bitsNeeded() > t.cols[widest].bitsNeeded() {
			widest = i
		}
		total += c.bitsNeeded()
		fit = fit && c.fitsField()
	}

	debug := &t.keys.debug
	if total <= uint(min(cmp.Or(debug.KeyBits, 64), 64)) && !debug.NoDirectGroups {
		if !fit {
			t.repack()
		}
		return nil
	}
	if c := &t.cols[widest]; c.values == nil && c.bitsNeeded() > maxDirectBits && len(cols) > 1 {
		return t.withInterned(widest) // such as the starts of months, which are few but far apart
	}
	wayCodedLeft.HitIf(t.Len() > 0)
	t.keys.fitLayout(func() []*batch.Vector { return cols })
	return newHashedTable(t.keys)
}

// withInterned returns an empty table that interns one more column than t.
func (t *codedTable) withInterned(column int) Table {
	wayRangeCodesLeft.HitIf(t.Len() > 0)
	next := newCodedTable(t.keys)
	for i := range t.cols {
		if i == column || t.cols[i].values != nil {
			next.cols[i].values = &valueCodes{}
		}
	}
	return next
}

// repack gives every column the field that it needs, and rewrites the keys.
func (t *codedTable) repack() {
	wayRepacked.HitIf(t.Len() > 0)
	words, shift := make([]uint64, t.Len(), cap(t.index.words)), uint(0)
	for i := range t.cols {
		c := &t.cols[i]
		from, to := c.field, c.newField(shift)
		for g, word := range t.index.words {
			if code := from.code(word); code != 0 {
				words[g] |= (code + from.base - to.base) << shift
			}
		}
		c.field = to
		shift += to.bits
	}
	t.index.replace(words, shift)
}

// minPackedRun is the mean run length at which columns are packed once per run.
const minPackedRun = 16

// packRuns initializes t.words: with the columns that arrive in runs if it returns true, and with zeros otherwise.
func (t *codedTable) packRuns(cols []*batch.Vector, sel []int32, n int) bool {
	t.words, t.runCols = accum.Resize(t.words, n), t.runCols[:0]
	for _, v := range cols {
		if HasRuns(v) {
			t.runCols = append(t.runCols, v)
		}
	}
	if len(t.runCols) == 0 || !t.runs.Split(&batch.Batch{Len: cols[0].Len, Sel: sel}, t.runCols, minPackedRun) {
		clear(t.words)
		return false
	}

	t.runWords = accum.Resize(t.runWords, len(t.runs.Heads))
	clear(t.runWords)
	for i, v := range cols {
		if HasRuns(v) {
			t.cols[i].pack(t.runWords, t.runs.Heads)
		}
	}

	from := int32(0)
	for i, end := range t.runs.Ends {
		kernel.Fill(t.words[from:end], t.runWords[i])
		from = end
	}
	return true
}

// CodeBits returns the width of t's packed codes, and whether they can index an array. The width is 0 if t has no such
// codes, or if interning a column is the greater cost: it has more than maxValues values, or comes without a
// dictionary and brings a new value for every few groups.
func CodeBits(t Table, maxValues int) (width uint, direct bool) {
	c, ok := t.(*codedTable)
	if !ok {
		return 0, false
	}
	for i := range c.cols {
		if v := c.cols[i].values; v != nil && (v.ids.Len() > maxValues || v.dict == nil && 4*v.ids.Len() > t.Len()) {
			return 0, false
		}
	}
	return c.index.bits, c.index.bits <= c.index.directBits
}
