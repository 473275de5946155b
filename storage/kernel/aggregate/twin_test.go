package aggregate_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// twin computes an aggregate over the rows of one group in the plainest way: the scalar twin of every state.
func twin(s aggregate.Spec, rows [][]schema.Value) string {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r []schema.Value) bool {
		return slices.ContainsFunc(r[:len(r)-len(s.Order)], func(v schema.Value) bool { return v.Null })
	})
	if s.Distinct && s.Name != "group_concat" {
		rows = distinctRows(rows)
	}

	switch s.Name {
	case "count":
		return fmt.Sprint(len(rows))
	case "approx_count_distinct":
		return fmt.Sprint(len(distinctRows(rows))) // exact below a few hundred values
	case "bit_and", "bit_or", "bit_xor":
		return bitTwin(s.Name, rows)
	}

	if s.Name == "regr_count" {
		return fmt.Sprint(len(rows))
	}
	if len(rows) == 0 {
		return "NULL"
	}
	if len(s.Args) == 2 && s.Name != "group_concat" && !strings.HasPrefix(s.Name, "arg_") {
		return pairTwin(s.Name, rows)
	}

	vals := make([]schema.Value, len(rows))
	for i, r := range rows {
		vals[i] = r[0]
	}

	slices.SortStableFunc(vals, schema.Value.Compare)
	switch s.Name {
	case "min", "any_value":
		return normal(vals[0])
	case "max":
		return normal(vals[len(vals)-1])
	case "group_concat":
		return concatTwin(s, rows)
	case "mode", "histogram":
		return frequencyTwin(s, vals)
	case "mad", "product":
		return talliedTwin(s.Name, vals)
	case "arg_min", "arg_max":
		return pickTwin(s, rows)
	case "median":
		return quantileTwin(s, vals, big.NewRat(1, 2))
	case "percentile_cont":
		return quantileTwin(s, vals, rat(s.Params[0]))
	case "percentile_disc":
		n := new(big.Rat).Mul(rat(s.Params[0]), big.NewRat(int64(len(vals)), 1))
		k := new(big.Int).Div(new(big.Int).Sub(new(big.Int).Add(n.Num(), n.Denom()), big.NewInt(1)), n.Denom()).Int64()
		return normal(vals[max(k-1, 0)])
	}
	return momentTwin(s, vals)
}

func normal(v schema.Value) string {
	if v.Type.Kind == schema.Double && v.F == 0 {
		return "0"
	}
	return v.String()
}

func distinctRows(rows [][]schema.Value) [][]schema.Value {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(rows), func(r []schema.Value) bool {
		key := ""
		for _, v := range r {
			key += fmt.Sprintf("%q,", normal(v))
		}
		was := seen[key]
		seen[key] = true
		return was
	})
}

func bitTwin(name string, rows [][]schema.Value) string {
	acc := uint64(0)
	if name == "bit_and" {
		acc = math.MaxUint64
	}

	for _, r := range rows {
		switch x := uint64(r[0].I); name {
		case "bit_and":
			acc &= x
		case "bit_or":
			acc |= x
		default:
			acc ^= x
		}
	}
	return fmt.Sprint(acc)
}

func rat(v schema.Value) *big.Rat {
	if v.Type.Kind == schema.Double {
		return new(big.Rat).SetFloat64(v.F)
	}
	return new(big.Rat).SetFrac(v.Wide().Big(), decimal.Pow10(int(v.Type.Scale)).Big())
}

// exact prints a rational as the exact type t, rounded half away from zero.
func exact(t schema.Type, x *big.Rat) string {
	scaled := new(big.Rat).Mul(x, new(big.Rat).SetInt(decimal.Pow10(int(t.Scale)).Big()))
	half := big.NewRat(1, 2)
	if scaled.Sign() < 0 {
		half.Neg(half)
	}
	scaled.Add(scaled, half)
	w, ok := decimal.FromBig(new(big.Int).Quo(scaled.Num(), scaled.Denom()))
	if !ok || t.Kind == schema.Decimal && !w.Fits(int(t.Precision)) {
		return "error"
	}
	return schema.WideValue(t, w).String()
}

func quantileTwin(s aggregate.Spec, vals []schema.Value, f *big.Rat) string {
	at := new(big.Rat).Mul(f, big.NewRat(int64(len(vals)-1), 1))
	k := new(big.Int).Quo(at.Num(), at.Denom()).Int64()
	frac := at.Sub(at, big.NewRat(k, 1))
	lo := vals[k]
	if frac.Sign() == 0 {
		if s.Result.Kind == schema.Double {
			return normal(lo)
		}
		return exact(s.Result, rat(lo))
	}

	hi := vals[k+1]
	if s.Result.Kind == schema.Double {
		t, _ := frac.Float64()
		if lo.F == hi.F {
			return normal(lo)
		}
		return normal(schema.FloatValue(lo.F + (hi.F-lo.F)*t))
	}
	d := new(big.Rat).Sub(rat(hi), rat(lo))
	return exact(s.Result, d.Add(d.Mul(d, frac), rat(lo)))
}

func momentTwin(s aggregate.Spec, vals []schema.Value) string {
	sum, squares := new(big.Rat), new(big.Rat)
	for _, v := range vals {
		if v.Type.Kind == schema.Double && (math.IsNaN(v.F) || math.IsInf(v.F, 0)) {
			return "NaN"
		}
		x := rat(v)
		sum.Add(sum, x)
		squares.Add(squares, new(big.Rat).Mul(x, x))
	}

	n := big.NewRat(int64(len(vals)), 1)
	switch s.Name {
	case "skewness", "kurtosis":
		return shapeTwin(s.Name, vals, sum.Quo(sum, n))
	case "sum":
		if s.Result.Kind == schema.Double {
			f, _ := sum.Float64()
			return schema.FloatValue(f).String()
		}
		return exact(s.Result, sum)
	case "avg":
		if s.Result.Kind == schema.Double {
			f, _ := sum.Float64()
			return schema.FloatValue(f / float64(len(vals))).String()
		}
		return exact(s.Result, sum.Quo(sum, n))
	}

	num := new(big.Rat).Sub(squares.Mul(squares, n), new(big.Rat).Mul(sum, sum))
	den := new(big.Rat).Mul(n, n)
	if strings.HasSuffix(s.Name, "samp") {
		if len(vals) == 1 {
			return "NULL"
		}
		den.Mul(n, big.NewRat(int64(len(vals)-1), 1))
	}

	f, _ := num.Quo(num, den).Float64()
	if strings.HasPrefix(s.Name, "stddev") {
		f = math.Sqrt(f)
	}
	return schema.FloatValue(f).String()
}

func concatTwin(s aggregate.Spec, rows [][]schema.Value) string {
	values := len(s.Args) - len(s.Order)
	text := func(r []schema.Value) (t string) {
		for _, v := range r[:values] {
			t += v.S
		}
		return t
	}
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b []schema.Value) int {
		for i, desc := range s.Order {
			if c := a[values+i].Compare(b[values+i]); c != 0 {
				if desc {
					return -c
				}
				return c
			}
		}
		return strings.Compare(text(a), text(b))
	})
	var out []string
	for _, r := range rows {
		if t := text(r); !s.Distinct || !slices.Contains(out, t) {
			out = append(out, t)
		}
	}
	return strings.Join(out, s.Params[0].S)
}

// frequencyTwin counts sorted values.
func frequencyTwin(s aggregate.Spec, vals []schema.Value) string {
	best, most, bars := "", 0, []string{}
	for len(vals) > 0 {
		n := 1
		for n < len(vals) && vals[n].Compare(vals[0]) == 0 {
			n++
		}
		if n > most {
			best, most = normal(vals[0]), n
		}
		key, _ := json.Marshal(normal(vals[0]))
		bars = append(bars, fmt.Sprintf("%s: %d", key, n))
		vals = vals[n:]
	}

	if s.Name == "mode" {
		return best
	}
	return "{" + strings.Join(bars, ", ") + "}"
}

func pickTwin(s aggregate.Spec, rows [][]schema.Value) string {
	best := rows[0]
	for _, r := range rows[1:] {
		order := r[1].Compare(best[1])
		if s.Name == "arg_max" {
			order = -order
		}
		if order < 0 || order == 0 && r[0].Compare(best[0]) < 0 {
			best = r
		}
	}
	return normal(best[0])
}

func double(x *big.Rat) string {
	f, _ := x.Float64()
	return schema.FloatValue(f).String()
}

// pairTwin follows the definitions by deviations from the means.
func pairTwin(name string, rows [][]schema.Value) string {
	n := big.NewRat(int64(len(rows)), 1)
	mean := func(k int) *big.Rat {
		sum := new(big.Rat)
		for _, r := range rows {
			sum.Add(sum, rat(r[k]))
		}
		return sum.Quo(sum, n)
	}
	my, mx := mean(0), mean(1)
	product := func(a, b int, ma, mb *big.Rat) *big.Rat {
		sum := new(big.Rat)
		for _, r := range rows {
			da, db := new(big.Rat).Sub(rat(r[a]), ma), new(big.Rat).Sub(rat(r[b]), mb)
			sum.Add(sum, da.Mul(da, db))
		}
		return sum
	}
	xx, yy, xy := product(1, 1, mx, mx), product(0, 0, my, my), product(0, 1, my, mx)
	switch name {
	case "regr_avgx":
		return double(mx)
	case "regr_avgy":
		return double(my)
	case "regr_sxx":
		return double(xx)
	case "regr_syy":
		return double(yy)
	case "regr_sxy":
		return double(xy)
	case "covar_pop":
		return double(xy.Quo(xy, n))
	case "covar_samp":
		if len(rows) == 1 {
			return "NULL"
		}
		return double(xy.Quo(xy, n.Sub(n, big.NewRat(1, 1))))
	}

	if xx.Sign() == 0 || name == "corr" && yy.Sign() == 0 {
		return "NULL"
	}

	switch slope := new(big.Rat).Quo(xy, xx); {
	case name == "regr_slope":
		return double(slope)
	case name == "regr_intercept":
		return double(my.Sub(my, slope.Mul(slope, mx)))
	case yy.Sign() == 0:
		return "1"
	}

	r2, _ := new(big.Rat).Quo(new(big.Rat).Mul(xy, xy), xx.Mul(xx, yy)).Float64()
	if name == "corr" {
		r2 = math.Copysign(math.Sqrt(r2), float64(xy.Sign()))
	}
	return normal(schema.FloatValue(r2))
}

func shapeTwin(name string, vals []schema.Value, mean *big.Rat) string {
	moment := [5]*big.Rat{}
	for k := range moment {
		moment[k] = new(big.Rat)
	}

	for _, v := range vals {
		d, p := new(big.Rat).Sub(rat(v), mean), big.NewRat(1, 1)
		for k := range moment {
			moment[k].Add(moment[k], p)
			p = new(big.Rat).Mul(p, d)
		}
	}

	n := float64(len(vals))
	if n < 3 || n < 4 && name == "kurtosis" || moment[2].Sign() == 0 {
		return "NULL"
	}

	count, m2 := moment[0], moment[2]
	if name == "skewness" {
		g := new(big.Rat).Mul(moment[3], moment[3])
		g.Mul(g, count).Quo(g, new(big.Rat).Mul(m2, new(big.Rat).Mul(m2, m2)))
		f, _ := g.Float64()
		return normal(
			schema.FloatValue(math.Copysign(math.Sqrt(f), float64(moment[3].Sign())) * math.Sqrt(n*(n-1)) / (n - 2)))
	}

	g := new(big.Rat).Mul(moment[4], count)
	f, _ := g.Quo(g, new(big.Rat).Mul(m2, m2)).Float64()
	return normal(schema.FloatValue((n - 1) / ((n - 2) * (n - 3)) * ((n+1)*(f-3) + 6)))
}

func talliedTwin(name string, vals []schema.Value) string {
	var all []*big.Rat
	result := big.NewRat(1, 1)
	for _, v := range vals {
		if math.IsNaN(v.F) || math.IsInf(v.F, 0) {
			return "NaN"
		}
		all = append(all, rat(v))
		result.Mul(result, rat(v))
	}

	median := func() *big.Rat {
		slices.SortFunc(all, (*big.Rat).Cmp)
		sum := new(big.Rat).Add(all[(len(all)-1)/2], all[len(all)/2])
		return sum.Quo(sum, big.NewRat(2, 1))
	}
	if name == "mad" {
		center := median()
		for _, x := range all {
			x.Abs(x.Sub(x, center))
		}
		result = median()
	}

	f, _ := result.Float64()
	if math.IsInf(f, 0) {
		return "error"
	}
	return normal(schema.FloatValue(f))
}
