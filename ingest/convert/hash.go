package convert

import (
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// hash is segment.Hash for a freshly converted column, whose entry hashes are already known.
func (c *Converter) hash(v *batch.Vector, j int) (sum schema.ColumnHash, nulls int64) {
	switch nulls = countNulls(v); v.Enc {
	case batch.Dict:
		sum = sumEntries(c.coders[j].sums, v.Codes, v.Valid)
	case batch.Flat:
		sum = segment.HashValues(c.dense.NonNull(v, 0, v.Len))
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
