package join

import (
	"bytes"
	"math/bits"
	"runtime"
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// hashTable indexes the build side by key. Rows with equal keys form a group, which is found by open addressing. The
// table is read-only once built.
//
// For example, the keys [a b a c] may form the groups 0, 1 and 3. Once cols are arranged as [a a b c],
// groupStart is [0 2 3 3 4]; keys keep their order.
type hashTable struct {
	cols       []*batch.Vector
	keys       []*batch.Vector // flat
	rows       int
	hadNullKey bool // a row with a NULL key was dropped
	empty      bool // the build side has no rows in any partition

	ints   *intIndex      // for a single integer key; replaces the next two
	slots  []uint64       // the upper half of the hash, and group + 1 below it; a group is named after one of its rows
	packed [][]intern.Key // by key: its values, if all are short texts

	unique     bool        // every group has one row: group g is row g
	groupOf    []int32     // by row of keys; -1 for a NULL key
	groups     int         // a number above all groups
	groupStart []int32     // the first row of each group in cols, plus a final sentinel
	ranges     *rangeIndex // set if the rows of each group are sorted for the join's inequalities
	times      []uint64    // in an ASOF join, by row of cols: ranks that ascend within each group

	// For the filters of the probe side; see summarizeKeys.
	keySets  []func() *kernel.KeySet // by key
	extremes []extremes
}

// rowSplitter calls f for ranges that cover all rows of a table, possibly at the same time.
type rowSplitter func(f func(lo, hi int)) error

// buildIndex groups the rows by key.
func (t *hashTable) buildIndex(inParallel rowSplitter) error {
	t.groupOf = make([]int32, t.rows)
	if k := t.keys; len(k) == 1 && k[0].Type.Class() == schema.ClassInt64 {
		t.ints, t.groups = indexInts(k[0], t.groupOf)
		t.unique = t.groups == t.rows
		return nil
	}

	wayJoinHashes.Hit()
	t.slots, t.packed = make([]uint64, slotCount(t.rows)), make([][]intern.Key, len(t.keys))
	for i, v := range t.keys {
		if allShortTexts(v) {
			wayJoinPacked.Hit()
			t.packed[i] = make([]intern.Key, t.rows)
		}
	}

	if err := inParallel(t.packTexts); err != nil {
		return err
	}
	var groups atomic.Int64
	err := inParallel(func(lo, hi int) { groups.Add(t.insertRows(lo, hi)) })
	t.unique, t.groups = int(groups.Load()) == t.rows, t.rows
	return err
}

// insertRows sets the groups of a range of rows, and returns how many of them are new. Other goroutines may insert
// other rows meanwhile. A row with a NULL key matches nothing and gets group -1.
func (t *hashTable) insertRows(from, to int) (groups int64) {
	var k keyEvaluator
	for lo := from; lo < to; lo += prefetchRows {
		hi := min(lo+prefetchRows, to)
		k.vecs = k.vecs[:0]
		for _, v := range t.keys {
			k.vecs = append(k.vecs, v.Slice(lo, hi))
		}
		hashes := t.hash(&k, hi-lo, kernel.FirstRows(hi-lo))
		t.prefetch(hashes)
		for i, h := range hashes {
			g := t.insert(h, lo+i)
			t.groupOf[lo+i] = g
			groups += int64(bit(int(g) == lo+i))
		}
	}
	return groups
}

// insert returns the group of a build row.
func (t *hashTable) insert(h uint64, row int) int32 {
	if anyNull(t.keys, row) {
		return -1
	}
	for at := h; ; at++ {
		slot := &t.slots[at&uint64(len(t.slots)-1)]
		if atomic.LoadUint64(slot) == 0 && atomic.CompareAndSwapUint64(slot, 0, h>>32<<32|uint64(row+1)) {
			return int32(row)
		}
		if s := atomic.LoadUint64(slot); (s^h)>>32 == 0 && t.sameKeys(row, int(int32(s)-1)) {
			return int32(s) - 1
		}
	}
}

func (t *hashTable) sameKeys(i, j int) bool {
	for k, v := range t.keys {
		if p := t.packed[k]; p != nil && p[i] != p[j] || p == nil && !equalAt(v, i, v, j) {
			return false
		}
	}
	return true
}

// hash returns the hashes of the listed rows among n, indexed by row. It leaves their packed texts in k.
func (t *hashTable) hash(k *keyEvaluator, n int, rows []int32) []uint64 {
	k.hashes, k.packed = accum.Resize(k.hashes, n), accum.Grow(k.packed, len(k.vecs))
	if len(k.vecs) == 0 {
		clear(k.hashes)
	}
	for i, v := range k.vecs {
		if t.packed[i] == nil {
			k.hasher.Hash(k.hashes, v, rows, i > 0)
		} else {
			k.hashPacked(i, rows)
		}
	}
	return k.hashes
}

// slotCount sizes a table for n keys. Small ones are sparse, since in the cache collisions cost more than space.
func slotCount(n int) int { return 1 << bits.Len(uint(max(n+n/2, min(4*n, 1<<14)))|15) }

// prefetchRows is the number of rows whose slots are loaded ahead.
const prefetchRows = 512

// prefetch loads the first slot of each hash, and then the packed keys of the groups there that seem to match. Its
// loops have no branches, so that the cache misses overlap.
func (t *hashTable) prefetch(hashes []uint64) {
	var groups [prefetchRows]uint32
	for i, h := range hashes {
		s := atomic.LoadUint64(&t.slots[h&uint64(len(t.slots)-1)])
		groups[i%prefetchRows] = (uint32(s) - 1) & -uint32(bit(s != 0)&bit((s^h)>>32 == 0))
	}
	sum := uint64(0)
	for _, keys := range t.packed {
		for i := 0; keys != nil && i < len(hashes); i++ {
			sum += keys[groups[i%prefetchRows]][0]
		}
	}
	runtime.KeepAlive(sum)
}

func anyNull(keys []*batch.Vector, row int) bool {
	for _, v := range keys {
		if v.Valid != nil && v.IsNull(row) {
			return true
		}
	}
	return false
}

// lookup sets groups[r] to the group that matches each listed row r, or -1. No key of theirs may be NULL.
func (t *hashTable) lookup(groups []int32, k *keyEvaluator, rows []int32) {
	if t.ints != nil {
		t.ints.lookup(groups, k.vecs[0], rows)
		return
	}

	// Each step is a loop of its own, so that its cache misses overlap: the slots, then each column.
	hashes := t.hash(k, len(groups), rows)
	for part := range slices.Chunk(rows, prefetchRows) {
		t.findHashes(groups, hashes, part)
	}

	found, n := accum.Resize(k.found, len(rows)), 0 // positions in rows
	k.leaders = accum.Resize(k.leaders, len(rows))
	for i, r := range rows {
		found[n], k.leaders[n] = int32(i), groups[r]
		n += int(^groups[r] >> 31 & 1)
	}
	k.found, k.leaders = found[:n], k.leaders[:n]

	if !t.leadersMatch(k, rows) {
		for _, i := range k.found {
			groups[rows[i]] = t.find(hashes[rows[i]], k.vecs, int(rows[i]))
		}
	}
}

// leadersMatch reports whether all rows that were found by their hashes have the keys of their groups.
func (t *hashTable) leadersMatch(k *keyEvaluator, rows []int32) bool {
	k.foundRows = accum.Resize(k.foundRows, len(k.found))
	batch.Take(k.foundRows, rows, k.found)
	for i, v := range k.vecs {
		if t.packed[i] != nil && !equalPacked(k.packed[i], k.found, t.packed[i], k.leaders) ||
			t.packed[i] == nil && !allEqual(v, k.foundRows, t.keys[i].GatherInto(&k.candidates, k.leaders)) {
			return false
		}
	}
	return true
}

// findHashes sets groups[r] to the first group with the same upper half of the hash, or -1. All rows try their first
// slot, the undecided ones their second, and so on, which needs no branch on what a slot holds.
func (t *hashTable) findHashes(groups []int32, hashes []uint64, rows []int32) {
	var loaded [prefetchRows]uint64
	var undecided [prefetchRows]int32
	slots, mask := t.slots, uint64(len(t.slots)-1)
	for step := uint64(0); len(rows) > 0; step++ {
		for i, r := range rows {
			loaded[i%prefetchRows] = slots[(hashes[r]+step)&mask]
		}
		n := uint(0)
		for i, r := range rows {
			s := loaded[i%prefetchRows]
			groups[r], undecided[n%prefetchRows] = int32(s)-1, r
			n += bit(s != 0) & bit((s^hashes[r])>>32 != 0)
		}
		rows = undecided[:n]
	}
}

func bit(b bool) uint {
	if b {
		return 1
	}
	return 0
}

// allEqual reports whether the listed rows of v equal the rows of a flat vector.
func allEqual(v *batch.Vector, rows []int32, flat *batch.Vector) bool {
	if v.Type.Class() == schema.ClassInt64 && v.Enc != batch.Runs {
		return allIntsEqual(v, rows, flat.I[:len(rows)])
	}

	text := v.Type.Class() == schema.ClassBytes
	for i, r := range rows {
		switch {
		case text && v.Enc == batch.Flat:
			if !bytes.Equal(v.Data[v.Off[r]:v.Off[r+1]], flat.Data[flat.Off[i]:flat.Off[i+1]]) {
				return false
			}
		case !equalAt(v, int(r), flat, i):
			return false
		}
	}
	return true
}

func allIntsEqual(v *batch.Vector, rows []int32, want []int64) bool {
	differs := int64(0)
	switch v.Enc {
	case batch.Const:
		for _, x := range want {
			differs |= v.I[0] ^ x
		}
	case batch.Dict:
		entries, codes := v.Dict.Values.I, v.Codes
		for i, x := range want {
			differs |= entries[codes[rows[i]]] ^ x
		}
	default:
		for i, x := range want {
			differs |= v.I[rows[i]] ^ x
		}
	}
	return differs == 0
}

// find returns the group that matches a probe row, or -1.
func (t *hashTable) find(h uint64, keys []*batch.Vector, row int) int32 {
	for at := h; ; at++ {
		s := t.slots[at&uint64(len(t.slots)-1)]
		g := int32(s) - 1
		if s == 0 || (s^h)>>32 == 0 && equalRows(keys, row, t.keys, int(g)) {
			return g
		}
	}
}

func equalRows(a []*batch.Vector, i int, b []*batch.Vector, j int) bool {
	for k, v := range a {
		if !equalAt(v, i, b[k], j) {
			return false
		}
	}
	return true
}

// equalAt compares two payloads that are not NULL.
func equalAt(a *batch.Vector, i int, b *batch.Vector, j int) bool {
	switch a.Type.Class() {
	case schema.ClassInt64:
		return a.Int64(i) == b.Int64(j)
	case schema.ClassInt128:
		return a.Int128(i) == b.Int128(j)
	case schema.ClassFloat64:
		return kernel.FloatKey(a.Float64(i)) == kernel.FloatKey(b.Float64(j))
	}
	return bytes.Equal(a.Bytes(i), b.Bytes(j))
}
