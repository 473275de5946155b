package distinct_test

import (
	"fmt"
	"math/rand/v2"
	"syscall"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// BenchmarkDistinct counts two million rows with two workers' states and merges them. It reports CPU time per row.
func BenchmarkDistinct(b *testing.B) {
	const batches, mix = 256, 0x9e3779b97f4a7c15
	integer := func(x uint64) schema.Value { return schema.IntValue(schema.TypeInt64, int64(x)) }
	text := func(format string, x uint64) schema.Value { return schema.TextValue(fmt.Sprintf(format, x)) }
	flat := func(v *batch.Vector) *batch.Vector { return v }
	for _, c := range []struct {
		name   string
		value  func(k uint64) schema.Value
		encode func(*batch.Vector) *batch.Vector
	}{
		{"identifiers", func(k uint64) schema.Value { return text("P%09d", k) }, batch.Numbers},
		{"sparse32", func(k uint64) schema.Value { return integer(k * mix >> 32) }, flat},
		{"sparse64", func(k uint64) schema.Value { return integer(k * mix) }, flat},
		{"few64", func(k uint64) schema.Value { return integer(k % 300 * mix) }, flat},
		{"short", func(k uint64) schema.Value { return text("%xz", k*mix>>20) }, flat},
		{"long", func(k uint64) schema.Value { return text("/reports/%x/summary.pdf", k*mix) }, flat},
		{"uuids", func(k uint64) schema.Value {
			return schema.TextValue(string(batch.AppendUUID(nil, k*mix, k)))
		}, batch.UUIDsOf},
		{"dictionary", func(k uint64) schema.Value { return text("%d-code", k%300) }, nil},
	} {
		b.Run(c.name, func(b *testing.B) {
			rng, typ := rand.New(rand.NewPCG(1, 1)), c.value(0).Type
			var cols []*batch.Vector
			for i := range batches {
				if c.encode == nil && i%16 > 0 { // a row group shares its dictionary
					cols = append(cols, cols[i-1])
					continue
				}

				col, vals := batch.NewBuilder(typ, batch.MaxRows), make([]schema.Value, batch.MaxRows)
				for k := range vals {
					vals[k] = c.value(rng.Uint64N(2 << 20))
					col.Value(vals[k])
				}

				if c.encode == nil {
					cols = append(cols, dictionary(typ, vals, col.Finish()))
				} else {
					cols = append(cols, c.encode(col.Finish()))
				}
			}

			for _, groups := range []int{1, 20, 4800, 100_000} {
				b.Run(fmt.Sprint(groups), func(b *testing.B) { benchDistinct(b, cols, groups) })
			}
		})
	}
}

func benchDistinct(b *testing.B, cols []*batch.Vector, groups int) {
	spec, err := aggregate.Resolve("count", []schema.Type{cols[0].Type}, true, nil, nil)
	succeed(b, err)
	rng, rows := rand.New(rand.NewPCG(2, 1)), make([]accum.Rows, len(cols))
	for i := range rows {
		rows[i].Len = batch.MaxRows
		for k := 0; groups > 1 && k < batch.MaxRows; k++ {
			rows[i].Groups = append(rows[i].Groups, int32(rng.IntN(groups)))
		}
	}

	begin := cpuNanos(b)
	for b.Loop() {
		var states [2]accum.State
		for w := range states {
			states[w], err = aggregate.New(spec)
			succeed(b, err)
			states[w].Grow(groups)
			for i := w * len(cols) / 2; i < (w+1)*len(cols)/2; i++ {
				succeed(b, states[w].Update(&rows[i], cols[i:i+1]))
			}
		}
		succeed(b, states[0].Absorb(states[1], accum.GroupIDs(groups), accum.GroupIDs(groups)))
		succeed(b, states[0].Result(batch.NewBuilder(spec.Result, groups), accum.GroupIDs(groups)))
	}
	b.ReportMetric(float64(cpuNanos(b)-begin)/float64(b.N*len(cols)*batch.MaxRows), "cpu-ns/row")
}

func cpuNanos(t testing.TB) int64 {
	var usage syscall.Rusage
	succeed(t, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return usage.Utime.Nano() + usage.Stime.Nano()
}
