package segment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// Hash sums the hashes of a vector's values and counts its NULLs. A dictionary's entries are hashed once each.
func Hash(v *batch.Vector) (sum schema.ColumnHash, nulls int64) {
	var dense encoding.Compactor
	switch {
	case v.AllNull():
		nulls = int64(v.Len)
	case v.Enc == batch.Dict:
		codes := dense.NonNull(v, 0, v.Len).Codes
		sum, nulls = hashCodes(v.Dict.Values, codes), int64(v.Len-len(codes))
	default:
		values := dense.NonNull(v.Flatten(), 0, v.Len)
		sum, nulls = HashValues(values), int64(v.Len-values.Len)
	}
	sum.AddTimes(schema.HashNull(), uint64(nulls))
	return sum, nulls
}

// hashCodes sums the hashes of the entries that codes refer to.
func hashCodes(entries *batch.Vector, codes []int32) (sum schema.ColumnHash) {
	if len(codes) < entries.Len {
		return HashValues(entries.Gather(codes))
	}

	counts := make([]uint64, entries.Len)
	for _, code := range codes {
		counts[code]++
	}
	var hasher batch.Hasher
	for k := 0; k < entries.Len; {
		for _, h := range hasher.Tile(entries, k) {
			sum.AddTimes(h, counts[k])
			k++
		}
	}
	return sum
}

// HashValues sums the hashes of a Flat vector without NULLs.
func HashValues(v *batch.Vector) (sum schema.ColumnHash) {
	var hasher batch.Hasher
	for k := 0; k < v.Len; {
		tile := hasher.Tile(v, k)
		sum.AddAll(tile)
		k += len(tile)
	}
	return sum
}
