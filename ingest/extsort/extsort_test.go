package extsort_test

import (
	"context"
	"fmt"
	"math"
	"os"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

var types = []schema.Type{
	schema.TypeInt64, schema.TypeVarchar, schema.TypeDouble, schema.DecimalType(30, 2), schema.TypeUint64,
	schema.TypeVarchar, schema.TypeInt64,
}

func drawValue(t *rapid.T, j int) schema.Value {
	typ := types[j]
	if rapid.IntRange(0, 5).Draw(t, "null") == 0 {
		return schema.NullValue(typ)
	}

	switch typ.Class() {
	case schema.ClassInt128:
		return schema.WideValue(typ, decimal.Int128{
			Hi: rapid.Int64Range(-2, 2).Draw(t, "hi"), Lo: rapid.Uint64().Draw(t, "lo"),
		})
	case schema.ClassFloat64:
		return schema.FloatValue(rapid.SampledFrom([]float64{
			0, math.Copysign(0, -1), 1.5, -1.5, math.NaN(), math.Inf(1), math.Inf(-1),
		}).Draw(t, "f"))
	case schema.ClassBytes:
		return schema.Value{Type: typ, S: rapid.SampledFrom([]string{"", "a", "b", "ab", "\xff", "zz"}).Draw(t, "s")}
	}
	return schema.IntValue(typ, rapid.SampledFrom([]int64{0, 1, -1, math.MinInt64, math.MaxInt64, 7}).Draw(t, "i"))
}

// coded dictionary-encodes a flat text vector.
func coded(v *batch.Vector) *batch.Vector {
	out := &batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Valid: v.Valid, Codes: make([]int32, v.Len)}
	b := batch.NewBuilder(v.Type, 0)
	seen := map[string]int32{}
	for i := range v.Len {
		s := string(v.Bytes(i))
		if _, ok := seen[s]; !ok {
			seen[s] = int32(len(seen))
			b.Text(s)
		}
		out.Codes[i] = seen[s]
	}
	out.Dict = &batch.Dictionary{Values: b.Finish()}
	return out
}

// growing encodes a column's vectors with dictionaries of one family.
type growing struct {
	family *batch.Family
	seen   map[string]int32
	values []schema.Value
}

func (g *growing) coded(v *batch.Vector) *batch.Vector {
	if g.family == nil {
		g.family, g.seen = batch.NewFamily(), map[string]int32{}
	}

	out := &batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Valid: v.Valid, Codes: make([]int32, v.Len)}
	for i := range v.Len {
		x := v.Value(i)
		if x.Null {
			continue
		}
		code, ok := g.seen[fmt.Sprint(x)]
		if !ok {
			code = int32(len(g.values))
			g.seen[fmt.Sprint(x)], g.values = code, append(g.values, x)
		}
		out.Codes[i] = code
	}

	if len(g.values) == 0 {
		return v
	}

	b := batch.NewBuilder(v.Type, len(g.values))
	for _, x := range g.values {
		b.Value(x)
	}
	out.Dict = &batch.Dictionary{Values: b.Finish(), Family: g.family}
	return out
}

func TestAgainstStableSort(t *testing.T) {
	dir := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		cfg := extsort.Config{
			Types: types, Dir: dir, MemoryBytes: rapid.SampledFrom([]int64{1, 2000, 1 << 30}).Draw(t, "memory"),
		}
		cfg.Serial = rapid.Bool().Draw(t, "serial")
		families := make([]growing, len(types))
		cfg.Keys = rapid.SliceOfNDistinct(rapid.IntRange(0, 5), 1, 4, rapid.ID).Draw(t, "keys")
		s := extsort.New(cfg)
		defer s.Close()

		var want [][]schema.Value
		for range rapid.IntRange(0, 8).Draw(t, "batches") {
			n := rapid.IntRange(1, 12).Draw(t, "rows")
			b := &batch.Batch{Len: n}
			rows := make([][]schema.Value, n)
			for j, typ := range types {
				bld := batch.NewBuilder(typ, n)
				for i := range n {
					v := drawValue(t, j)
					if j == 6 {
						v = schema.IntValue(typ, int64(len(want)+i)) // the row's number shows stability
					}
					bld.Value(v)
					rows[i] = append(rows[i], v)
				}

				vec := bld.Finish()
				if typ.Kind == schema.Varchar && rapid.Bool().Draw(t, "coded") {
					vec = coded(vec)
				} else if typ.Class() != schema.ClassFloat64 && typ.Class() != schema.ClassInt128 &&
					rapid.IntRange(0, 9).Draw(t, "family") > j {
					vec = families[j].coded(vec)
				}
				b.Cols = append(b.Cols, vec)
			}

			want = append(want, rows...)
			if err := s.Add(b); err != nil {
				t.Fatal(err)
			}
		}

		slices.SortStableFunc(want, func(a, b []schema.Value) int {
			for _, k := range cfg.Keys {
				if c := a[k].Compare(b[k]); c != 0 {
					return c
				}
			}
			return 0
		})
		it, err := s.Sort()
		if err != nil {
			t.Fatal(err)
		}

		i := 0
		for {
			b, err := it.Next(context.Background())
			if err != nil {
				t.Fatal(err)
			}
			if b == nil {
				break
			}

			for r := range b.Len {
				for j := range types {
					if got := b.Cols[j].Value(r); fmt.Sprint(got) != fmt.Sprint(want[i][j]) {
						t.Fatalf("row %d column %d: %v, want %v", i, j, got, want[i][j])
					}
				}
				i++
			}
		}

		if i != len(want) {
			t.Fatalf("%d rows, want %d", i, len(want))
		}
	})
	if left, _ := os.ReadDir(dir); len(left) != 0 {
		t.Fatalf("%d files are left", len(left))
	}
}

func BenchmarkSort(b *testing.B) {
	for _, memory := range []int64{1 << 40, 4 << 20} {
		b.Run(fmt.Sprint(memory), func(b *testing.B) {
			for b.Loop() {
				s := extsort.New(extsort.Config{
					Types: []schema.Type{schema.TypeInt64, schema.TypeInt64}, Keys: []int{0}, MemoryBytes: memory,
					Dir: b.TempDir(),
				})
				x := uint64(1)
				for range 64 {
					k := &batch.Vector{Type: schema.TypeInt64, Len: 8192, I: make([]int64, 8192)}
					for i := range k.I {
						x = x*6364136223846793005 + 1
						k.I[i] = int64(x >> 24)
					}
					if err := s.Add(&batch.Batch{Len: 8192, Cols: []*batch.Vector{k, k}}); err != nil {
						b.Fatal(err)
					}
				}

				it, err := s.Sort()
				if err != nil {
					b.Fatal(err)
				}

				for {
					if r, err := it.Next(context.Background()); err != nil || r == nil {
						break
					}
				}
				s.Close()
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/(64*8192), "ns/row")
		})
	}
}

// TestManyRows merges multi-block runs that interleave finely and coarsely.
func TestManyRows(t *testing.T) {
	const rows = 100_000
	for _, spread := range []int64{1, 50, rows} {
		s := extsort.New(extsort.Config{
			Types: []schema.Type{schema.TypeInt64, schema.TypeVarchar, schema.TypeInt64, schema.TypeTimestamp},
			Keys:  []int{0}, MemoryBytes: 3 << 20, Dir: t.TempDir(),
		})
		for from := 0; from < rows; from += 5000 {
			k, txt, n := batch.NewBuilder(schema.TypeInt64, 5000), batch.NewBuilder(schema.TypeVarchar, 5000),
				batch.NewBuilder(schema.TypeInt64, 5000)
			at := batch.NewBuilder(schema.TypeTimestamp, 5000)
			for i := from; i < from+5000; i++ {
				// each run has its own keys, or shares them with the others
				key := int64(i)*7919%rows/spread*spread + int64(i/30_000)
				k.Int64(key)
				txt.Text(fmt.Sprintf("%0*d", 1+i%25, key))
				n.Int64(int64(i))
				at.Int64(timeOf(int64(i)))
			}

			if err := s.Add(&batch.Batch{
				Len: 5000, Cols: []*batch.Vector{k.Finish(), txt.Finish(), n.Finish(), at.Finish()},
			}); err != nil {
				t.Fatal(err)
			}
		}

		it, err := s.Sort()
		if err != nil {
			t.Fatal(err)
		}

		seen, key, last := 0, int64(-1), int64(-1)
		for b, err := it.Next(context.Background()); b != nil || err != nil; b, err = it.Next(context.Background()) {
			if err != nil {
				t.Fatal(err)
			}
			for i := range b.Len {
				k, n := b.Cols[0].Int64(i), b.Cols[2].Int64(i)
				if k < key || k == key && n <= last {
					t.Fatalf("row %d: key %d of row %d comes behind key %d of row %d", seen, k, n, key, last)
				}
				if got, want := string(b.Cols[1].Bytes(i)), fmt.Sprintf("%0*d", 1+int(n)%25, k); got != want {
					t.Fatalf("row %d has the text %q, want %q", n, got, want)
				}
				if got := b.Cols[3].Int64(i); got != timeOf(n) {
					t.Fatalf("row %d has the time %d, want %d", n, got, timeOf(n))
				}
				key, last, seen = k, n, seen+1
			}
		}

		if seen != rows {
			t.Fatalf("%d rows, want %d", seen, rows)
		}
		s.Close()
	}
}

// timeOf is whole seconds in some runs and not in others, over a century.
func timeOf(row int64) int64 { return row*31_557*1_000_000 - 500_000 + row/50_000*(row%2) }

// TestMoreRunsThanOneMergeTakes spills every batch, so that the runs are merged into one on the way.
func TestMoreRunsThanOneMergeTakes(t *testing.T) {
	const runs, rowsPerRun, keys = extsort.MaxRuns + 20, 50, 7
	types := []schema.Type{schema.TypeVarchar, schema.TypeInt64, schema.TypeVarchar}
	s := extsort.New(extsort.Config{Types: types, Keys: []int{0}, MemoryBytes: 1, Dir: t.TempDir()})
	defer s.Close()

	for run := range runs {
		key := batch.NewConst(schema.Value{Type: types[0], S: fmt.Sprint(run % keys)}, rowsPerRun).ConstAsDict()
		numbers, texts := batch.NewBuilder(types[1], rowsPerRun), batch.NewBuilder(types[2], rowsPerRun)
		for row := range rowsPerRun {
			numbers.Int64(int64(run*rowsPerRun + row))
			texts.Text(fmt.Sprint(run*rowsPerRun + row))
		}
		b := &batch.Batch{Len: rowsPerRun, Cols: []*batch.Vector{key, numbers.Finish(), texts.Finish()}}
		if err := s.Add(b); err != nil {
			t.Fatal(err)
		}
	}

	var got, want []string
	for key := range keys {
		for n := range runs * rowsPerRun {
			if n/rowsPerRun%keys == key {
				want = append(want, fmt.Sprint(key, n, n))
			}
		}
	}
	sorted, err := s.Sort()
	for err == nil {
		var b *batch.Batch
		if b, err = sorted.Next(t.Context()); b == nil {
			break
		}
		for row := range b.Len {
			got = append(got, fmt.Sprintf("%s %d %s", b.Cols[0].Bytes(row), b.Cols[1].Int64(row), b.Cols[2].Bytes(row)))
		}
	}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("%d rows of %d, or not in order: %v", len(got), len(want), err)
	}
}
