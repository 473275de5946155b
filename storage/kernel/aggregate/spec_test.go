package aggregate_test

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// extremes returns the least and the greatest values of a type, and other values that arithmetic trips over.
func extremes(typ schema.Type) (out []schema.Value) {
	ints := map[schema.Kind][]int64{
		schema.Boolean: {0, 1}, schema.Int32: {math.MinInt32, math.MaxInt32}, schema.Date: {-719_162, 2_932_896},
		schema.Timestamp: {-62_135_596_800e6, 253_402_300_799e6}, schema.Int64: {math.MinInt64, math.MaxInt64},
		schema.Uint64: {0, -1},
	}
	for _, x := range ints[typ.Kind] {
		out = append(out, schema.IntValue(typ, x))
	}

	switch typ.Kind {
	case schema.Decimal:
		most, _ := decimal.Pow10(int(typ.Precision)).Sub(decimal.FromInt64(1))
		least, _ := most.Neg()
		out = append(out, schema.WideValue(typ, least), schema.WideValue(typ, most))
	case schema.Double:
		for _, x := range []float64{-math.MaxFloat64, math.MaxFloat64, 5e-324, math.Inf(1), math.Inf(-1), math.NaN()} {
			out = append(out, schema.FloatValue(x))
		}
	case schema.Varchar:
		out = append(out, schema.TextValue(""), schema.TextValue("\xff\xff"))
	}
	return append(out, schema.NullValue(typ))
}

// Plans drop groups of infallible aggregates early, which would hide their errors if they had any.
func TestInfallibleAggregatesHaveResultsForExtremes(t *testing.T) {
	specs := cases()
	for _, d := range aggregate.Functions() {
		for _, typ := range []schema.Type{schema.DecimalType(18, 18), schema.DecimalType(38, 0)} {
			if s, err := aggregate.Resolve(d.Name, []schema.Type{typ}, false, nil, nil); err == nil {
				specs = append(specs, s)
			}
		}
	}

	for _, s := range specs {
		if !s.Infallible() {
			continue
		}
		rapid.Check(t, func(t *rapid.T) {
			var in input
			for range rapid.IntRange(0, 9).Draw(t, "rows") {
				var row []schema.Value
				for _, typ := range s.Args {
					row = append(row, rapid.SampledFrom(extremes(typ)).Draw(t, "value"))
				}
				in.rows, in.groups, in.alive = append(in.rows, row), append(in.groups, 0), append(in.alive, true)
			}

			state := newState(t, s, 1)
			in.update(t, s, state, 1)
			if err := state.Result(batch.NewBuilder(s.Result, 1), all(1)); err != nil {
				t.Fatalf("%s of %v: %v", s.Name, in.rows, err)
			}
		})
	}
}
