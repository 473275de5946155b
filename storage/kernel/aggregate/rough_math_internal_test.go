package aggregate

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// spreads draw values that provoke cancellation, ties, exact zeros, overflow and underflow. The first is ordinary.
var spreads = []func(r *rand.Rand) float64{
	func(r *rand.Rand) float64 { return math.Round(r.NormFloat64()*1e6) / 100 },
	func(r *rand.Rand) float64 { return float64(r.IntN(3)) },
	func(r *rand.Rand) float64 { return float64(r.IntN(3)) / 10 },
	func(r *rand.Rand) float64 { return float64(r.Int64N(1 << 28)) },
	func(r *rand.Rand) float64 { return 1e9 + math.Ldexp(r.Float64(), 10-r.IntN(34)) },
	func(r *rand.Rand) float64 { return 1 + math.Ldexp(float64(r.IntN(4)), -r.IntN(53)) },
	func(r *rand.Rand) float64 { return math.Ldexp(r.NormFloat64(), r.IntN(200)-100) },
	func(r *rand.Rand) float64 { return math.Ldexp(r.NormFloat64(), -80) },
	func(r *rand.Rand) float64 { return math.Ldexp(r.NormFloat64(), -530) },
	func(r *rand.Rand) float64 { return math.Ldexp(r.NormFloat64(), 160+r.IntN(10)) },
	func(r *rand.Rand) float64 { return math.Ldexp(r.NormFloat64(), 250+r.IntN(10)) },
	func(r *rand.Rand) float64 { return math.Ldexp(r.NormFloat64(), 505+r.IntN(10)) },
}

const roughGroups = 1500

// smallGroups adds about four rows to each of roughGroups groups.
func smallGroups(t *testing.T, r *rand.Rand, st accum.State, types []schema.Type, draw func(*batch.Builder, int)) {
	t.Helper()
	rows := accum.Rows{Len: 4 * roughGroups}
	for range rows.Len {
		rows.Groups = append(rows.Groups, r.Int32N(roughGroups))
	}
	var args []*batch.Vector
	for i, typ := range types {
		b := batch.NewBuilder(typ, rows.Len)
		for range rows.Len {
			draw(b, i)
		}
		args = append(args, b.Finish())
	}
	st.Grow(roughGroups)
	if err := st.Update(&rows, args); err != nil {
		t.Fatal(err)
	}
}

func sameDouble(a, b float64) bool { return a == b || math.IsNaN(a) && math.IsNaN(b) }

func TestRoughStatisticsEqualExactOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 27))
	for _, name := range []string{
		"corr", "regr_r2", "regr_slope", "regr_intercept", "covar_samp", "regr_sxx", "regr_avgy", "skewness", "kurtosis",
	} {
		for i := range 2 * len(spreads) {
			draws := []func(*rand.Rand) float64{spreads[i%len(spreads)], spreads[i%len(spreads)]}
			if i >= len(spreads) {
				draws[0] = spreads[r.IntN(len(spreads))]
			}
			st, _ := newProducts(Spec{Name: name})
			smallGroups(t, r, st, []schema.Type{schema.TypeDouble, schema.TypeDouble},
				func(b *batch.Builder, arg int) { b.Float64(draws[arg](r)) })

			p, unsure := st.(*products), 0
			for g := range int32(roughGroups) {
				if p.n[g] == 0 {
					continue
				}
				got, valid := p.value(g)
				if p.rough.unsure {
					unsure++
				}
				if want, ok := p.exactValue(g); ok != valid || ok && !sameDouble(got, want) {
					t.Fatalf("%s, spread %d, group %d: %v (%v), want %v (%v)", name, i, g, got, valid, want, ok)
				}
			}
			if i == 0 && unsure > roughGroups/8 { // a mean of two or four values is often a tie
				t.Errorf("%s of ordinary values is unsure in %d of %d groups", name, unsure, roughGroups)
			}
		}
	}
}

func TestRoughVariancesEqualExactOnes(t *testing.T) {
	r := rand.New(rand.NewPCG(27, 12))
	check := func(typ schema.Type, draw func(*batch.Builder, int)) {
		t.Helper()
		st, _ := newVariance(Spec{Name: "var_pop", Args: []schema.Type{typ}})
		smallGroups(t, r, st, []schema.Type{typ}, draw)
		out := batch.NewBuilder(schema.TypeDouble, roughGroups)
		if err := st.Result(out, accum.GroupIDs(roughGroups)); err != nil {
			t.Fatal(err)
		}
		s, got := st.(*variance), out.Finish()
		for g := range int32(roughGroups) {
			if s.n[g] == 0 {
				continue
			}
			if want := s.exactValue(g, false, decimal.Pow10(int(typ.Scale))); !sameDouble(got.F[g], want) {
				t.Fatalf("%s, group %d: %v, want %v", typ, g, got.F[g], want)
			}
		}
	}

	for _, draw := range spreads {
		check(schema.TypeDouble, func(b *batch.Builder, _ int) { b.Float64(draw(r)) })
	}
	for range 40 {
		base, width := r.Int64()>>(4+r.IntN(60))*int64(1-2*r.IntN(2)), int64(1)<<r.IntN(58)
		narrow := schema.Type{Kind: schema.Decimal, Precision: 18, Scale: uint8(r.IntN(19))}
		wide := schema.Type{Kind: schema.Decimal, Precision: 38, Scale: uint8(r.IntN(39))}
		check(narrow, func(b *batch.Builder, _ int) { b.Int64(base + r.Int64N(width)) })
		check(wide, func(b *batch.Builder, _ int) { b.Int128(decimal.MulInt64(base, base+r.Int64N(width))) })
	}
}
