package encoding

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/parquet-go/parquet-go/encoding/rle"
)

func TestParquetGoReadsCodesAndLevels(t *testing.T) {
	r, e := rand.New(rand.NewPCG(1, 2)), NewEncoder()
	for round := range 2000 {
		var codes []int32
		var valid []byte
		for range 1 + r.IntN(40) {
			code := r.Int32N(1 << (round % 25))
			for range []int{1, 1, 3, 1 + r.IntN(90)}[r.IntN(4)] {
				codes, valid = append(codes, code), append(valid, byte(code&1))
			}
		}

		raw, _ := e.EncodeCodes(codes)
		if got, err := new(rle.DictionaryEncoding).DecodeInt32(nil, raw); err != nil || !slices.Equal(got, codes) {
			t.Fatalf("codes %v became %v: %v", codes, got, err)
		}
		raw, _ = e.EncodeLevels(valid)
		if got, err := (&rle.Encoding{BitWidth: 1}).DecodeLevels(nil, raw); err != nil || !slices.Equal(got, valid) {
			t.Fatalf("levels %v became %v: %v", valid, got, err)
		}
	}
}

func TestInternAllNonNullMatchesMap(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	var dense Compactor
	for _, typ := range []schema.Type{schema.TypeInt64, schema.TypeDouble, schema.TypeVarchar} {
		d := NewDictBuilder(typ)
		for _, distinct := range []int64{1, 300, 1 << 40, 9000} {
			v := &batch.Vector{Type: typ, Len: 40_000, Off: []uint32{0}}
			seen, want := map[int64]int32{}, []int32{}
			for range v.Len {
				x, valid := r.Int64N(distinct), byte(min(1, r.IntN(9)))
				v.I, v.F, v.Data = append(v.I, x<<23), append(v.F, float64(x)), strconv.AppendInt(v.Data, x, 10)
				if v.Off, v.Valid = append(v.Off, uint32(len(v.Data))), append(v.Valid, valid); valid == 0 {
					continue
				}
				if _, ok := seen[x]; !ok {
					seen[x] = int32(len(seen))
				}
				want = append(want, seen[x])
			}

			d.Reset(typ)
			v = dense.NonNull(v, 0, v.Len)
			got := make([]int32, v.Len)
			if d.InternAll(got, v); !slices.Equal(got, want) {
				t.Fatalf("%s, %d values: wrong codes", typ, distinct)
			}
			if n := d.EstimateDistinct(v); max(n-len(seen), len(seen)-n) > len(seen)/100 {
				t.Errorf("%s: estimated %d distinct values of %d", typ, n, len(seen))
			}
		}
	}
}
