package spill

import (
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
		b.Value(schema.Value{Type: typ, I: 1, F: 0.5, S: "text", W: decimal.FromInt64(-7)})
		b.Value(schema.NullValue(typ))
		b.Value(schema.Value{Type: typ})
		out.Cols = append(out.Cols, b.Finish())
	}
	entries := &batch.Vector{Type: schema.TypeVarchar, Len: 1, Off: []uint32{0, 2}, Data: []byte("HB")}
	coded := batch.Vector{Type: schema.TypeVarchar, Len: 3, Valid: []byte{1, 0, 1}}
	numbered := coded
	coded.Enc, coded.Dict, coded.Codes = batch.Dict, &batch.Dictionary{Values: entries}, make([]int32, 3)
	numbered.Enc, numbered.Digits = batch.Numbered, &batch.Digits{Prefix: "P", Width: 4}
	numbered.N = []uint32{7, 0, 999}
	out.Cols = append(out.Cols, &coded, &numbered)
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

func TestBatchKeepsValuesAndEncodings(t *testing.T) {
	want := spillSample()
	got, err := decodeBatch(appendBatch(nil, want))
	if err != nil {
		t.Fatal(err)
	}
	for c, v := range want.Cols {
		for row := range want.Len {
			if back := got.Cols[c]; back.Enc != v.Enc || back.Value(row) != v.Value(row) {
				t.Errorf("column %d has %v in encoding %d, want %v", c, back.Value(row), back.Enc, v.Value(row))
			}
		}
	}
}
