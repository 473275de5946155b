package pipeline_test

import (
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/pipeline"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// TestLongTexts derives 80 MB of text from one batch. It must arrive in several batches, complete and in order, also
// through a sort and a filter.
func TestLongTexts(t *testing.T) {
	testtier.Integration(t, "takes long")
	const rows, times = 4000, 5000
	in := &fragment.Values{Types: []schema.Type{schema.TypeInt64}, Names: []string{"n"}}
	for i := range rows {
		in.Rows = append(in.Rows, []schema.Value{schema.IntValue(schema.TypeInt64, int64(1000+i))})
	}

	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	number := func(n int64) expr.Expr { return &expr.Literal{Value: schema.IntValue(schema.TypeInt64, n)} }
	n := &expr.Column{Name: "n", Typ: schema.TypeInt64}
	long := call("repeat", n, number(times))
	project := &fragment.Project{Input: in, Exprs: []expr.Expr{n, long}, Names: []string{"n", "long"}}
	for name, node := range map[string]fragment.Node{
		"projection": project,
		"sort":       &fragment.Sort{Input: project, Keys: []fragment.SortKey{{Column: 0}}, Limit: -1},
		"condition": &fragment.Project{
			Input: &fragment.Filter{
				Input: in, Cond: call("=", call("length", call("concat", long, n)), number(4*times+4)),
			},
			Exprs: []expr.Expr{n, long}, Names: []string{"n", "long"},
		},
	} {
		s, err := pipeline.Run(t.Context(), operator.Env{}, &fragment.Fragment{Root: node}, nil)
		if err != nil {
			t.Fatal(err)
		}

		next := int64(1000)
		for {
			b, err := s.Next(t.Context())
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if b == nil {
				break
			}

			b = b.Compact()
			if size := b.Cols[1].MemBytes(); size > 40<<20 {
				t.Errorf("%s: a batch of %d bytes", name, size)
			}

			for i := range b.Len {
				if b.Cols[0].Int64(i) != next || len(b.Cols[1].Bytes(i)) != 4*times {
					t.Fatalf("%s: row %d has %d bytes, want row %d",
						name, b.Cols[0].Int64(i), len(b.Cols[1].Bytes(i)), next)
				}
				next++
			}
		}

		if next != 1000+rows {
			t.Errorf("%s: the rows end at %d", name, next)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}
