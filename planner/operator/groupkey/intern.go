package groupkey

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// Intern writes the group ID of every selected row of b to dst, adding new keys as needed. cols are the key columns:
// flat, constant or dictionary encoded.
func (t *Table) Intern(dst []int32, cols []*batch.Vector, b *batch.Batch) {
	switch {
	case len(t.types) == 1:
		t.internSingle(dst, cols[0], b)
	case t.packed != nil:
		t.internPacked(dst, cols, b)
	default:
		t.internEncoded(dst, cols, b)
	}
}

// internSingle is Intern for a single key column.
func (t *Table) internSingle(dst []int32, v *batch.Vector, b *batch.Batch) {
	wayKeyDictionaryLeft.HitIf(t.single.dict != nil && v.Enc == batch.Flat)
	wayOneKey.Hit()
	switch {
	case v.Enc == batch.Dict:
		t.internCodes(dst, v, b)
	case v.Enc == batch.Const:
		g := int32(t.internValue(v, 0))
		for i := range dst {
			dst[i] = g
		}
	case v.Type.Class() == schema.ClassBytes:
		t.ids.InternRows(asIDs(dst), v, b.Sel)
	case v.Type.Class() == schema.ClassInt128:
		for k := range dst {
			dst[k] = int32(t.internValue(v, operator.RowAt(b, k)))
		}
	default:
		if v.Type.Class() != schema.ClassInt64 || !t.index.lookupInts(t, dst, v, b) {
			numberKeys(t.ids.Keys(len(dst)), v, b)
			t.ids.InternKeys(asIDs(dst))
		}
	}
}

// internValue interns one value of a single key column.
func (t *Table) internValue(v *batch.Vector, row int) uint32 {
	if v.IsNull(row) {
		return t.ids.InternKey(intern.Key{})
	}

	switch v.Type.Class() {
	case schema.ClassBytes:
		id, _ := t.ids.Intern(v.Bytes(row))
		return id
	case schema.ClassInt128:
		t.text = appendInt128(t.text[:0], v.Int128(row))
		id, _ := t.ids.Intern(t.text)
		return id
	}
	return t.ids.InternKey(intern.Number(bits64(v, row)))
}

// internCodes interns each dictionary entry when a row first uses it.
func (t *Table) internCodes(dst []int32, v *batch.Vector, b *batch.Batch) {
	wayKeyDictionary.Hit()
	s := &t.single
	if s.dict != v.Dict {
		wayKeyDictionaryLate.HitIf(s.dict == nil && t.ids.Len() > 0)
		n := v.Dict.Values.Len
		s.entryCodes = sizedCodes(s.entryCodes, n)
		clear(s.entryCodes)
		s.dict, s.unknown = v.Dict, n
		t.index.cover(v.Dict.Values, len(dst))
	}

	if s.unknown > 0 {
		for k := range dst {
			row := operator.RowAt(b, k)
			if e := v.Codes[row]; s.entryCodes[e] == 0 && (v.Valid == nil || v.Valid[row] != 0) {
				s.entryCodes[e] = t.index.lookupEntry(t, v.Dict.Values, int(e)) + 1
				s.unknown--
			}
		}
	}

	switch {
	case v.Valid != nil:
		for k := range dst {
			row := operator.RowAt(b, k)
			dst[k] = int32(s.entryCodes[v.Codes[row]]&-uint32(v.Valid[row])) - 1
		}
		t.internNulls(dst)
	case b.Sel != nil:
		for k, row := range b.Sel {
			dst[k] = int32(s.entryCodes[v.Codes[row]]) - 1
		}
	default:
		for k, e := range v.Codes[:len(dst)] {
			dst[k] = int32(s.entryCodes[e]) - 1
		}
	}
}

// internNulls assigns the NULL group to the rows that have no ID yet.
func (t *Table) internNulls(dst []int32) {
	null := int32(-1)
	for k, g := range dst {
		if g >= 0 {
			continue
		}
		if null < 0 {
			null = int32(t.ids.InternKey(intern.Key{}))
		}
		dst[k] = null
	}
}

// lookupInts finds the groups of a flat integer column. It returns false for NULLs or a wide range.
func (x *directIndex) lookupInts(t *Table, dst []int32, v *batch.Vector, b *batch.Batch) bool {
	if v.Valid != nil {
		return false
	}

	lo, hi := valueRange(v, b)
	if x.slots == nil || lo < x.lo || uint64(hi)-uint64(x.lo) >= uint64(len(x.slots)) {
		if x.slots != nil {
			lo, hi = min(lo, x.lo), max(hi, x.lo+int64(len(x.slots)-1))
		}
		span := uint64(hi) - uint64(lo)
		if span >= maxIndexSpan || !x.paysOff(int(span), len(dst)) {
			x.recordMiss(span)
			return false
		}
		wayRangeIndexLate.HitIf(t.ids.Len() > 0)
		x.lo, x.slots = lo, make([]uint32, span+1)
	}

	wayRangeIndex.Hit()
	x.hits++
	missing := int32(0)
	for k := range dst {
		g := int32(x.slots[v.I[operator.RowAt(b, k)]-x.lo]) - 1
		dst[k] = g
		missing |= g
	}

	if missing < 0 {
		for k := range dst {
			if row := operator.RowAt(b, k); dst[k] < 0 {
				g := t.internValue(v, row)
				x.slots[v.I[row]-x.lo] = g + 1
				dst[k] = int32(g)
			}
		}
	}
	return true
}

// lookupEntry returns the group of dictionary entry e.
func (x *directIndex) lookupEntry(t *Table, values *batch.Vector, e int) uint32 {
	if x.slots == nil || values.Type.Class() != schema.ClassInt64 {
		return t.internValue(values, e)
	}
	at := uint64(values.I[e]) - uint64(x.lo)
	if at >= uint64(len(x.slots)) {
		return t.internValue(values, e)
	}
	if x.slots[at] == 0 {
		x.slots[at] = t.internValue(values, e) + 1
	}
	return x.slots[at] - 1
}

// internPacked is Intern for several columns whose codes are packed.
func (t *Table) internPacked(dst []int32, cols []*batch.Vector, b *batch.Batch) {
	p := t.packed
	if fields, repack, ok := p.assignCodes(cols, b, len(dst)); repack && !t.repack(fields, ok) {
		wayByteKeysLate.HitIf(t.ids.Len() > 0)
		t.internEncoded(dst, cols, b)
		return
	}

	wayPacked.Hit()
	if t.index.lookupPacked(t, dst, cols, b) {
		return
	}

	p.pack(cols, b, len(dst))
	keys := t.ids.Keys(len(dst))
	for k := range keys {
		keys[k] = intern.Key{p.words[0][k], p.words[1][k]}
	}
	t.ids.InternKeys(asIDs(dst))
	t.hashNew()
}

// lookupPacked finds the groups of packed keys. It returns false if they are not indexed.
func (x *directIndex) lookupPacked(t *Table, dst []int32, cols []*batch.Vector, b *batch.Batch) bool {
	p := t.packed
	if p.totalBits > indexBits || x.slots == nil && !x.paysOff(1<<p.totalBits, len(dst)) {
		return false
	}
	if x.slots == nil {
		wayPackedIndexLate.HitIf(t.ids.Len() > 0)
		x.slots = make([]uint32, 1<<p.totalBits)
		for g := range t.ids.Len() {
			x.slots[t.ids.Key(uint32(g))[0]] = uint32(g) + 1
		}
	}

	wayPackedIndex.Hit()
	x.keys.pack(p, cols, b, len(dst))
	if x.keys.lookup(x.slots, dst) < 0 {
		x.internMissing(t, dst)
	}
	return true
}

// internMissing interns the keys that were not in the index.
func (x *directIndex) internMissing(t *Table, dst []int32) {
	x.keys.addRunCodes()
	for i, slot := range x.keys.words[:len(dst)] {
		if dst[i] >= 0 {
			continue
		}
		if x.slots[slot] == 0 {
			x.slots[slot] = t.ids.InternKey([2]uint64{uint64(slot), 0}) + 1
		}
		dst[i] = int32(x.slots[slot]) - 1
	}
	t.hashNew()
}

func (t *Table) hashNew() {
	for g := len(t.hashes); g < t.ids.Len(); g++ {
		t.hashes = append(t.hashes, t.packed.hash(t.ids.Key(uint32(g))))
	}
}

// repack rewrites all keys with wider fields. If they do not fit, it switches to encoded keys and returns false.
func (t *Table) repack(fields []keyField, ok bool) bool {
	p := t.packed
	for i := range p.cols {
		if !p.cols[i].switched {
			continue
		}
		for g := range t.ids.Len() { // recode interns values, so it must precede the layout
			p.cols[i].recode(p.fields[i].extract(t.ids.Key(uint32(g))))
		}
		fields, ok = p.layout()
	}

	if ok {
		total := uint(0)
		for _, f := range fields {
			total += f.bits
		}
		ok = total <= t.maxBits
	}

	wayPackedIndexLeft.HitIf(t.index.slots != nil)
	t.index.invalidate()
	if !ok {
		t.unpack()
		return false
	}
	if t.ids.Len() > 0 {
		wayRepacked.Hit()
		t.ids.Replace(func(id uint32) intern.Key { return p.repacked(t.ids.Key(id), fields) })
	}
	p.setLayout(fields)
	return true
}

// unpack switches the table to encoded keys.
func (t *Table) unpack() {
	wayPackedLeft.HitIf(t.ids.Len() > 0)
	old := t.ids
	t.ids = intern.Table{}
	for g := range old.Len() {
		t.text = t.packed.appendEncoded(t.text[:0], old.Key(uint32(g)))
		t.ids.Intern(t.text)
	}
	t.packed = nil
}

// internEncoded is Intern for encoded keys.
func (t *Table) internEncoded(dst []int32, cols []*batch.Vector, b *batch.Batch) {
	wayByteKeys.Hit()
	for k := range dst {
		t.text = t.text[:0]
		row := operator.RowAt(b, k)
		for _, v := range cols {
			t.text = appendKey(t.text, v, row)
		}
		dst[k] = t.internEncodedKey(t.text)
	}
}

func (t *Table) internEncodedKey(key []byte) int32 {
	id, fresh := t.ids.Intern(key)
	if fresh {
		t.hashes = append(t.hashes, hashEncoded(t.types, key))
	}
	return int32(id)
}
