package segment_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/testtier"
)

func TestSubjectFilter(t *testing.T) {
	money, _ := schema.ParseType("DECIMAL(12,2)")
	many := testtier.Size(t, 6000, 30_000)
	for _, typ := range []schema.Type{schema.TypeVarchar, schema.TypeInt64, money} {
		person := func(n int) schema.Value {
			if typ == schema.TypeVarchar {
				return schema.TextValue(fmt.Sprintf(" P%07d", n))
			}
			return schema.IntValue(typ, int64(n))
		}
		for _, size := range []struct{ rows, people, group int }{{2, 2, 0}, {9000, 40, 0}, {many, many, 100}} {
			var file bytes.Buffer
			table := &schema.Table{ID: 1, Columns: []schema.Column{{ID: 1, Name: "patient", Type: typ}}}
			w := segment.NewWriter(&file, segment.Options{Table: table, SubjectFilter: 1, RowGroupRows: size.group})
			column := batch.NewBuilder(typ, size.rows)
			for row := range size.rows {
				column.Append(batch.NewConst(person(row%size.people), 1), nil)
			}
			err := w.Write(&batch.Batch{Len: size.rows, Cols: []*batch.Vector{column.Finish()}})
			if _, closing := w.Close(); cmp.Or(err, closing) != nil {
				t.Fatal(err, closing)
			}
			checkSubjectFilter(t, file.Bytes(), size.people, person)
		}
	}
}

func checkSubjectFilter(t *testing.T, file []byte, people int, person func(int) schema.Value) {
	t.Helper()
	var requests atomic.Int64
	remote := &prefetch.Object{Pool: prefetch.NewPool(8 << 20), Context: t.Context()}
	remote.Fetch = func(_ context.Context, p []byte, offset int64) (int, error) {
		requests.Add(1)
		return copy(p, file[offset:]), nil
	}
	f, err := segment.Open(t.Context(), remote, int64(len(file)), "cold")
	if err != nil {
		t.Fatal(err)
	}
	holds := func(first, n int) bool {
		var probes []uint64
		for i := range n {
			probes = append(probes, segment.ProbeOf(person(first+i)))
		}
		may, err := f.MayHoldSubjects(t.Context(), probes)
		if err != nil {
			t.Fatal(err)
		}
		return may
	}

	if holds(people, 1) || requests.Load() > 3 {
		t.Errorf("an absent person costs %d requests in %d row groups", requests.Load(), f.RowGroups())
	}
	for n := range people {
		if !holds(n, 1) {
			t.Fatalf("the filter of %d people lacks %v", people, person(n))
		}
	}
	const cohorts, cohort = 400, 1000
	falseHits := 0
	for i := range cohorts {
		if holds(people+i*cohort, cohort) {
			falseHits++
		}
	}
	if falseHits > cohorts*cohort*segment.SubjectFalseHits {
		t.Errorf("%d false hits among %d absent people", falseHits, cohorts*cohort)
	}
}
