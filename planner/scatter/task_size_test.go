package scatter_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// filteredStore returns some batches for each segment, whose rows all hold the segment's number.
type filteredStore struct {
	cold      bool
	batchesOf func(segment int64) int
	scans     atomic.Int64
}

func (s *filteredStore) IsCold(*schema.Segment) bool { return s.cold }

func (s *filteredStore) Scan(_ context.Context, req *scan.Request) (scan.Scan, error) {
	s.scans.Add(1)
	out := &fakeScan{}
	for _, seg := range req.Segments {
		number := int64(seg.ID[15])
		column := batch.NewConst(schema.IntValue(schema.TypeInt64, number), batch.MaxRows)
		for range s.batchesOf(number) {
			out.batches = append(out.batches, &batch.Batch{Len: column.Len, Cols: []*batch.Vector{column}})
		}
	}
	return out, nil
}

func TestFilteringTasksFollowTheirOutput(t *testing.T) {
	const segments = 100
	few := func(int64) int { return 1 }
	manyAtTheEnd := func(segment int64) int { return 1 + int(segment/90)*300_000/batch.MaxRows }
	for name, c := range map[string]struct {
		store       *filteredStore
		least, most int64
	}{
		"cold":          {&filteredStore{cold: true, batchesOf: few}, 4, 4},
		"local":         {&filteredStore{batchesOf: few}, 8, 50},
		"a wrong guess": {&filteredStore{cold: true, batchesOf: manyAtTheEnd}, 40, 60},
	} {
		place := func(s *schema.Segment) int { return int(s.ID[15]) % 2 }
		nodes := scatter.NewLoopback(operator.Env{Storage: c.store, TempDir: t.TempDir()}, place, "a", "b")
		leaf := &fragment.Scan{
			Table:   &schema.Table{ID: 1, Columns: []schema.Column{{ID: 1, Name: "n", Type: schema.TypeInt64}}},
			Columns: []uint32{1}, Output: 1, Source: syntheticSegments(segments),
			Filter: &expr.Literal{Value: schema.IntValue(schema.TypeBoolean, 1)},
		}
		over := scatter.New(scatter.Config{Local: nodes.Local(), Cluster: nodes})
		result, err := over.Run(t.Context(), plan(&fragment.Receive{Stage: 1, Output: leaf.Fields()}, leaf))
		if err != nil {
			t.Fatal(err)
		}

		got, want := make([]int, segments), make([]int, segments)
		for i := range want {
			want[i] = c.store.batchesOf(int64(i)) * batch.MaxRows
		}
		err = operator.Drain(t.Context(), result, func(b *batch.Batch) error {
			for i := range b.Len {
				got[b.Cols[0].Int64(i)]++
			}
			return nil
		})
		result.Close()
		if scans := c.store.scans.Load(); err != nil || !slices.Equal(got, want) || scans < c.least || scans > c.most {
			t.Errorf("%s: %d scans returned %v, %v", name, scans, got, err)
		}
	}
}
