package expr_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

// Whatever an expression gives in some row must be within its range, for rows as close as those of a partition. One that
// fails in some row has no range.
func TestRangesHoldEveryValue(t *testing.T) {
	var zones []*time.Location
	for _, name := range []string{"UTC", "-09:30", "Europe/Berlin", "America/Sao_Paulo", "Pacific/Apia"} {
		zone, err := expr.Location(name)
		if err != nil {
			t.Fatal(err)
		}
		zones = append(zones, zone)
	}

	bounded := 0
	rapid.Check(t, func(t *rapid.T) {
		r := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 12))
		g := newGenerator(r)
		for range 60 {
			env, values := &expr.Env{Zone: zones[r.IntN(len(zones))]}, closeRows(r)
			e := expr.Fold([]expr.Expr{g.expr(2), g.orderly(3), g.orderly(2)}[r.IntN(3)], env)
			if expr.HasQuotient(e) {
				e = expr.Fold(expr.Lowering{}.Value(e), env)
			}
			prune := func(name string, v schema.Value) expr.Verdict {
				cond := &expr.Call{Name: name, Operands: []expr.Expr{e, lit(v)}, Typ: schema.TypeBoolean}
				bounds := func(c int) (schema.Bound, bool) { return boundOf(values[c]), true }
				return expr.Prune(cond, env.Zone, bounds, int64(len(values[0])))
			}
			for i := range values[0] {
				row := rowOf(values, int32(i))
				v, err := interpret(e, row, env)
				if v.Type = e.Type(); err != nil {
					if _, refused := expr.Compile(e, env); refused == nil && prune("<=>", schema.NullValue(e.Type())) != expr.Some {
						t.Fatalf("%s has a range, but fails for row %v: %v", expr.Format(e), row, err)
					}
					break
				}
				if prune("<=>", v) == expr.None {
					t.Fatalf("%s in %s excludes %v of row %v", expr.Format(e), env.Zone, v, row)
				}
				if !v.Null && len(expr.Columns(e)) > 0 && prune("<", v) == expr.None {
					bounded++
				}
			}
		}
	})
	if bounded < 1000 {
		t.Errorf("only %d values were known to be the least", bounded)
	}
}

func TestInfallibleWithinHolds(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	g, proven := newGenerator(r), 0
	for range testtier.Scaled(12_000) {
		b, values := randomBatch(r)
		if r.IntN(2) == 0 {
			values = closeRows(r)
			b = &batch.Batch{Len: len(values[0])}
			for c, typ := range columnTypes {
				b.Cols = append(b.Cols, encode(typ, batch.Flat, values[c]))
			}
		}

		e := expr.Lowering{}.Value([]expr.Expr{g.expr(2), g.orderly(3), g.orderly(2)}[r.IntN(3)])
		bounds := func(c int) (schema.Bound, bool) { return boundOf(values[c]), true }
		if !expr.Infallible(e) && expr.InfallibleWithin(e, nil, bounds, int64(b.Len)) {
			proven++
			neverFails(t, e, expr.Env{}, b)
		}
	}
	if proven < testtier.Scaled(400) {
		t.Errorf("bounds proved only %d expressions", proven)
	}
}

func TestDistancePrunes(t *testing.T) {
	x := &expr.Column{Typ: schema.TypeInt64}
	bounds := func(int) (schema.Bound, bool) {
		return schema.Bound{Min: schema.IntValue(x.Typ, 10), Max: schema.IntValue(x.Typ, 20)}, true
	}
	for _, c := range []struct {
		center, within int64
		want           expr.Verdict
	}{{15, 1, expr.Some}, {15, 6, expr.All}, {15, 0, expr.None}, {25, 5, expr.None}, {25, 6, expr.Some}} {
		cond := callOf(t, "<", callOf(t, "abs", callOf(t, "-", x, num(c.center))), num(c.within))
		if got := expr.Prune(cond, nil, bounds, 100); got != c.want {
			t.Errorf("%s: verdict %v, want %v", expr.Format(cond), got, c.want)
		}
	}
}

func TestStartOfWeekPrunes(t *testing.T) {
	at := &expr.Column{Typ: schema.TypeTimestamp}
	march := schema.Bound{Min: schema.IntValue(at.Typ, 1_772_400_000e6), Max: schema.IntValue(at.Typ, 1_774_900_000e6)}
	monday := callOf(t, "date", callOf(t, "date_sub", at, callOf(t, "weekday", at), str("day")))
	for day, want := range map[string]expr.Verdict{"2026-02-16": expr.None, "2026-02-23": expr.Some, "2026-04-06": expr.None} {
		cond := expr.Fold(callOf(t, "=", monday, str(day)), &expr.Env{})
		if got := expr.Prune(cond, nil, func(int) (schema.Bound, bool) { return march, true }, 1000); got != want {
			t.Errorf("the week of %s: verdict %v, want %v", day, got, want)
		}
	}
}

// closeRows returns columns of few or close values. Their times are near the ends of months and changes of clocks.
func closeRows(r *rand.Rand) (values [][]schema.Value) {
	near, _ := time.Parse(time.DateTime, []string{
		"2025-10-26 01:00:00", "2025-03-30 01:00:00", "2018-02-18 02:00:00", "2018-11-04 03:00:00",
		"2011-12-30 10:00:00", "2024-01-31 00:00:00", "2024-03-01 00:00:00", "2027-01-01 00:00:00",
		"2025-09-26 01:00:00", "1970-01-01 00:00:00", "0999-12-31 00:00:00", "9999-12-20 00:00:00",
	}[r.IntN(12)])
	for _, t := range columnTypes {
		first, kind := randomValue(r, t), r.IntN(4)
		hours := []int64{1, 3, 70, 240}[r.IntN(4)]
		column := make([]schema.Value, 12)
		for i := range column {
			at := near.UnixMicro() + (r.Int64N(8*hours)-4*hours)*900_000_000 + r.Int64N(2)*500_000
			switch column[i] = first; {
			case kind == 1 && r.IntN(4) == 0:
				column[i] = schema.NullValue(t)
			case kind < 2 && (hours == 1 || !t.IsTemporal()):
			case t.Kind == schema.Timestamp:
				column[i].I = at
			case t.Kind == schema.Date:
				column[i].I = at / 86_400_000_000
			default:
				column[i] = randomValue(r, t)
			}
		}
		values = append(values, column)
	}
	return values
}

// orderly draws mostly functions that keep the order of their operands, and some that nearly do.
func (g *generator) orderly(depth int) expr.Expr {
	one := func(list ...string) string { return list[g.r.IntN(len(list))] }
	if depth == 0 || g.r.IntN(6) == 0 {
		i := []int{5, 6, 6, 6, g.r.IntN(len(columnTypes))}[g.r.IntN(5)]
		return &expr.Column{Index: i, Name: "c", Typ: columnTypes[i]}
	}

	x, n := g.orderly(depth-1), num(int64(g.r.IntN(12)-2))
	y := []expr.Expr{n, g.orderly(depth - 1), lit(closeRows(g.r)[6][0])}[g.r.IntN(3)]
	unit := str(one("year", "quarter", "month", "month", "week", "day", "hour", "minute"))
	call := func(name string, args ...expr.Expr) (expr.Expr, error) { return expr.NewCall(name, args...) }
	var e expr.Expr
	var err error
	switch g.r.IntN(11) {
	case 0, 1:
		e, err = call(one("year", "quarter", "month", "day", "hour", "dayofyear", "monthname", "yearweek", "week", "date",
			"last_day", "to_days", "to_seconds", "unix_timestamp", "from_unixtime", "floor", "ceil", "-", "abs",
			"dayofweek", "weekday", "minute", "second", "from_days"), x)
	case 2:
		e, err = call(one("+", "-", "*", "div", "greatest", "least", "datediff", "coalesce", "<=>"), x, y)
	case 3:
		e, err = call(one("left", "substring", "round", "truncate", "yearweek", "right"), x, n)
	case 4:
		e, err = call(one("date_add", "date_sub"), x, []expr.Expr{n, num(1), g.orderly(0), y}[g.r.IntN(4)], unit)
	case 5:
		e, err = call(one("timestampdiff", "date_diff"), unit, []expr.Expr{x, y}[g.r.IntN(2)], []expr.Expr{x, y}[g.r.IntN(2)])
	case 6:
		e, err = call("date_trunc", unit, x)
	case 7:
		e, err = call("date_format", x, str(one("%Y-%m-01", "%b %y", "%Y%m%d %T.%f", "%Y %d", "%d.%m.", "%Y-%c", "%Y%%m", "%x-%v")))
	case 8:
		e, err = call("convert_tz", x, str(one("UTC", "Europe/Berlin")), str(one("America/Sao_Paulo", "Pacific/Apia")))
	case 9:
		e, err = expr.NewCast(x, columnTypes[g.r.IntN(len(columnTypes))], g.r.IntN(2) == 0)
	default:
		e, err = call("like", x, str(one("2025-%", "2025-10%", "2024-0_%", "a%", "2%1")))
		if g.r.IntN(2) == 0 {
			e, err = call("date_bin", str(one("15 minutes", "2 hours", "7 days")), x)
		}
	}
	if err != nil {
		return x
	}
	return e
}

func BenchmarkPrune(b *testing.B) {
	at := &expr.Column{Typ: schema.TypeTimestamp}
	bound := schema.Bound{Min: schema.IntValue(at.Typ, 1_772_400_000e6), Max: schema.IntValue(at.Typ, 1_774_900_000e6)}
	call := func(name string, args ...expr.Expr) expr.Expr {
		e, err := expr.NewCall(name, args...)
		if err != nil {
			b.Fatal(err)
		}
		return expr.Fold(e, &expr.Env{})
	}
	for name, e := range map[string]expr.Expr{
		"column": call(">", at, str("2026-03-05")),
		"month":  call("=", call("month", at), num(3)),
		"days":   call(">", call("datediff", at, at), num(3)),
		"format": call("=", call("date_format", at, str("%Y-%m")), str("2026-03")),
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				expr.Prune(e, nil, func(int) (schema.Bound, bool) { return bound, true }, 1000)
			}
		})
	}
}
