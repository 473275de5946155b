package expr_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// TestRangeConjunctsSelectTheSameRows takes times around midnights at which clocks changed, and at the calendar's ends.
func TestRangeConjunctsSelectTheSameRows(t *testing.T) {
	zones := []string{"UTC", "-09:30", "+14:00", "Europe/Berlin", "America/Sao_Paulo", "America/St_Johns", "Pacific/Apia"}
	days := []string{
		"0001-01-01", "9999-12-31", "1970-01-01", "2025-01-01", "2025-03-31", "2024-03-01", "2018-11-04", "2018-02-18",
		"2006-10-29", "2009-11-01", "2011-12-31",
	}
	units := []string{"hour", "day", "week", "month", "quarter", "year"}
	r, column, rewritten := rand.New(rand.NewPCG(7, 8)), &expr.Column{Typ: schema.TypeTimestamp}, 0
	conditions := testtier.Size(t, 1500, 6000)
	for range conditions {
		zone, err := expr.Location(zones[r.IntN(len(zones))])
		midnight, failed := time.Parse(time.DateOnly, days[r.IntN(len(days))])
		if err != nil || failed != nil {
			t.Fatal(err, failed)
		}
		b := &batch.Batch{Len: 400, Cols: []*batch.Vector{{Type: column.Typ, Len: 400}}}
		for range b.Len {
			at := midnight.Add(time.Duration(r.IntN(289)-144) * 30 * time.Minute)
			b.Cols[0].I = append(b.Cols[0].I, at.UnixMicro()+int64(r.IntN(3)-1))
			b.Cols[0].Valid = append(b.Cols[0].Valid, byte(min(r.IntN(20), 1)))
		}

		env := &expr.Env{Zone: zone}
		f := []expr.Expr{
			callOf(t, "date", column), callOf(t, "year", column),
			callOf(t, "date_trunc", str(units[r.IntN(len(units))]), column),
		}[r.IntN(3)]
		v, err := interpret(f, []schema.Value{b.Cols[0].Value(r.IntN(b.Len))}, env)
		if v.Type = f.Type(); err != nil {
			t.Fatal(err)
		}
		v.I += int64(r.IntN(8) / 7)
		cond := callOf(t, []string{"=", "<>", "<", "<=", ">", ">="}[r.IntN(6)], f, lit(v))

		ranges := &expr.Logic{Op: expr.And, Operands: expr.RangeConjuncts(cond, zone)}
		if ranges.Operands[0] != cond {
			rewritten++
		}
		want, got := selectedRows(t, cond, expr.Env{Zone: zone, NoKernels: true}, b), selectedRows(t, ranges, *env, b)
		if !slices.Equal(got, want) {
			t.Fatalf("in %s, %s selects %d rows, but %s %d", zone, expr.Format(cond), len(want), expr.Format(ranges), len(got))
		}
	}
	if rewritten < conditions/3 {
		t.Errorf("only %d conditions became bounds", rewritten)
	}
}

// TestIntervalsSelectTheSameRows joins random bounds of a few columns, in every encoding.
func TestIntervalsSelectTheSameRows(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 10))
	for range testtier.Size(t, 2000, 10_000) {
		b, values := randomBatch(r)
		columns, all := []int{r.IntN(len(values)), r.IntN(len(values))}, &expr.Logic{Op: expr.And}
		for range 2 + r.IntN(3) {
			c := columns[r.IntN(2)]
			all.Operands = append(all.Operands, callOf(t, []string{"=", "<>", "<", "<=", ">", ">="}[r.IntN(6)],
				&expr.Column{Index: c, Typ: columnTypes[c]}, lit(values[c][r.IntN(b.Len)])))
		}

		var want []int32
		for _, row := range alive(b) {
			if ok, _ := holds(all, rowOf(values, row), &expr.Env{}); ok {
				want = append(want, row)
			}
		}
		if got := selectedRows(t, all, expr.Env{}, b); !slices.Equal(got, want) {
			t.Fatalf("%s selects %v, want %v", expr.Format(all), got, want)
		}
	}
}

func selectedRows(t *testing.T, cond expr.Expr, env expr.Env, b *batch.Batch) []int32 {
	t.Helper()
	p, err := expr.Compile(cond, &env)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := p.Filter(b)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}
