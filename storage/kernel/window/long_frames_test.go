package window_test

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// variedColumn has many values, each of them several times, and a few NULLs and outliers.
func variedColumn(r *rand.Rand, t schema.Type, n int) *batch.Vector {
	b, values := batch.NewBuilder(t, n), int64(1+r.IntN(n))
	for range n {
		switch x := r.Int64N(values) - values/3; {
		case r.IntN(20) == 0:
			b.Null()
		case t.Class() == schema.ClassInt64:
			b.Int64(x)
		case t.Class() == schema.ClassInt128:
			b.Int128(decimal.MulInt64(x, 1e18))
		case r.IntN(3000) == 0:
			b.Float64([]float64{1e40, 1e-40, math.Copysign(0, -1)}[r.IntN(3)])
		default:
			b.Float64(float64(x) / 7)
		}
	}
	return b.Finish()
}

// Frames that are longer than a batch of them, in partitions of many batches, give what the plain aggregate does.
func TestLongFramesAgainstTwin(t *testing.T) {
	rows, split := testtier.Scaled(24_000), testtier.Scaled(3000) // of two partitions
	r := rand.New(rand.NewPCG(4, 1))
	types := []schema.Type{schema.DecimalType(12, 3), schema.DecimalType(30, 2), schema.TypeDouble}
	names := []string{"median", "percentile_cont", "percentile_disc", "mode", "stddev_samp", "corr", "kurtosis", "sum"}
	for i := range max(len(names), testtier.Scaled(3*len(types)*len(names))) {
		spec := resolveAny(t, names[i%len(names)], types[i%len(types)], r)
		var args []*batch.Vector
		for _, typ := range spec.Args {
			args = append(args, variedColumn(r, typ, rows))
		}

		reach := func() int { return []int{0, 5, 70, 1500, 9000, rows}[r.IntN(6)] }
		before, after := reach(), reach()
		s := &window.Spec{Name: spec.Name, Aggregate: &spec, Result: spec.Result, Frame: window.Frame{
			Unit:  window.ByRows,
			Start: window.Bound{Kind: window.Preceding, Rows: int64(before)},
			End:   window.Bound{Kind: window.Following, Rows: int64(after)},
		}}
		got, err := window.Eval(s, args, window.NewBlock([]int32{int32(split), int32(rows)}, nil), noStop)
		if err != nil {
			t.Fatal(err)
		}

		for row := r.IntN(9); row < rows; row += 1 + r.IntN(rows/24) {
			lo, hi := 0, split
			if row >= split {
				lo, hi = split, rows
			}
			want, err := direct(s, args, kernel.FirstRows(min(hi, row+after+1))[max(lo, row-before):])
			if err != nil || got.Value(row).String() != want {
				t.Fatalf("%+v, %d before and %d after row %d: %s, want %s, %v",
					spec, before, after, row, got.Value(row), want, err)
			}
		}
	}
}

func resolveAny(t *testing.T, name string, typ schema.Type, r *rand.Rand) aggregate.Spec {
	t.Helper()
	args, params := []schema.Type{typ}, []schema.Value(nil)
	switch name {
	case "corr":
		args = append(args, typ)
	case "percentile_cont", "percentile_disc":
		params = append(params, schema.FloatValue([]float64{0, 0.025, 0.9, 1}[r.IntN(4)]))
	}
	spec, err := aggregate.Resolve(name, args, (name == "sum" || name == "median" || params != nil) && r.IntN(3) == 0, params, nil)
	if err != nil {
		t.Fatal(err)
	}
	return spec
}
