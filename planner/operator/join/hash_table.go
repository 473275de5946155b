package join

import (
	"bytes"
	"math/bits"
	"runtime"
	"slices"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// hashTable indexes the build side by key. Rows with equal keys form a group, which is found by open addressing. The
// table is read-only once built.
//
// For example, the keys [a b a c] give groupRows = [0 2 1 3] and groupStart = [0 2 3 4].
type hashTable struct {
	cols       []*batch.Vector
	keys       []*batch.Vector // flat
	rows       int
	hadNullKey bool // a row with a NULL key was dropped
	empty      bool // the build side has no rows in any partition

	ints       *intIndex // for a single integer key; replaces slots
	slots      []uint64  // the upper half of the hash, and group + 1 below it
	groupStart []int32   // offsets into groupRows, plus a final sentinel
	groupRows  []int32
	unique     bool // every group has one row: group g is row groupRows[g]
}

// buildIndex groups the rows by key.
func (t *hashTable) buildIndex() {
	groupOf := make([]int32, t.rows)
	groups := t.assignGroups(groupOf)
	t.unique = groups == t.rows
	if t.unique {
		t.groupRows = operator.AllRows(t.rows + 1)
		t.groupStart, t.groupRows = t.groupRows, t.groupRows[:t.rows]
		return
	}

	t.groupStart = make([]int32, groups+1)
	for _, g := range groupOf {
		if g >= 0 {
			t.groupStart[g+1]++
		}
	}

	for g := range groups {
		t.groupStart[g+1] += t.groupStart[g]
	}

	t.groupRows = make([]int32, t.groupStart[groups])
	fill := slices.Clone(t.groupStart)
	for r, g := range groupOf {
		if g >= 0 {
			t.groupRows[fill[g]] = int32(r)
			fill[g]++
		}
	}
}

// assignGroups sets the group of each row. Groups are numbered in order of first appearance.
func (t *hashTable) assignGroups(groupOf []int32) (groups int) {
	if k := t.keys; len(k) == 1 && k[0].Type.Class() == schema.ClassInt64 {
		t.ints, groups = indexInts(k[0], groupOf)
		return groups
	}
	return t.indexHashes(groupOf)
}

// indexHashes is assignGroups for general keys. A row with a NULL key matches nothing and gets group -1.
func (t *hashTable) indexHashes(groupOf []int32) (groups int) {
	wayJoinHashes.Hit()
	t.slots = make([]uint64, slotCount(t.rows))
	all, mask := keyEvaluator{vecs: t.keys}, uint64(len(t.slots)-1)
	hashes := all.hash(t.rows, nil)
	var leader []int32 // the first row of each group
	for r, h := range hashes {
		if r%prefetchRows == 0 {
			t.prefetch(hashes[r:min(r+prefetchRows, t.rows)])
		}
		if anyNull(t.keys, r) {
			groupOf[r] = -1
			continue
		}

		for at := h; ; at++ {
			s := &t.slots[at&mask]
			if *s == 0 {
				leader = append(leader, int32(r))
				*s = h>>32<<32 | uint64(len(leader))
			} else if (*s^h)>>32 != 0 || !equalRows(t.keys, r, t.keys, int(leader[int32(*s)-1])) {
				continue
			}
			groupOf[r] = int32(*s) - 1
			break
		}
	}
	return len(leader)
}

// slotCount sizes a table for n keys. Small ones are sparse, since in the cache collisions cost more than space.
func slotCount(n int) int { return 1 << bits.Len(uint(max(n+n/2, min(4*n, 1<<14)))|15) }

// prefetchRows is the number of rows whose slots are loaded ahead.
const prefetchRows = 512

// prefetch loads the first slot of each hash in a loop without branches, so that the cache misses overlap.
func (t *hashTable) prefetch(hashes []uint64) {
	sum := uint64(0)
	for _, h := range hashes {
		sum += t.slots[h&uint64(len(t.slots)-1)]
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

	// Each step is a loop of its own, so that its cache misses overlap: slots, first rows, then each column.
	hashes := k.hash(len(groups), rows)
	k.found, k.leaders = k.found[:0], k.leaders[:0]
	for part := range slices.Chunk(rows, prefetchRows) {
		t.findHashes(groups, hashes, part)
	}
	for _, r := range rows {
		if g := groups[r]; g >= 0 {
			if !t.unique {
				g = t.groupRows[t.groupStart[g]]
			}
			k.found, k.leaders = append(k.found, r), append(k.leaders, g)
		}
	}
	for i, v := range k.vecs {
		if !allEqual(v, k.found, t.keys[i].GatherInto(&k.candidates, k.leaders)) {
			for _, r := range k.found {
				groups[r] = t.find(hashes[r], k.vecs, int(r))
			}
			return
		}
	}
}

// findHashes sets groups[r] to the first group with the same upper half of the hash, or -1.
func (t *hashTable) findHashes(groups []int32, hashes []uint64, rows []int32) {
	var first [prefetchRows]uint64
	slots, mask := t.slots, uint64(len(t.slots)-1)
	for i, r := range rows {
		first[i] = slots[hashes[r]&mask]
	}
	for i, r := range rows {
		s, h := first[i], hashes[r]
		for at := h + 1; s != 0 && (s^h)>>32 != 0; at++ {
			s = slots[at&mask]
		}
		groups[r] = int32(s) - 1
	}
}

// allEqual reports whether the listed rows of v equal the rows of a flat vector.
func allEqual(v *batch.Vector, rows []int32, flat *batch.Vector) bool {
	text := v.Type.Class() == schema.ClassBytes
	for i, r := range rows {
		switch {
		case text && v.Enc == batch.Flat:
			if !bytes.Equal(v.Data[v.Off[r]:v.Off[r+1]], flat.Data[flat.Off[i]:flat.Off[i+1]]) {
				return false
			}
		case flat.I != nil && v.Enc == batch.Flat:
			if v.I[r] != flat.I[i] {
				return false
			}
		case !equalAt(v, int(r), flat, i):
			return false
		}
	}
	return true
}

// find returns the group that matches a probe row, or -1.
func (t *hashTable) find(h uint64, keys []*batch.Vector, row int) int32 {
	for at := h; ; at++ {
		s := t.slots[at&uint64(len(t.slots)-1)]
		g := int32(s) - 1
		if s == 0 || (s^h)>>32 == 0 && equalRows(keys, row, t.keys, int(t.groupRows[t.groupStart[g]])) {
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
