package kernel_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

func TestMarkChanges(t *testing.T) {
	const rows = 300
	r := rand.New(rand.NewPCG(3, 29))
	flat := func(typ schema.Type, texts ...string) *batch.Vector {
		b, k := batch.NewBuilder(typ, rows), 0
		for range rows {
			if r.IntN(3) == 0 {
				k = r.IntN(4)
			}
			b.Value(schema.Value{
				Type: typ, I: int64(k), W: decimal.Int128{Hi: int64(k / 2), Lo: uint64(k % 2)},
				F: []float64{0, math.Copysign(0, -1), math.NaN(), 1}[k], S: append(texts, "", "a", "ab", "b")[k],
			})
		}
		return b.Finish()
	}
	const uuid = "00000000-0000-0000-0000-00000000000"
	coded := &batch.Vector{Type: schema.TypeInt64, Enc: batch.Dict, Len: rows}
	coded.Dict = &batch.Dictionary{Values: &batch.Vector{Type: coded.Type, Len: 4, I: []int64{7, 5, 3, 1}}}
	for _, k := range flat(schema.TypeInt64).I {
		coded.Codes = append(coded.Codes, int32(k))
	}

	for _, v := range []*batch.Vector{
		flat(schema.TypeInt64), flat(schema.TypeDouble), flat(schema.DecimalType(38, 0)), flat(schema.TypeVarchar), coded,
		batch.Numbers(flat(schema.TypeVarchar, "P001", "P002", "P003", "P004")),
		batch.UUIDsOf(flat(schema.TypeVarchar, uuid+"1", uuid+"2", uuid+"a", uuid+"b")),
	} {
		for range 2 {
			got := make([]byte, rows)
			got[17] = 1
			kernel.MarkChanges(got, v)
			for i := range rows {
				x, y := v.Value(i), v.Value(max(i-1, 0))
				if want := i == 17 || x.Null != y.Null || !x.Null && x.Compare(y) != 0; want != (got[i] == 1) {
					t.Fatalf("%v in encoding %d, row %d: %v after %v is marked %d", v.Type, v.Enc, i, x, y, got[i])
				}
			}
			v.Valid = make([]byte, rows) // the payloads of NULLs still differ
			for i := range v.Valid {
				v.Valid[i] = byte(r.IntN(2))
			}
		}
	}
}
