package rollup_test

import (
	"bytes"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/rollup"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/subject"
)

var (
	results = &schema.Table{ID: 1, Name: "labs", Codec: schema.CodecNone, Columns: []schema.Column{
		{ID: 1, Name: "test", Type: schema.TypeVarchar},
		{ID: 2, Name: "value", Type: schema.TypeDouble},
		{ID: 3, Name: "value__text", Type: schema.TypeVarchar},
	}}
	layout = rollup.Layout{Columns: []uint32{1, 2}, Words: []uint32{3}}
	entry  = schema.NewID()
)

// result has the columns of layout.Scanned.
type result [4]schema.Value

func batchOf(rows []result) *batch.Batch {
	b := &batch.Batch{Len: len(rows)}
	for k := range rows[0] {
		column := batch.NewBuilder(rows[0][k].Type, len(rows))
		for _, row := range rows {
			column.Value(row[k])
		}
		b.Cols = append(b.Cols, column.Finish())
	}
	return b
}

func describe(test, text, value schema.Value) string {
	return fmt.Sprint(test.Null, test.S, "/", text.Null, text.S, "/", value.Null, math.Float64bits(value.F))
}

// readBack returns the counts in a file, and its tests in their order.
func readBack(t *testing.T, data []byte) (counts map[string]int64, tests []string) {
	f, err := segment.Open(t.Context(), bytes.NewReader(data), int64(len(data)), "rollup")
	if err != nil {
		t.Fatal(err)
	}
	counts = map[string]int64{}
	for group := range f.RowGroups() {
		for page := range f.Pages(group) {
			var columns []*batch.Vector
			for _, id := range []uint32{1, 3, 2, schema.RollupCountID} {
				var chunk segment.ChunkReader
				chunk.Reset(f, group, f.Column(id))
				v, err := chunk.Page(page)
				if err != nil {
					t.Fatal(err)
				}
				columns = append(columns, v)
			}
			for row := range columns[0].Len {
				counts[describe(columns[0].Value(row), columns[1].Value(row), columns[2].Value(row))] += columns[3].Int64(row)
				tests = append(tests, columns[0].Value(row).S)
			}
		}
	}
	return counts, tests
}

func TestCountsEqualAPlainModel(t *testing.T) {
	noText := schema.NullValue(schema.TypeVarchar)
	texts := []schema.Value{noText, noText, schema.TextValue(""), schema.TextValue("=")}
	standIns := map[string]string{"Mr Secret": "plain", "Secret 5": "word", "word": "word"}
	for _, word := range slices.Sorted(maps.Keys(standIns)) {
		texts = append(texts, schema.TextValue(word))
	}
	numbers := []float64{0, 1.5, -7, math.Inf(1)}
	for seed := range uint64(20) {
		rng, counter, want := rand.New(rand.NewPCG(seed, 1)), rollup.NewCounter(results, layout), map[string]int64{}
		add := func(rows []result, sign int64) {
			counter.Add(batchOf(rows), sign)
			for _, row := range rows {
				if standIn, isWord := standIns[row[2].S]; isWord {
					row[2].S = standIn
				}
				want[describe(row[0], row[2], row[3])] += sign
			}
		}
		draw := func(tests string) (rows []result) {
			for range 1 + rng.IntN(3000) {
				row := result{
					schema.TextValue(fmt.Sprint(tests, rng.IntN(30))), schema.TextValue(entry.String()),
					texts[rng.IntN(len(texts))],
					{Type: schema.TypeDouble, F: numbers[rng.IntN(len(numbers))]},
				}
				if rng.IntN(9) == 0 {
					row[3] = schema.NullValue(schema.TypeDouble)
				}
				rows = append(rows, row)
			}
			return rows
		}
		kept, hidden := draw("T"), draw("HIDDEN")
		add(hidden, 1)
		add(kept, 1)
		add(hidden, -1)
		add(kept[:1+len(kept)/3], -1)
		maps.DeleteFunc(want, func(_ string, n int64) bool { return n == 0 })

		var file bytes.Buffer
		info, err := counter.Write(&file, entry, schema.NewID())
		if err != nil {
			t.Fatal(err)
		}
		got, tests := readBack(t, file.Bytes())
		if !maps.Equal(got, want) || info.Rows != int64(len(want)) || !slices.IsSorted(tests) {
			t.Fatalf("seed %d: %d rows, sorted %t\n got %v\nwant %v", seed, info.Rows, slices.IsSorted(tests), got, want)
		}
		if bytes.Contains(file.Bytes(), []byte("HIDDEN")) || bytes.Contains(file.Bytes(), []byte("Secret")) {
			t.Fatalf("seed %d: the file has a word, or a test without rows", seed)
		}
	}
}

func TestCountsBelowZeroAreRefused(t *testing.T) {
	counter := rollup.NewCounter(results, layout)
	text := schema.TextValue("K")
	counter.Add(batchOf([]result{{text, schema.TextValue(entry.String()), text, {Type: schema.TypeDouble}}}), -1)
	if _, err := counter.Write(&bytes.Buffer{}, entry, schema.NewID()); err == nil {
		t.Error("it has written a negative count")
	}
}

func TestStampFollowsTheEntriesOfItsSources(t *testing.T) {
	stamp := func(secret string, patientColumn uint32, entries ...[2]string) rollup.Stamp {
		var set subject.SetBuilder
		for _, e := range entries {
			set.Add(e[0], e[1])
		}
		test := &expr.Call{Name: expr.IsListed, Typ: schema.TypeBoolean, Operands: []expr.Expr{
			&expr.Column{Index: 0, Typ: schema.TypeVarchar}, &expr.Column{Index: 1, Typ: schema.TypeVarchar},
			&expr.Literal{Value: schema.TextValue(string(set.Set()))},
		}}
		wishes := rollup.WishesIn(test, []uint32{patientColumn, schema.VirtualSourceID}, secret)
		return wishes.StampOf([]schema.Part{{Source: "H1"}})
	}
	own, other, anywhere := [2]string{"H1", "P1"}, [2]string{"H2", "P2"}, [2]string{"", "P3"}

	if stamp("a", 1) != (rollup.Stamp{}) || stamp("a", 1, other) != (rollup.Stamp{}) {
		t.Error("a source without entries has a stamp")
	}
	if stamp("a", 1, own) != stamp("a", 1, other, own) {
		t.Error("another source's entry changes the stamp")
	}
	distinct := map[rollup.Stamp]bool{
		{}: true, stamp("a", 1, own): true, stamp("b", 1, own): true, stamp("a", 2, own): true,
		stamp("a", 1, own, anywhere): true, stamp("a", 1, anywhere): true, stamp("a", 1, [2]string{"H1", "P2"}): true,
	}
	if len(distinct) != 7 {
		t.Errorf("seven states have %d stamps", len(distinct))
	}
}
