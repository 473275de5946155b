package conformance_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/storage/testtier"
)

// formula is an expression with its exact value in each row; nil is NULL.
type formula struct {
	sql    string
	values []*big.Rat
}

func combineFormulas(format string, a, b formula, op func(z, x, y *big.Rat) *big.Rat) formula {
	out := formula{fmt.Sprintf(format, a.sql, b.sql), make([]*big.Rat, len(a.values))}
	for i, x := range a.values {
		if y := b.values[i]; x != nil && y != nil {
			out.values[i] = op(new(big.Rat), x, y)
		}
	}
	return out
}

func ratQuotient(z, x, y *big.Rat) *big.Rat {
	if y.Sign() == 0 {
		return nil
	}
	return z.Quo(x, y)
}

func ratRemainder(z, x, y *big.Rat) *big.Rat {
	if ratQuotient(z, x, y) == nil {
		return nil
	}
	z.SetInt(new(big.Int).Quo(z.Num(), z.Denom()))
	return z.Sub(x, z.Mul(z, y))
}

func ratLeast(_, x, y *big.Rat) *big.Rat {
	if x.Cmp(y) < 0 {
		return x
	}
	return y
}

func randomFormula(r *rand.Rand, leaves []formula, depth int) formula {
	a, b := leaves[r.IntN(len(leaves))], leaves[r.IntN(len(leaves))]
	if depth == 0 {
		return combineFormulas("(%s / %s)", a, b, ratQuotient)
	}
	if a = randomFormula(r, leaves, depth-1); r.IntN(2) == 0 {
		b = randomFormula(r, leaves, r.IntN(depth))
	}
	if r.IntN(2) == 0 {
		a, b = b, a
	}

	ops := []struct {
		format string
		op     func(z, x, y *big.Rat) *big.Rat
	}{
		{"(%s + %s)", (*big.Rat).Add},
		{"(%s - %s)", (*big.Rat).Sub},
		{"(%s * %s)", (*big.Rat).Mul},
		{"(%s / %s)", ratQuotient},
		{"(%s / NULLIF(%s, 0))", ratQuotient},
		{"(%s %% %s)", ratRemainder},
		{"LEAST(%s, %s)", ratLeast},
		{"CASE WHEN %[1]s < %[2]s THEN %[1]s WHEN %[1]s >= %[2]s THEN %[2]s END", ratLeast},
		{"(-ABS(%s - %s))", func(z, x, y *big.Rat) *big.Rat { return z.Neg(z.Abs(z.Sub(x, y))) }},
	}
	pick := ops[r.IntN(len(ops))]
	return combineFormulas(pick.format, a, b, pick.op)
}

// quotientTable has small numbers, whose results hit ties, and long ones, whose steps overflow 64 bits.
func quotientTable(r *rand.Rand) (conformance.Table, []formula) {
	columns := []string{"id INT", "a INT", "b BIGINT", "c DECIMAL(9,2)", "d DECIMAL(24,9)"}
	table := conformance.Table{Name: "q", Columns: columns}
	leaves := []formula{{sql: "a"}, {sql: "b"}, {sql: "c"}, {sql: "d"}, {sql: "3"}, {sql: "0.7"}}
	for id := range 60 {
		row := []string{
			strconv.Itoa(r.IntN(19) - 9), strconv.Itoa(r.IntN(1<<r.IntN(20)) - 3),
			fmt.Sprintf("%.2f", r.NormFloat64()*20), fmt.Sprintf("%.9f", r.NormFloat64()*300),
		}
		if id%7 == 0 {
			row[r.IntN(len(row))] = ""
		}
		table.Rows = append(table.Rows, strconv.Itoa(id)+","+strings.Join(row, ","))
		for i, text := range append(row, "3", "0.7") {
			v, _ := new(big.Rat).SetString(text)
			leaves[i].values = append(leaves[i].values, v)
		}
	}
	return table, leaves
}

// showsRounded reports whether a cell is want, rounded to the digits that the cell has.
func showsRounded(cell *string, want *big.Rat) bool {
	if cell == nil || want == nil {
		return cell == nil && want == nil
	}
	_, digits, _ := strings.Cut(*cell, ".")
	got, _ := new(big.Rat).SetString(*cell)
	rounded, _ := new(big.Rat).SetString(want.FloatString(len(digits)))
	return got.Cmp(rounded) == 0
}

// TestQuotientsAreRoundedOnce compares random formulas with math/big. Without rules the fractions pass between
// operators encoded; with them the steps are fused.
func TestQuotientsAreRoundedOnce(t *testing.T) {
	r := newRand(t)
	a := node(t, t.TempDir(), "2")
	spread(t, a, 1)
	table, leaves := quotientTable(r)
	if err := a.Create(t.Context(), table); err != nil {
		t.Fatal(err)
	}
	for i := range iterations(t, 400) {
		a.Debug = planner.Debug{NoRules: i%2 == 0}
		checkFormula(t, a, randomFormula(r, leaves, r.IntN(3)))
	}
}

// mayOverflow matches the types with 20 or more digits after the point, which leave few before it.
var mayOverflow = regexp.MustCompile(`DECIMAL\(38,[23]\d\) value is out of range`)

func checkFormula(t *testing.T, a *conformance.Assay, f formula) {
	t.Helper()
	query := func(items, order string) [][]*string {
		rows, err := a.Query(t.Context(), "SELECT "+items+" FROM (SELECT id, "+f.sql+" AS x FROM q) t "+order)
		if err != nil && !mayOverflow.MatchString(err.Error()) {
			t.Fatalf("%s: %v", f.sql, err)
		}
		return rows
	}
	check := func(cells []*string, want ...*big.Rat) {
		for i := range want {
			if !showsRounded(cells[i], want[i]) {
				t.Fatalf("%s: column %d of %d is %s, want %v", f.sql, i, len(cells), shown(cells[i]), want[i])
			}
		}
	}

	rows := query("x, ROUND(x, 1), ROUND(x, 12), FLOOR(x), CAST(x AS DOUBLE)", "ORDER BY id")
	sum, count, least := new(big.Rat), int64(0), (*big.Rat)(nil)
	for i, row := range rows {
		x := f.values[i]
		if x == nil {
			check(row, nil, nil, nil, nil, nil)
			continue
		}

		check(row, x, x, x, new(big.Rat).SetInt(new(big.Int).Div(x.Num(), x.Denom())))
		got, _ := strconv.ParseFloat(*row[4], 64)
		if want, _ := x.Float64(); got != want {
			t.Fatalf("%s as DOUBLE is %v, want %v", f.sql, got, want)
		}

		sum.Add(sum, x)
		if count++; least == nil || x.Cmp(least) < 0 {
			least = x
		}
	}
	if count > 0 {
		for _, row := range query("SUM(x), ROUND(SUM(x), 12), AVG(x), ROUND(MIN(x), 12)", "") {
			check(row, sum, sum, new(big.Rat).Quo(sum, big.NewRat(count, 1)), least)
		}
	}
}

// TestEveryFunctionTakesQuotients passes quotients wherever a DECIMAL of the same value is taken.
func TestEveryFunctionTakesQuotients(t *testing.T) {
	a := node(t, t.TempDir(), "1")
	spread(t, a, 1)
	table := conformance.Table{Name: "q", Columns: []string{"a INT", "v DECIMAL(14,4)"}, Rows: []string{"1,0.5", "4,2"}}
	if err := a.Create(t.Context(), table); err != nil {
		t.Fatal(err)
	}

	for _, f := range testtier.OneIn(t, 4, function.All()) {
		for _, shape := range []string{"(@)", "(@, @)", "(@, 1) * 3", "(DISTINCT @) * 3", "(@) OVER (ORDER BY @) * 3"} {
			sql := "SELECT " + f.Name + shape + " FROM q ORDER BY 1"
			want, err := a.Query(t.Context(), strings.ReplaceAll(sql, "@", "v"))
			if err != nil {
				continue
			}
			got, err := a.Query(t.Context(), strings.ReplaceAll(sql, "@", "a/2"))
			if err != nil || fmt.Sprint(lines(got)) != fmt.Sprint(lines(want)) {
				t.Errorf("%s: %v, %v; want %v", sql, lines(got), err, lines(want))
			}
		}
	}
}

// Sums of powers must have room for values up to 500,000, whatever their decimals.
func TestMomentsOfOrdinaryValues(t *testing.T) {
	r := newRand(t)
	a := node(t, t.TempDir(), "2")
	spread(t, a, 1)
	for _, scale := range []int{0, 1, 2, 3, 4, 6, 9, 16} {
		table := conformance.Table{Name: fmt.Sprint("m", scale), Columns: []string{fmt.Sprintf("v DECIMAL(%d,%d)", 7+scale, scale)}}
		var values []*big.Rat
		mean, share := new(big.Rat), big.NewRat(1, 701)
		for range 701 {
			table.Rows = append(table.Rows, fmt.Sprintf("%.*f", scale, 5e5*r.Float64()))
			v, _ := new(big.Rat).SetString(table.Rows[len(values)])
			values = append(values, v)
			mean.Add(mean, new(big.Rat).Mul(v, share))
		}
		if err := a.Create(t.Context(), table); err != nil {
			t.Fatal(err)
		}

		for _, c := range []struct {
			factor string
			center *big.Rat
			power  int
		}{{"(v - m)", mean, 2}, {"(v - m)", mean, 3}, {"(v - m)", mean, 4}, {"v", new(big.Rat), 2}} {
			sum := new(big.Rat)
			for _, v := range values {
				term := big.NewRat(1, 1)
				for range c.power {
					term.Mul(term, new(big.Rat).Sub(v, c.center))
				}
				sum.Add(sum, term)
			}
			sql := fmt.Sprintf("SELECT SUM(%s), AVG(%[1]s), SUM(%[1]s) / COUNT(*) FROM %s, (SELECT AVG(v) m FROM %[2]s) x",
				c.factor+strings.Repeat(" * "+c.factor, c.power-1), table.Name)
			rows, err := a.Query(t.Context(), sql)
			if err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
			for i, want := range []*big.Rat{sum, new(big.Rat).Mul(sum, share), new(big.Rat).Mul(sum, share)} {
				if !showsRounded(rows[0][i], want) {
					t.Errorf("%s: column %d is %s, want %s", sql, i, shown(rows[0][i]), want.FloatString(30))
				}
			}
		}
	}
	wantRows(t, a, "SELECT SUM(v) * SUM(v) / 1000000000 FROM (SELECT 30000000.000000000000 v) x",
		"900000."+strings.Repeat("0", 24))
	wantRows(t, a, "SELECT AVG(v * v * v * v) FROM (SELECT 1.000001 v UNION ALL SELECT 400) x",
		"12800000000.500002000003000002000001")
}
