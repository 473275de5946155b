package segment

import (
	"bytes"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// FuzzDecodeIndex bypasses the checksums, which FuzzOpen rarely gets past, to decode index bodies, statistics and page
// directories. Nothing may panic or allocate out of proportion to the input.
func FuzzDecodeIndex(f *testing.F) {
	var file bytes.Buffer
	t := &schema.Table{
		ID: 1, Columns: []schema.Column{
			{ID: 1, Name: "a", Type: schema.TypeVarchar}, {ID: 2, Name: "b", Type: schema.TypeInt64},
		},
	}
	w := NewWriter(&file, Options{Table: t, PageRows: 2})
	b := batch.NewBuilder(schema.TypeVarchar, 5)
	n := batch.NewBuilder(schema.TypeInt64, 5)
	for i := range 5 {
		b.Text("x")
		n.Int64(int64(i))
	}

	if err := w.Write(&batch.Batch{Cols: []*batch.Vector{b.Finish(), n.Finish()}, Len: 5}); err != nil {
		f.Fatal(err)
	}
	if _, err := w.Close(); err != nil {
		f.Fatal(err)
	}

	raw := w.index.append(nil)
	f.Add(raw[:len(raw)-indexTailBytes])
	f.Fuzz(func(t *testing.T, body []byte) {
		_, _ = decodeStatsBody(body, len(body)%2 == 1)
		x, err := decodeIndex(body, 1<<20)
		if err != nil {
			return
		}
		for _, g := range x.groups {
			for i, c := range g.chunks {
				_, _ = c.decodePages(nil, x.columns[i].Type, g.rows, x.pageRows)
			}
		}
	})
}
