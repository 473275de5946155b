package convert

import (
	"math/bits"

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
		sum, nulls = hashValues(values), int64(v.Len-values.Len)
	}
	sum.AddTimes(schema.HashNull(), uint64(nulls))
	return sum, nulls
}

// hash is Hash for a freshly converted column, whose entry hashes are already known.
func (c *Converter) hash(v *batch.Vector, j int) (sum schema.ColumnHash, nulls int64) {
	switch nulls = countNulls(v); v.Enc {
	case batch.Dict:
		sum = sumEntries(c.coders[j].sums, v.Codes, v.Valid)
	case batch.Flat:
		sum = hashValues(c.dense.NonNull(v, 0, v.Len))
	}
	sum.AddTimes(schema.HashNull(), uint64(nulls))
	return sum, nulls
}

// sumEntries adds the hashes that the codes of non-NULL rows refer to.
func sumEntries(entries []schema.ColumnHash, codes []int32, valid []byte) schema.ColumnHash {
	var hi, lo, carry uint64
	if valid == nil {
		for _, code := range codes {
			lo, carry = bits.Add64(lo, entries[code].Lo, 0)
			hi, _ = bits.Add64(hi, entries[code].Hi, carry)
		}
	}
	for i, ok := range valid {
		h, mask := entries[codes[i]], -uint64(ok)
		lo, carry = bits.Add64(lo, h.Lo&mask, 0)
		hi, _ = bits.Add64(hi, h.Hi&mask, carry)
	}
	return schema.ColumnHash{Hi: hi, Lo: lo}
}

// hashCodes sums the hashes of the entries that codes refer to.
func hashCodes(entries *batch.Vector, codes []int32) (sum schema.ColumnHash) {
	if len(codes) < entries.Len {
		return hashValues(entries.Gather(codes))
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

// hashValues sums the hashes of a Flat vector without NULLs.
func hashValues(v *batch.Vector) (sum schema.ColumnHash) {
	var hasher batch.Hasher
	for k := 0; k < v.Len; {
		tile := hasher.Tile(v, k)
		sum.AddAll(tile)
		k += len(tile)
	}
	return sum
}
