package scan_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"go.uber.org/goleak"
	"pgregory.net/rapid"
)

// A scan returns exactly those rows of the filter that sort before the bound, for any keys, readers and options.
func TestTopReturnsTheRowsBeforeItsBound(t *testing.T) {
	defer goleak.VerifyNone(t)
	rapid.Check(t, func(t *rapid.T) {
		w := drawFixture(t)
		if len(w.rows) == 0 {
			t.Skip("no row to be the bound")
		}
		filter, last := w.drawFilter(t), rapid.SampledFrom(w.rows).Draw(t, "bound")
		orEqual := rapid.Bool().Draw(t, "or equal")
		keys := rapid.SliceOfN(rapid.Custom(drawSortKey), 1, 3).Draw(t, "keys")

		w.top = &scan.TopN{}
		var values []schema.Value
		for _, k := range keys {
			w.top.Keys = append(w.top.Keys, expr.OrderKey{Expr: columnExpr(k.column), Desc: k.desc})
			if v := last[k.column]; k.nullsHigh {
				flag := &expr.Call{Name: "is null", Operands: []expr.Expr{columnExpr(k.column)}, Typ: schema.TypeBoolean}
				w.top.Keys = slices.Insert(w.top.Keys, len(values), expr.OrderKey{Expr: flag, Desc: k.desc})
				values = append(values, schema.BoolValue(v.Null))
			}
			values = append(values, last[k.column])
		}
		w.top.SetBound(values, orEqual)

		before := &fixture{rows: slices.DeleteFunc(slices.Clone(w.rows), func(r row) bool {
			c := compareByKeys(keys, r, last)
			return c > 0 || c == 0 && !orEqual
		})}
		for _, opt := range []scan.Options{{}, {NoPruning: true}, {NoDictionary: true}, {NoLateColumns: true}, {NoTop: true}} {
			want := before.expected(t, filter)
			if opt.NoTop {
				want = w.expected(t, filter)
			}
			got := runScan(t, w, filter, opt, rapid.IntRange(1, 3).Draw(t, "readers"))
			if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
				t.Fatalf("%+v: %d rows %q, want %d rows %q", opt, len(got), got, len(want), want)
			}
		}
	})
}

type sortKey struct {
	column          int
	desc, nullsHigh bool
}

func drawSortKey(t *rapid.T) sortKey {
	column := rapid.IntRange(0, len(scanColumns)-1).Draw(t, "column")
	return sortKey{column, rapid.Bool().Draw(t, "desc"), rapid.Bool().Draw(t, "nulls high")}
}

func compareByKeys(keys []sortKey, a, b row) int {
	for _, k := range keys {
		x, y := a[k.column], b[k.column]
		c := x.Compare(y)
		if k.desc != (k.nullsHigh && x.Null != y.Null) {
			c = -c
		}
		if c != 0 {
			return c
		}
	}
	return 0
}

// A top 10 begins at the end of a table whose key rises, even behind a key with few values, and then reads little else.
func TestTopReadsLittle(t *testing.T) {
	const rows = 40_000
	table := &schema.Table{ID: 3, Name: "top", Version: 1, Columns: []schema.Column{
		{ID: 1, Name: "few", Type: schema.TypeInt64},
		{ID: 2, Name: "many", Type: schema.TypeInt64},
	}}
	b := &batch.Batch{
		Len: rows, Cols: []*batch.Vector{{Type: schema.TypeInt64, Len: rows}, {Type: schema.TypeInt64, Len: rows}},
	}
	for i := range int64(rows) {
		b.Cols[0].I = append(b.Cols[0].I, i*2654435761%5)
		b.Cols[1].I = append(b.Cols[1].I, i)
	}

	var buf bytes.Buffer
	w := segment.NewWriter(&buf, segment.Options{Table: table, ID: schema.ID{1}, PageRows: 100, RowGroupRows: 4000})
	if err := w.Write(b); err != nil {
		t.Fatal(err)
	}

	info, err := w.Close()
	if err != nil {
		t.Fatal(err)
	}

	opener := &memoryOpener{files: map[schema.ID][]byte{{1}: buf.Bytes()}}
	for _, columns := range [][]int{{1}, {0, 1}} {
		top := &scan.TopN{}
		for _, c := range columns {
			top.Keys = append(top.Keys, expr.OrderKey{Expr: &expr.Column{Index: c, Typ: schema.TypeInt64}, Desc: true})
		}
		s, err := scan.New(opener, &scan.Request{
			Table: table, Columns: []uint32{1, 2}, Output: 2, Top: top,
			Segments: []schema.Segment{{ID: schema.ID{1}, Table: 3, Rows: info.Rows, Bytes: info.Bytes}},
		}, scan.Options{})
		if err != nil {
			t.Fatal(err)
		}

		r := s.Reader()
		if first, err := r.Next(t.Context()); err != nil || first.Cols[1].Int64(0) != rows-100 {
			t.Fatalf("keys %v: the first batch is not the last page: %v", columns, err)
		}
		bound := []schema.Value{schema.IntValue(schema.TypeInt64, 4), schema.IntValue(schema.TypeInt64, rows-50)}
		top.SetBound(bound[2-len(columns):], true)
		if more, err := drainQuietly(r); err != nil || more > 0 || s.Stats().RowsScanned != 100 {
			t.Errorf("keys %v: %d more rows, %v, %+v", columns, more, err, s.Stats())
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
