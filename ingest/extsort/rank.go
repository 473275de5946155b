package extsort

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// ranks returns the sort position of each dictionary entry.
func ranks(d *batch.Dictionary) []uint64 {
	v := d.Values
	order := make([]int32, v.Len)
	for i := range order {
		order[i] = int32(i)
	}

	if v.Type.Class() == schema.ClassBytes {
		slices.SortFunc(order, func(a, b int32) int {
			return bytes.Compare(v.Data[v.Off[a]:v.Off[a+1]], v.Data[v.Off[b]:v.Off[b+1]])
		})
	} else {
		keys := make([]uint64, v.Len)
		normalizeKeys(keys, v, nil)
		slices.SortFunc(order, func(a, b int32) int { return cmp.Compare(keys[a], keys[b]) })
	}

	out := make([]uint64, v.Len)
	for rank, code := range order {
		out[code] = uint64(rank)
	}
	return out
}
