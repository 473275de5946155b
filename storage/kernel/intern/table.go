package intern

import (
	"bytes"
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
)

// Table assigns consecutive IDs to byte strings. Short ones, such as codes and identifiers, are stored inline, because
// one more cache miss would cost as much as the rest of the lookup. The zero Table is empty.
type Table struct {
	slots []uint64 // high 32 bits of the hash, then id+1; 0 when empty
	keys  []Key
	long  Arena

	packed  []Key // scratch for the current batch, as are the following
	hashes  []uint64
	first   []uint64
	touched byte // keeps the loads of fetchLongTexts alive
}

// Len returns the number of texts. Their IDs are 0 to Len-1.
func (t *Table) Len() int { return len(t.keys) }

// Bytes returns the memory in use.
func (t *Table) Bytes() int64 {
	return int64(8*cap(t.slots)+16*cap(t.keys)+32*cap(t.packed)) + t.long.Bytes()
}

// Text returns the text with the given ID. The result may point into buf.
func (t *Table) Text(id uint32, buf *[16]byte) []byte {
	k := t.keys[id]
	if k.Long() {
		return t.long.Text(k[1] &^ longMark)
	}
	binary.LittleEndian.PutUint64(buf[:], k[0])
	binary.LittleEndian.PutUint64(buf[8:], k[1])
	return buf[:k[1]>>56-1]
}

// Intern returns the ID of b, and whether it is new.
func (t *Table) Intern(b []byte) (id uint32, fresh bool) {
	t.reserve(1)
	n := len(t.keys)
	k := KeyOf(b)
	id = t.findOrInsert(k, k.Hash(), b)
	return id, len(t.keys) > n
}

// findOrInsert requires a prior reserve. It reads b only if k is long.
func (t *Table) findOrInsert(k Key, h uint64, b []byte) uint32 {
	mask := uint64(len(t.slots) - 1)
	for i := h & mask; ; i = (i + 1) & mask {
		s := t.slots[i]
		if s == 0 {
			return t.insert(i, k, h, b)
		}
		if (s^h)>>32 == 0 && t.equal(uint32(s)-1, k, b) {
			return uint32(s) - 1
		}
	}
}

func (t *Table) equal(id uint32, k Key, b []byte) bool {
	o := t.keys[id]
	if !k.Long() || !o.Long() {
		return o == k
	}
	return o[0] == k[0] && bytes.Equal(t.long.Text(o[1]&^longMark), b)
}

func (t *Table) insert(slot uint64, k Key, h uint64, b []byte) uint32 {
	if k.Long() {
		k[1] = longMark | t.long.Add(b)
	}
	t.keys = append(ensureCap(t.keys, 1), k)
	t.slots[slot] = h>>32<<32 | uint64(len(t.keys))
	return uint32(len(t.keys) - 1)
}

// reserve makes room for n more texts.
func (t *Table) reserve(n int) {
	want := max(16, len(t.slots))
	for want < 2*(len(t.keys)+n) {
		want *= 2
	}
	if want != len(t.slots) {
		t.rehash(want)
	}
}

// rehash rebuilds the table with the given number of slots.
func (t *Table) rehash(slots int) {
	t.slots = make([]uint64, slots)
	mask := uint64(slots - 1)
	for id, k := range t.keys {
		h := k.Hash()
		i := h & mask
		for t.slots[i] != 0 {
			i = (i + 1) & mask
		}
		t.slots[i] = h>>32<<32 | uint64(id+1)
	}
}

// startBatch prepares a lookup of n texts.
func (t *Table) startBatch(n int) {
	t.reserve(n)
	t.packed = resize(t.packed, n)
	t.hashes = resize(t.hashes, n)
	t.first = resize(t.first, n)
}

// AppendNew returns the IDs of all payloads of a flat text column, and appends the new texts to values.
func (t *Table) AppendNew(values *batch.Builder, v *batch.Vector) []int32 {
	found, next := make([]uint32, v.Len), uint32(t.Len())
	t.InternRows(found, &batch.Vector{Len: v.Len, Off: v.Off, Data: v.Data}, nil)
	ids := make([]int32, v.Len)
	for i, id := range found {
		if ids[i] = int32(id); id == next {
			values.Bytes(v.Data[v.Off[i]:v.Off[i+1]])
			next++
		}
	}
	return ids
}

// tileRows is the number of lookups whose slots and keys stay in the L1 cache between being loaded and being compared.
const tileRows = 256

// InternRows writes the IDs of the listed rows (nil means all) of a flat text column to ids. NULL is interned as the
// zero Key.
func (t *Table) InternRows(ids []uint32, v *batch.Vector, rows []int32) {
	t.reserve(len(ids))
	var consecutive [tileRows]int32
	for lo := 0; lo < len(ids); lo += tileRows {
		tile := consecutive[:min(tileRows, len(ids)-lo)]
		if rows != nil {
			tile = rows[lo:][:len(tile)]
		}
		for i := 0; rows == nil && i < len(tile); i++ {
			tile[i] = int32(lo + i)
		}
		t.internTile(ids[lo:], v, tile)
	}
}

// internTile loads all slots before it compares any, so that the cache misses overlap.
func (t *Table) internTile(ids []uint32, v *batch.Vector, rows []int32) {
	t.startBatch(len(rows))
	KeysOf(t.packed, v, rows)
	t.clearNulls(v.Valid, rows)
	t.fetchSlots()
	t.fetchLongTexts()
	for i, row := range rows {
		if !t.matchFirstSlot(ids, i) {
			ids[i] = t.findOrInsert(t.packed[i], t.hashes[i], v.Data[v.Off[row]:v.Off[row+1]])
		}
	}
}

func (t *Table) clearNulls(valid []byte, rows []int32) {
	if valid == nil {
		return
	}
	for i, row := range rows {
		if valid[row] == 0 {
			t.packed[i] = Key{}
		}
	}
}

// Keys returns a buffer that the caller fills with n inline keys before calling InternKeys.
func (t *Table) Keys(n int) []Key {
	t.startBatch(n)
	return t.packed
}

// InternKeys writes the IDs of the keys in the buffer from Keys to ids.
func (t *Table) InternKeys(ids []uint32) {
	t.fetchSlots()
	for i, k := range t.packed {
		if !t.matchFirstSlot(ids, i) {
			ids[i] = t.findOrInsert(k, t.hashes[i], nil)
		}
	}
}

// InternKey returns the ID of an inline key.
func (t *Table) InternKey(k Key) uint32 {
	t.reserve(1)
	return t.findOrInsert(k, k.Hash(), nil)
}

// Key returns the key with the given ID. A long key is only meaningful to this table.
func (t *Table) Key(id uint32) Key { return t.keys[id] }

func (t *Table) fetchSlots() {
	mask := uint64(len(t.slots) - 1)
	for i, k := range t.packed {
		t.hashes[i] = k.Hash()
	}
	for i, h := range t.hashes {
		t.first[i] = t.slots[h&mask]
	}
}

// fetchLongTexts loads the texts that the batch will probably be compared with, unless they fit the cache.
func (t *Table) fetchLongTexts() {
	if t.long.allocated < arenaChunk {
		return
	}
	for _, s := range t.first {
		if ref := t.keys[max(uint32(s), 1)-1][1]; ref >= longMark {
			t.touched += t.long.chunks[ref&^longMark>>32][uint32(ref)]
		}
	}
}

// matchFirstSlot is the fast path for an inline key that is in its first slot.
func (t *Table) matchFirstSlot(ids []uint32, i int) bool {
	s := t.first[i]
	if s == 0 || (s^t.hashes[i])>>32 != 0 || t.packed[i].Long() {
		return false
	}
	ids[i] = uint32(s) - 1
	return t.keys[ids[i]] == t.packed[i]
}

func resize[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n)
	}
	return s[:n]
}

// ensureCap reserves capacity for n more elements, growing by half. append grows by a quarter, which would leave
// garbage of four times the final size rather than two.
func ensureCap[T any](s []T, n int) []T {
	if cap(s)-len(s) >= n {
		return s
	}
	t := make([]T, len(s), max(len(s)+n, cap(s)+cap(s)/2, 64))
	copy(t, s)
	return t
}
