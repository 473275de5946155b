package scan_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"pgregory.net/rapid"
)

// TestKeyFiltersKeepAllMatches checks that a join filter drops no matching row and that the predicate still applies.
func TestKeyFiltersKeepAllMatches(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := drawFixture(t)
		filter := w.drawFilter(t)
		column := slices.Index(scanColumns, rapid.SampledFrom([]uint32{1, 2, 4, 5, 6, 7}).Draw(t, "column"))
		has := map[schema.Value]bool{}
		for _, r := range w.rows {
			if !r[column].Null && rapid.IntRange(0, 3).Draw(t, "partner") == 0 {
				has[r[column]] = true
			}
		}

		values := batch.NewBuilder(scanTable.Columns[column].Type, 0)
		for v := range has {
			values.Value(v)
		}
		keys := values.Finish()
		set := kernel.NewKeySet(keys.I, nil)
		if keys.Type.Kind == schema.Varchar {
			set = kernel.NewTextKeySet(keys)
		}

		all := w.expected(t, filter)
		var want []string
		for _, r := range w.rows {
			if !r[column].Null && has[r[column]] {
				want = append(want, (&fixture{rows: []row{r}}).expected(t, filter)...)
			}
		}

		for _, opt := range []scan.Options{{}, {NoPruning: true}, {NoDictionary: true}, {NoLateColumns: true}} {
			told, never := &scan.KeyFilter{Column: column}, &scan.KeyFilter{Column: column}
			told.Set(set)
			w.keys = []*scan.KeyFilter{never, told}
			got := runScan(t, w, filter, opt, rapid.IntRange(1, 3).Draw(t, "readers"))
			w.keys = nil
			if _, ok := without(got, want); !ok {
				t.Fatalf("%+v: of %d rows with partners some are missing in %d rows", opt, len(want), len(got))
			}
			if _, ok := without(all, got); !ok {
				t.Fatalf("%+v: rows that do not pass the filter, or twice", opt)
			}
		}
	})
}

// TestKeyFiltersHideNoError scans with a product that overflows for some values, and a join filter without keys.
func TestKeyFiltersHideNoError(t *testing.T) {
	square, err := expr.NewCall("*", columnExpr(1), columnExpr(1))
	if err != nil {
		t.Fatal(err)
	}
	filter, err := expr.NewCall("<>", square, &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 4)})
	if err != nil {
		t.Fatal(err)
	}

	failed, spared := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		w, none := drawFixture(t), &scan.KeyFilter{Column: 1}
		none.Set(kernel.NewKeySet(nil, nil))
		none.SetValues([]schema.Value{})
		run := func(keys ...*scan.KeyFilter) (read int64, err error) {
			sc, err := scan.New(w.opener, &scan.Request{
				Table: scanTable, Columns: scanColumns, Output: 1, Filter: filter, Segments: w.segments, Keys: keys,
			}, scan.Options{})
			if err != nil {
				t.Fatal(err)
			}
			_, err = drain(sc.Reader())
			return sc.Stats().RowsScanned, errors.Join(err, sc.Close())
		}

		all, want := run()
		read, got := run(none)
		switch {
		case (got == nil) != (want == nil):
			t.Fatalf("with the filter %v, without it %v", got, want)
		case got != nil:
			failed++
		case read < all:
			spared++
		}
	})
	if failed == 0 || spared == 0 {
		t.Errorf("%d scans failed, and %d read fewer rows", failed, spared)
	}
}

// TestKeyFilterComesBack scans rows that all match, and then rows of which none does but whose bounds cannot tell.
func TestKeyFilterComesBack(t *testing.T) {
	const matching, total = 100_000, 1_000_000
	table := &schema.Table{ID: 3, Version: 1, Columns: []schema.Column{{ID: 1, Name: "n", Type: schema.TypeInt64}}}
	values := make([]int64, total)
	for i := range values {
		if values[i] = 2 * int64(i%matching); i >= matching {
			values[i]++
		}
	}

	var file bytes.Buffer
	id := schema.ID{1}
	w := segment.NewWriter(&file, segment.Options{Table: table, ID: id, Delivery: id})
	column := &batch.Vector{Type: schema.TypeInt64, Len: total, I: values}
	if err := w.Write(&batch.Batch{Cols: []*batch.Vector{column}, Len: total}); err != nil {
		t.Fatal(err)
	}
	info, err := w.Close()
	if err != nil {
		t.Fatal(err)
	}

	keys := &scan.KeyFilter{}
	keys.Set(kernel.NewKeySet(values[:matching], nil))
	parts := []schema.Part{{Delivery: id, Rows: total, Live: true}}
	sc, err := scan.New(&memoryOpener{files: map[schema.ID][]byte{id: file.Bytes()}}, &scan.Request{
		Table: table, Columns: []uint32{1}, Output: 1, Keys: []*scan.KeyFilter{keys},
		Segments: []schema.Segment{{ID: id, Table: table.ID, Delivery: id, Rows: total, Bytes: info.Bytes, Parts: parts}},
	}, scan.Options{})
	if err != nil {
		t.Fatal(err)
	}
	rows, err := drain(sc.Reader())
	if err = errors.Join(err, sc.Close()); err != nil || len(rows) < matching || len(rows) > total/3 {
		t.Errorf("%d rows, of which %d match: %v", len(rows), matching, err)
	}
}

// without removes some from all. It returns false if a row is missing.
func without(all, some []string) ([]string, bool) {
	counts := map[string]int{}
	for _, s := range all {
		counts[s]++
	}

	for _, s := range some {
		if counts[s]--; counts[s] < 0 {
			return nil, false
		}
	}

	var out []string
	for s, n := range counts {
		for range n {
			out = append(out, s)
		}
	}
	return out, true
}
