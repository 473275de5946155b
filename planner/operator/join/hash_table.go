package join

import (
	"bytes"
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

	ints       *intIndex // for a single integer key; replaces mask, slots and hashes
	mask       uint64
	slots      []int32 // group + 1
	hashes     []uint64
	groupStart []int32 // offsets into groupRows, plus a final sentinel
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
	size := 16
	for size < 2*t.rows {
		size *= 2
	}

	t.slots, t.mask = make([]int32, size), uint64(size-1)
	all := keyEvaluator{vecs: t.keys}
	hashes := all.hash(t.rows, nil)
	var leader []int32 // the first row of each group
	for r := range t.rows {
		if anyNull(t.keys, r) {
			groupOf[r] = -1
			continue
		}

		h := hashes[r]
		at := h & t.mask
		for {
			g := t.slots[at] - 1
			if g < 0 {
				g = int32(len(leader))
				leader, t.hashes = append(leader, int32(r)), append(t.hashes, h)
				t.slots[at] = g + 1
				groupOf[r] = g
				break
			}
			if t.hashes[g] == h && equalRows(t.keys, r, t.keys, int(leader[g])) {
				groupOf[r] = g
				break
			}
			at = (at + 1) & t.mask
		}
	}
	return len(leader)
}

func anyNull(keys []*batch.Vector, row int) bool {
	for _, v := range keys {
		if v.Valid != nil && v.IsNull(row) {
			return true
		}
	}
	return false
}

// find returns the group that matches a probe row, or -1.
func (t *hashTable) find(h uint64, keys []*batch.Vector, row int) int32 {
	if t.ints != nil {
		return t.ints.find(keys[0].Int64(row))
	}
	for at := h & t.mask; ; at = (at + 1) & t.mask {
		g := t.slots[at] - 1
		if g < 0 {
			return -1
		}
		if t.hashes[g] == h && equalRows(keys, row, t.keys, int(t.groupRows[t.groupStart[g]])) {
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
