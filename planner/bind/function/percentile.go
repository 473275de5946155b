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
	if len(e.Args) != 2 || !strings.Contains(e.Name, "tile") {
		return nil
	}

	def, _ := aggregate.Lookup(e.Name)
	fractions, several := sqlparse.ListElements(e.Args[1])
	switch {
	case def.Params != 1:
		return nil
	case several:
		fractions = slices.Clone(fractions)
		for i, f := range fractions {
			fractions[i] = w.newAggregate(e.Name, e.Args[0], f)
		}
		return w.newCall("json_array", fractions...)
	case len(e.OrderBy) == 0 || !e.OrderBy[0].Desc:
		return nil
	}

	one, fraction := w.newLiteral("1", sqlparse.IntegerLiteral), e.Args[1]
	if def.Name == "percentile_disc" {
		// The first value to reach p from the top is the first to exceed 1 - p from the bottom. A fraction has at most
		// 18 decimals, so the smallest step turns "reach" into "exceed".
		exact := &sqlparse.Cast{Pos: e.Pos, Operand: fraction, Type: "DECIMAL(20,18)"}
		step := w.newLiteral("0.000000000000000001", sqlparse.DecimalLiteral)
		fraction = w.newCall("if", exact, w.newCall("-", exact, step), exact)
	}
	out := w.newAggregate(e.Name, e.Args[0], w.newCall("-", one, fraction))
	out.OrderBy = nil
	return out
}
