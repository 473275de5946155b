package groupkey

import (
	"unsafe"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// Table assigns IDs to distinct keys, from 0 in order of first appearance. The package comment lists its
// representations. It is not safe for concurrent use.
type Table struct {
	types  []schema.Type
	ids    intern.Table
	hashes []uint64 // of multi-column keys, by group ID

	single       codeSpace // dictionary cache of a single-column key
	packed       *packedKeys
	rows         *rowKeys   // if set, all other representations are empty
	dense        *denseKeys // if set, all other representations are empty
	index        directIndex
	maxBits      uint // of a packed key
	text         []byte
	translations map[*Table]*keyTranslation
}

// NewTable returns an empty table for keys of the given types, to be filled by Intern.
func NewTable(types []schema.Type, debug operator.Debug) *Table {
	t := &Table{types: types, maxBits: packedBits, index: directIndex{disabled: debug.NoDirectGroups}}
	if debug.KeyBits > 0 {
		t.maxBits = min(uint(debug.KeyBits), packedBits)
	}
	if len(types) == 1 {
		t.single = codeSpace{typ: types[0], interned: true}
		return t
	}

	t.packed = &packedKeys{}
	for _, typ := range types {
		t.packed.cols = append(t.packed.cols, newCodeSpace(typ))
	}
	return t
}

// Len returns the number of groups.
func (t *Table) Len() int {
	if t.rows != nil {
		return t.rows.ids.Len()
	}
	if t.dense != nil {
		return len(t.dense.offsets)
	}
	return t.ids.Len()
}

// Bytes returns the memory that the table occupies.
func (t *Table) Bytes() int64 {
	if t.rows != nil {
		return t.rows.bytes()
	}
	if t.dense != nil {
		return t.dense.bytes()
	}
	n := t.ids.Bytes() + int64(8*cap(t.hashes)) + t.index.bytes() + t.single.bytes()
	if t.packed != nil {
		n += t.packed.bytes()
	}
	return n
}

// Hash returns the hash of a group's key. It depends on the values alone, so all tables agree on it. Only the upper 32
// bits are valid in a table of packed rows.
func (t *Table) Hash(g int32) uint64 {
	if t.rows != nil {
		return t.rows.ids.Hash(uint32(g))
	}
	if t.dense != nil {
		return t.dense.hash(g)
	}
	if len(t.types) == 1 {
		return t.ids.Hash(uint32(g))
	}
	return t.hashes[g]
}

// asIDs reinterprets group IDs, which are below 2^31, without copying.
func asIDs(groups []int32) []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(groups))), len(groups))
}

// Emit appends the keys of the listed groups to out, one builder per column.
func (t *Table) Emit(out []*batch.Builder, groups []int32) {
	switch {
	case t.dense != nil:
		t.dense.emit(out[0], groups)
	case t.rows != nil:
		for i := range out {
			t.rows.emit(out[i], i, groups)
		}
	case len(t.types) == 1:
		for _, g := range groups {
			emitKey(out[0], t.types[0], &t.ids, uint32(g))
		}
	case t.packed != nil:
		for i := range out {
			for _, g := range groups {
				t.packed.cols[i].emit(out[i], t.packed.fields[i].extract(t.ids.Key(uint32(g))))
			}
		}
	default:
		var buf [16]byte
		for _, g := range groups {
			emitEncoded(out, t.types, t.ids.Text(uint32(g), &buf))
		}
	}
}

// HasIndexWithin reports whether keys are found through a direct index of at most the given size.
func (t *Table) HasIndexWithin(slots int) bool {
	return t.index.slots != nil && len(t.index.slots) <= slots
}

// Partition lists the groups by width bits of their hash, after skipping the top skip bits.
func (t *Table) Partition(skip, width int) [][]int32 {
	shift, parts := uint(64-skip-width), uint64(1)<<width
	counts := make([]int, parts)
	for g := range t.Len() {
		counts[t.Hash(int32(g))>>shift&(parts-1)]++
	}

	out := make([][]int32, parts)
	all := make([]int32, t.Len())
	at := 0
	for p, n := range counts {
		out[p] = all[at : at : at+n]
		at += n
	}

	for g := range int32(t.Len()) {
		p := t.Hash(g) >> shift & (parts - 1)
		out[p] = append(out[p], g)
	}
	return out
}
