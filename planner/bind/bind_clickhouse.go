package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

func multiIf(args []expr.Expr) (expr.Expr, error) {
	if len(args) < 3 || len(args)%2 == 0 {
		return nil, wrongArity("multiif", function.MultiIfSignature)
	}
	var whens, thens []expr.Expr
	for ; len(args) > 1; args = args[2:] {
		whens, thens = append(whens, args[0]), append(thens, args[1])
	}
	return expr.NewCase(whens, thens, args[0])
}

// aggregateNames are the names that ClickHouse and SQL Server have for aggregates.
var aggregateNames = map[string]string{
	"stdev": "stddev_samp", "stdevp": "stddev_pop", "var": "var_samp", "varp": "var_pop",
	"stddevsamp": "stddev_samp", "stddevpop": "stddev_pop", "varsamp": "var_samp", "varpop": "var_pop",
	"covarsamp": "covar_samp", "covarpop": "covar_pop", "any": "any_value",
	"groupbitand": "bit_and", "groupbitor": "bit_or", "groupbitxor": "bit_xor",
}

// foreignAggregate rewrites an aggregate of ClickHouse or SQL Server; it returns nil for every other call. Estimates
// are computed exactly.
func foreignAggregate(e *sqlparse.Call) *sqlparse.Call {
	w := function.Writer{e}
	if name, ok := aggregateNames[e.Name]; ok {
		return w.Aggregate(name, e.Args...)
	}
	switch n := len(e.Args); e.Name {
	case "uniq", "uniqexact", "uniqcombined", "uniqcombined64", "uniqhll12", "countdistinct":
		out := w.Aggregate("count", e.Args...)
		out.Distinct = true
		return out
	case "quantile()", "quantiletdigest()", "quantileexactinclusive()":
		if n == 2 {
			return w.Aggregate("percentile_cont", e.Args[1], e.Args[0])
		}
	case "medianexact":
		half := []sqlparse.Expr{w.Literal("0.5", sqlparse.DecimalLiteral)}
		return w.Aggregate("quantileexact()", slices.Concat(half, e.Args)...)
	case "quantileexact()":
		if n == 2 {
			// It is the first value whose share exceeds the level, where PERCENTILE_DISC is the first to reach it.
			level, one := e.Args[0], w.Literal("1", sqlparse.IntegerLiteral)
			above := w.CallX("+", level, w.Literal("0.000000000000001", sqlparse.DecimalLiteral))
			return w.Aggregate("percentile_disc", e.Args[1], w.CallX("if", w.CallX("=", level, one), one, above))
		}
	}
	return ifCombinator(e)
}

// ifCombinator turns sumIf(x, condition) into SUM(x) FILTER (WHERE condition), for any aggregate.
func ifCombinator(e *sqlparse.Call) *sqlparse.Call {
	name := strings.Replace(strings.TrimSuffix(e.Name, "if"), "if()", "()", 1)
	last := len(e.Args) - 1
	if name == e.Name || last < 1 {
		return nil
	}
	out := function.Writer{e}.Aggregate(name, e.Args[:last]...)
	if out.Filter = e.Args[last]; e.Filter != nil {
		out.Filter = &sqlparse.Logic{Pos: e.Pos, Operands: []sqlparse.Expr{e.Filter, out.Filter}}
	}
	if _, ok := aggregate.Lookup(name); ok {
		return out
	}
	return foreignAggregate(out)
}
