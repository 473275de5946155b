// Package batchtest draws batches for the property tests of the formats that carry them.
//
// Test it with: make test PKG='./storage/batch ./planner/encode'
package batchtest

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"pgregory.net/rapid"
)

var types = []schema.Type{
	schema.TypeBoolean,
	{Kind: schema.Int8},
	{Kind: schema.Int16},
	schema.TypeInt32, schema.TypeInt64,
	{Kind: schema.Uint8},
	{Kind: schema.Uint16},
	{Kind: schema.Uint32},
	schema.TypeUint64, schema.DecimalType(9, 2), schema.DecimalType(38, 10), schema.TypeDouble, schema.TypeDate,
	schema.TypeTimestamp,
	schema.TypeTime, schema.TypeVarchar, schema.TypeJSON, schema.TypeBinary, schema.TypeNull,
}

func drawCell(t *rapid.T, typ schema.Type) schema.Value {
	if typ.Kind == schema.Null || rapid.IntRange(0, 3).Draw(t, "null") == 0 {
		return schema.NullValue(typ)
	}

	switch typ.Class() {
	case schema.ClassBytes:
		return schema.Value{Type: typ, S: rapid.StringN(0, 20, 40).Draw(t, "s")}
	case schema.ClassFloat64:
		return schema.FloatValue(rapid.Float64().Draw(t, "f"))
	case schema.ClassInt128:
		return schema.Value{
			Type: typ, W: decimal.Int128{Hi: rapid.Int64().Draw(t, "hi"), Lo: rapid.Uint64().Draw(t, "lo")},
		}
	}

	x := rapid.Int64().Draw(t, "i")
	switch typ.Kind {
	case schema.Boolean:
		x &= 1
	case schema.Int8:
		x = int64(int8(x))
	case schema.Int16:
		x = int64(int16(x))
	case schema.Int32, schema.Date:
		x = int64(int32(x))
	case schema.Uint8:
		x = int64(uint8(x))
	case schema.Uint16:
		x = int64(uint16(x))
	case schema.Uint32:
		x = int64(uint32(x))
	}
	return schema.IntValue(typ, x)
}

// Draw draws rows of every type, with and without a selection, and the values of each column.
func Draw(t *rapid.T) (*batch.Batch, []batch.Field, [][]schema.Value) {
	n := rapid.IntRange(0, 20).Draw(t, "rows")
	b := &batch.Batch{Len: n}
	var fields []batch.Field
	var want [][]schema.Value
	for i := range n {
		if rapid.Bool().Draw(t, "alive") {
			b.Sel = append(b.Sel, int32(i))
		}
	}

	if len(b.Sel) == n {
		b.Sel = nil
	} else if b.Sel == nil {
		b.Sel = []int32{}
	}

	for _, typ := range types {
		fields = append(fields, batch.Field{Name: typ.String(), Type: typ})
		col := batch.NewBuilder(typ, n)
		var vals []schema.Value
		for range n {
			v := drawCell(t, typ)
			vals = append(vals, v)
			col.Value(v)
		}
		want = append(want, vals)
		b.Cols = append(b.Cols, col.Finish())
	}
	return b, fields, want
}

// SameRows compares the selected rows of b with the decoded ones.
func SameRows(t *rapid.T, got, b *batch.Batch, fields []batch.Field, want [][]schema.Value) {
	if got.Len != b.NumSelected() {
		t.Fatalf("%d rows, want %d", got.Len, b.NumSelected())
	}
	for c := range fields {
		for k := range got.Len {
			row := k
			if b.Sel != nil {
				row = int(b.Sel[k])
			}
			if g, w := got.Cols[c].Value(k), want[c][row]; g != w && !(math.IsNaN(g.F) && math.IsNaN(w.F)) {
				t.Fatalf("%s row %d: got %#v, want %#v", fields[c].Name, row, g, w)
			}
		}
	}
}
