package spill

import (
	"encoding/hex"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

func spillSample() *batch.Batch {
	out := &batch.Batch{Len: 3}
	for _, typ := range []schema.Type{
		schema.TypeInt64, schema.TypeVarchar, schema.TypeDouble, schema.DecimalType(30, 2), schema.TypeBoolean,
	} {
		b := batch.NewBuilder(typ, 3)
		b.Value(schema.Value{Type: typ, I: 1, F: 0.5, S: "text", W: decimal.FromInt64(7)})
		b.Value(schema.NullValue(typ))
		b.Value(schema.Value{Type: typ})
		out.Cols = append(out.Cols, b.Finish())
	}
	return out
}

// FuzzSpill decodes corrupt batches. The result must be an error or a readable batch, never a panic.
func FuzzSpill(f *testing.F) {
	f.Add(appendBatch(nil, spillSample()))
	f.Add(appendBatch(nil, &batch.Batch{Len: 5}))
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := decodeBatch(b)
		if err != nil || got.Len > len(b) {
			return
		}
		for _, c := range got.Cols {
			for i := range got.Len {
				c.Value(i)
			}
		}
	})
}

func TestBatchEncodingGolden(t *testing.T) {
	const want = "" +
		"0305050000010100010100000000000000000000000000000000000000000000000e00000101000104040000746578740b00" +
		"0001010001000000000000e03f000000000000000000000000000000000a1e02010100010000000000000000070000000000" +
		"0000000000000000000000000000000000000000000000000000000000000000000001000001010001010000000000000000" +
		"000000000000000000000000000000"
	if got := hex.EncodeToString(appendBatch(nil, spillSample())); got != want {
		t.Errorf("got %s", got)
	}
}
