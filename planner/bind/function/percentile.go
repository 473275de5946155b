package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

// expandPercentile rewrites a percentile with several fractions to a JSON array of percentiles, and one in descending
// order to one in ascending order. It returns nil for any other call.
func expandPercentile(e *sqlparse.Call) sqlparse.Expr {
	w := callRewriter{e}
	if last := len(e.Args) - 1; e.Name == "quantiles()" && last > 0 { // ClickHouse's quantiles(a, b)(x)
		return w.newAggregate("percentile_cont", e.Args[last], w.newCall("json_array", e.Args[:last]...))
	}
	if len(e.Args) < 2 || !strings.Contains(e.Name, "tile") {
		return nil
	}

	def, _ := aggregate.Lookup(e.Name)
	values, fraction := slices.Clip(e.Args[:len(e.Args)-1]), e.Args[len(e.Args)-1]
	fractions, several := sqlparse.ListElements(fraction)
	switch {
	case def.Params != 1:
		return nil
	case several:
		fractions = slices.Clone(fractions)
		for i, f := range fractions {
			fractions[i] = w.newAggregate(e.Name, append(values, f)...)
		}
		return w.newCall("json_array", fractions...)
	case len(e.OrderBy) == 0 || !e.OrderBy[0].Desc:
		return nil
	}

	one := w.newLiteral("1", sqlparse.IntegerLiteral)
	if def.Name == "percentile_disc" {
		// The first value to reach p from the top is the first to exceed 1 - p from the bottom. A fraction has at most
		// 18 decimals, so the smallest step turns "reach" into "exceed".
		exact := &sqlparse.Cast{Pos: e.Pos, Operand: fraction, Type: "DECIMAL(20,18)"}
		step := w.newLiteral("0.000000000000000001", sqlparse.DecimalLiteral)
		fraction = w.newCall("if", exact, w.newCall("-", exact, step), exact)
	}
	out := w.newAggregate(e.Name, append(values, w.newCall("-", one, fraction))...)
	out.OrderBy = nil
	return out
}

// percentileSign moves the limits as far out as they may lie, and looks whether the percentile follows. Of <5, <5, 6,
// 7 and 9, the median stays 6, but the lower quartile falls, so it is only known to be at most 5.
func (w callRewriter) percentileSign(args []sqlparse.Expr) sqlparse.Expr {
	x, fraction := args[0], args[1]
	zero := w.newLiteral("0", sqlparse.IntegerLiteral)
	percentile := func(of sqlparse.Expr) sqlparse.Expr { return w.newAggregate("percentile_cont", of, fraction) }
	follows := func(direction, staysWithin string, far sqlparse.Expr) sqlparse.Expr {
		moved := w.newCall("if", w.newCall("=", w.newCall(staysWithin, x, far), zero), far, x)
		return w.newCall(direction, percentile(moved), percentile(x))
	}
	sign := func(text string) sqlparse.Expr { return w.newLiteral(text, sqlparse.StringLiteral) }

	far := w.newLiteral("99999999999999", sqlparse.IntegerLiteral) // beyond any result, and still a DECIMAL(18,4)
	falls, rises := follows("<", "certainly_above", w.newCall("-", zero, far)), follows(">", "certainly_below", far)
	return w.newCall("if", falls,
		w.newCall("if", rises, sign("?"), sign("<=")),
		w.newCall("if", rises, sign(">="), sign("=")))
}
