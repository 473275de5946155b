package operator

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// joinTable is the build side by its keys: rows of equal keys form a group, a group is found through open addressing. It is
// read-only once made.
type joinTable struct {
	cols  []*batch.Vector // the build side's
	keys  []*batch.Vector // flat
	rows  int
	nulls bool // a row with a NULL key was left out
	empty bool // the whole side has no row

	ints   *intKeys // finds groups by the only key where that is a whole number, else
	mask   uint64
	slots  []int32 // group + 1
	hashes []uint64
	first  []int32 // per group: start of its rows in list; one more at the end
	list   []int32
	single bool // every group has one row, and group g is row list[g]
}

// newTable joins what the workers collected.
func (j *joining) newTable(parts []*joinBuild) (*joinTable, error) {
	types, keyAt := j.layout()
	t := &joinTable{}
	for _, p := range parts {
		t.rows += p.rows
		t.nulls = t.nulls || p.nulls
	}
	if t.rows > maxJoinRows {
		return nil, errs.New(errs.Limit, "memory-limit-exceeded", "one side of a join has %d rows that cannot be told apart by its keys", t.rows)
	}
	isKey := make([]bool, len(types))
	for _, at := range keyAt {
		isKey[at] = true
	}
	cols := make([]*batch.Vector, len(types))
	for i := range cols {
		all := parts[0].cols[i]
		for _, p := range parts[1:] {
			all.Take(p.cols[i])
		}
		if isKey[i] { // which is read in place
			cols[i] = all.FinishFlat()
		} else {
			cols[i] = all.Finish()
		}
	}
	for _, at := range keyAt {
		t.keys = append(t.keys, cols[at])
	}
	t.empty = t.rows == 0 && !t.nulls
	t.index()
	for i, c := range cols[:len(j.build.fields)] {
		if j.node.Kind.Pairs() && j.makes[len(j.probe.fields)+i] {
			c = coded(c)
		}
		t.cols = append(t.cols, c)
	}
	return t, j.run.stopped()
}

// index groups the rows by their keys.
func (t *joinTable) index() {
	groupOf := make([]int32, t.rows)
	groups := t.number(groupOf)
	t.single = groups == t.rows
	if t.single {
		t.list = everyRow(t.rows + 1)
		t.first, t.list = t.list, t.list[:t.rows]
		return
	}
	t.first = make([]int32, groups+1)
	for _, g := range groupOf {
		if g >= 0 {
			t.first[g+1]++
		}
	}
	for g := range groups {
		t.first[g+1] += t.first[g]
	}
	t.list = make([]int32, t.first[groups])
	fill := slices.Clone(t.first)
	for r, g := range groupOf {
		if g >= 0 {
			t.list[fill[g]] = int32(r)
			fill[g]++
		}
	}
}

// number says for each row which group it is of, in the order in which groups first appear.
func (t *joinTable) number(groupOf []int32) (groups int) {
	if k := t.keys; len(k) == 1 && k[0].Type.Class() == schema.ClassInt64 {
		t.ints, groups = indexInts(k[0], groupOf)
		return groups
	}
	return t.indexHashes(groupOf)
}

// indexHashes fills the slots, and says for each row which group it is of: -1 for one with a NULL key, which finds no partner.
func (t *joinTable) indexHashes(groupOf []int32) (groups int) {
	wayJoinHashes.Hit()
	size := 16
	for size < 2*t.rows {
		size *= 2
	}
	t.slots, t.mask = make([]int32, size), uint64(size-1)
	all := joinKeys{vecs: t.keys}
	hashes := all.hash(t.rows, nil)
	var leader []int32 // a row of each group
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

// find returns the group of a row of other keys, -1 for none.
func (t *joinTable) find(h uint64, keys []*batch.Vector, row int) int32 {
	if t.ints != nil {
		return t.ints.find(keys[0].Int64(row))
	}
	for at := h & t.mask; ; at = (at + 1) & t.mask {
		g := t.slots[at] - 1
		if g < 0 {
			return -1
		}
		if t.hashes[g] == h && equalRows(keys, row, t.keys, int(t.list[t.first[g]])) {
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
