package function

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

const multiIfSignature = "multiIf(condition, value, ..., otherwise)"

func multiIf(args []expr.Expr) (expr.Expr, error) {
	if len(args) < 3 || len(args)%2 == 0 {
		return nil, wrongArity("multiif", multiIfSignature)
	}
	var whens, thens []expr.Expr
	for ; len(args) > 1; args = args[2:] {
		whens = append(whens, args[0])
		thens = append(thens, args[1])
	}
	return expr.NewCase(whens, thens, args[0])
}

// aggregateNames maps ClickHouse and SQL Server aggregate names to ours.
var aggregateNames = map[string]string{
	"stdev": "stddev_samp", "stdevp": "stddev_pop", "var": "var_samp", "varp": "var_pop",
	"stddevsamp": "stddev_samp", "stddevpop": "stddev_pop", "varsamp": "var_samp", "varpop": "var_pop",
	"covarsamp": "covar_samp", "covarpop": "covar_pop", "any": "any_value",
	"groupbitand": "bit_and", "groupbitor": "bit_or", "groupbitxor": "bit_xor",
}

// dialectAggregate rewrites a ClickHouse or SQL Server aggregate, and returns nil for any other call. Approximate
// aggregates are computed exactly.
func dialectAggregate(e *sqlparse.Call) *sqlparse.Call {
	w := callRewriter{e}
	if name, ok := aggregateNames[e.Name]; ok {
		return w.newAggregate(name, e.Args...)
	}

	switch n := len(e.Args); e.Name {
	case "uniq", "uniqexact", "uniqcombined", "uniqcombined64", "uniqhll12", "countdistinct":
		out := w.newAggregate("count", e.Args...)
		out.Distinct = true
		return out
	case "quantile()", "quantiletdigest()", "quantileexactinclusive()":
		if n == 2 {
			return w.newAggregate("percentile_cont", e.Args[1], e.Args[0])
		}
	case "medianexact":
		half := []sqlparse.Expr{w.newLiteral("0.5", sqlparse.DecimalLiteral)}
		return w.newAggregate("quantileexact()", slices.Concat(half, e.Args)...)
	case "quantileexact()":
		if n == 2 {
			// quantileExact is the first value whose cumulative fraction exceeds the level; PERCENTILE_DISC is the
			// first to reach it.
			level := e.Args[0]
			one := w.newLiteral("1", sqlparse.IntegerLiteral)
			above := w.newCall("+", level, w.newLiteral("0.000000000000001", sqlparse.DecimalLiteral))
			return w.newAggregate("percentile_disc", e.Args[1], w.newCall("if", w.newCall("=", level, one), one, above))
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

	out := callRewriter{e}.newAggregate(name, e.Args[:last]...)
	if out.Filter = e.Args[last]; e.Filter != nil {
		out.Filter = &sqlparse.Logic{Pos: e.Pos, Operands: []sqlparse.Expr{e.Filter, out.Filter}}
	}
	if _, ok := aggregate.Lookup(name); ok {
		return out
	}
	return dialectAggregate(out)
}
