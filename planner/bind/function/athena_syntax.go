package function

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
)

// athenaFields are the fields of EXTRACT that mean the function of that name.
var athenaFields = strings.Fields("week dow day_of_week doy day_of_year day_of_month yow year_of_week")

// RewriteAthena returns what a call in Athena's dialect stands for, or nil if it can be bound as it is.
func RewriteAthena(e *sqlparse.Call) sqlparse.Expr {
	isWeighted := e.Name == "approx_percentile" && len(e.Args) == 3 // as in Trino, whatever the dialect
	if !e.Athena && !isWeighted || e.Operator || len(e.Args) == 0 {
		return nil
	}
	plain := *e
	plain.Athena = false
	w, x := callRewriter{&plain}, e.Args[0]

	switch fmt.Sprint(e.Name, "/", len(e.Args)) {
	case "extract/1":
		if unit := strings.ToLower(e.Unit); slices.Contains(athenaFields, unit) {
			return &sqlparse.Call{Pos: e.Pos, Name: unit, Args: e.Args, Athena: true}
		}
	case "date_add/3": // with a unit that MySQL's grammar lacks
		return w.newCall("dateadd", e.Args...)
	case "from_unixtime/2":
		instant := &sqlparse.Call{Pos: e.Pos, Name: e.Name, Args: e.Args[:1], Athena: true}
		return OperatorCall("at time zone", instant, e.Args[1])
	case "rand/1", "random/1":
		return w.formula("CAST(FLOOR(a * b) AS SIGNED)", w.newCall("rand"), x)
	case "stddev/1":
		return w.newAggregate("stddev_samp", x)
	case "variance/1":
		return w.newAggregate("var_samp", x)
	case "skewness/1": // of the population
		return w.formula("a * (b - 2) / SQRT(b * (b - 1e0))", w.Call, w.newAggregate("count", x))
	case "geometric_mean/1":
		logarithms := w.newAggregate("avg", w.newCall("ln", x))
		return w.formula("IF(a < 0, NULL, IF(a = 0, 0, EXP(b)))", w.newAggregate("min", x), logarithms)
	case "listagg/1":
		return w.newAggregate(e.Name, x, w.newLiteral("", sqlparse.StringLiteral))
	case "max_by/2", "min_by/2": // they return the NULL of their row
		missing := w.newAggregate(e.Name, w.newCall(sqlparse.MissingTest, x), e.Args[1])
		return w.formula("IF(a, NULL, b)", missing, w.Call)
	case "approx_percentile/2", "approx_percentile/3":
		last := len(e.Args) - 1
		return w.approxPercentile(e.Args[:last], e.Args[last])
	}
	return nil
}

// approxPercentile returns the first value that exceeds a fraction of the rows, as Trino's digest does while it is
// exact. values has the value, and may have its weight.
func (w callRewriter) approxPercentile(values []sqlparse.Expr, fraction sqlparse.Expr) sqlparse.Expr {
	if fractions, several := sqlparse.ListElements(fraction); several {
		var list []sqlparse.Expr
		for _, f := range fractions {
			list = append(list, w.approxPercentile(values, f))
		}
		return w.newCall("json_array", list...)
	}
	next := w.formula("CAST(a AS DECIMAL(20,18)) + IF(a < 1, 0.000000000000000001, 0)", fraction)
	return w.newAggregate("percentile_disc", append(slices.Clip(values), next)...)
}

// formula returns an expression in which a, b and so on stand for the arguments.
func (w callRewriter) formula(text string, args ...sqlparse.Expr) sqlparse.Expr {
	body, _, err := sqlparse.ParseExpression(text)
	if err != nil {
		panic("BUG: formula " + text + ": " + err.Error())
	}
	return sqlparse.Rewrite(body, func(e sqlparse.Expr) sqlparse.Expr {
		switch e := e.(type) {
		case *sqlparse.Column:
			return args[e.Name[0]-'a']
		case *sqlparse.Call:
			e.Pos = w.Pos
		case *sqlparse.Cast:
			e.Pos = w.Pos
		case *sqlparse.Literal:
			e.Pos = w.Pos
		}
		return e
	})
}
