package segment

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// longTexts returns rows that cycle through a dictionary of 100 KB strings.
func longTexts(first, entries, rows int) *batch.Vector {
	words := batch.NewBuilder(schema.TypeVarchar, entries)
	for i := range entries {
		words.Text(strings.Repeat(string(rune('a'+(first+i)%26)), 100_000+first+i))
	}
	v := &batch.Vector{
		Type: schema.TypeVarchar, Enc: batch.Dict, Len: rows, Codes: make([]int32, rows),
		Dict: &batch.Dictionary{Values: words.Finish()},
	}
	for i := range v.Codes {
		v.Codes[i] = int32(i % entries)
	}
	return v
}

// TestLongTextsThatRepeat writes a few long strings shared by thousands of rows, then overflows the dictionary. The
// writer must not expand the shared strings.
func TestLongTextsThatRepeat(t *testing.T) {
	testtier.Integration(t, "takes long")
	table := &schema.Table{
		ID: 1, Name: "t", Version: 1, Codec: schema.CodecZstd,
		Columns: []schema.Column{{ID: 1, Name: "report", Type: schema.TypeVarchar}},
	}
	for name, plain := range map[string]int{"coded": 0, "flat": 1} {
		var file bytes.Buffer
		w := NewWriter(&file, Options{Table: table, ID: schema.NewID(), Delivery: schema.NewID()})
		if plain > 0 {
			w.columns[0].dictEncoded = false
		}

		rows, want := 0, schema.ColumnHash{}
		for _, v := range []*batch.Vector{longTexts(0, 5, 2000), longTexts(5, 170, 170), longTexts(0, 5, 100)} {
			if plain > 0 && v.Len > 1000 {
				v = v.Slice(0, 1000)
			}
			for row := range v.Len {
				want.Add(schema.HashBytes(v.Bytes(row)))
			}
			rows += v.Len
			if err := w.Write(&batch.Batch{Len: v.Len, Cols: []*batch.Vector{v}}); err != nil {
				t.Fatal(err)
			}
			if held := cap(w.columns[0].flat.Data); held > 2*maxExpandedBytes {
				t.Fatalf("%s: %d bytes of texts are held for %d rows", name, held, rows)
			}
		}

		if _, err := w.Close(); err != nil {
			t.Fatal(err)
		}

		f, err := Open(context.Background(), bytes.NewReader(file.Bytes()), int64(file.Len()), "t")
		if err != nil {
			t.Fatal(err)
		}

		hashes, n, err := f.HashColumns(context.Background(), 1)
		if err != nil || n != int64(rows) || hashes[0] != want {
			t.Fatalf("%s: %d rows of %d came back (%v)", name, n, rows, err)
		}
	}
}
