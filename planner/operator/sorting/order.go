package sorting

import (
	"bytes"
	"cmp"
	"encoding/binary"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// rowOrder is a total order: the sort keys, then every other column ascending. Rows that compare equal are identical,
// so the output is deterministic.
type rowOrder []fragment.SortKey

func newOrder(keys []fragment.SortKey, columns int) rowOrder {
	out := append(rowOrder(nil), keys...)
	used := make([]bool, columns)
	for _, k := range keys {
		used[k.Column] = true
	}
	for c := range columns {
		if !used[c] {
			out = append(out, fragment.SortKey{Column: c})
		}
	}
	return out
}

// compare orders row i of a and row j of b.
func (o rowOrder) compare(a *batch.Batch, i int, b *batch.Batch, j int) int {
	for _, k := range o {
		c := compareRows(a.Cols[k.Column], i, b.Cols[k.Column], j)
		if c == 0 {
			continue
		}
		if k.Desc {
			return -c
		}
		return c
	}
	return 0
}

func compareRows(a *batch.Vector, i int, b *batch.Vector, j int) int {
	if an, bn := a.IsNull(i), b.IsNull(j); an || bn {
		switch {
		case an && bn:
			return 0
		case an:
			return -1
		}
		return 1
	}

	switch a.Type.Class() {
	case schema.ClassBytes:
		return bytes.Compare(a.Bytes(i), b.Bytes(j))
	case schema.ClassInt128:
		return a.Int128(i).Cmp(b.Int128(j))
	case schema.ClassFloat64:
		return schema.CompareFloat(a.Float64(i), b.Float64(j))
	}

	if a.Type.Kind == schema.Uint64 {
		return cmp.Compare(uint64(a.Int64(i)), uint64(b.Int64(j)))
	}
	return cmp.Compare(a.Int64(i), b.Int64(j))
}

// normalKey is a prefix of a row's normalized key (package sortkey). It decides most comparisons of a merge without
// touching the columns.
type normalKey [3]uint64

const normalKeyBytes = 24

func (k *normalKey) compare(l *normalKey) int {
	for i := range k {
		if k[i] != l[i] {
			return cmp.Compare(k[i], l[i])
		}
	}
	return 0
}

// key builds a row's normal key with scratch, which it returns for the next row.
func (o rowOrder) key(b *batch.Batch, row int, scratch []byte) (key normalKey, _ []byte) {
	scratch = scratch[:0]
	for _, k := range o {
		if scratch = sortkey.AppendTruncated(scratch, b.Cols[k.Column], row, k.Desc,
			normalKeyBytes); len(scratch) >= normalKeyBytes {
			break
		}
	}

	var cut [normalKeyBytes]byte
	copy(cut[:], scratch)
	for i := range key {
		key[i] = binary.BigEndian.Uint64(cut[8*i:])
	}
	return key, scratch
}
