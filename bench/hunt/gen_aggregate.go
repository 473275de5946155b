package hunt

import "fmt"

// output is a column of a select list. A prefix marks it as inexact, in which case nothing may depend on it.
type output struct {
	term
	prefix string
}

func approximate(format string, args ...any) output {
	return output{term{sql: fmt.Sprintf(format, args...)}, approxPrefix}
}

// sumDigits is the minimum precision assumed for a sum, which excludes it from arithmetic.
const sumDigits = 19

// total is SUM over an argument of the type of t.
func total(sql string, t term) output {
	if !t.exact() {
		return approximate("%s", sql)
	}
	t.sql, t.kind, t.digits, t.unsigned, t.few = sql, fixed, max(t.digits+8, sumDigits), false, false
	return output{term: t}
}

func (g *generator) count(format string, args ...any) output {
	return output{term: g.whole(fmt.Sprintf(format, args...), 0, 4)}
}

// plainAggregate returns an aggregate that accepts a FILTER or OVER clause, given as suffix.
func (g *generator) plainAggregate(s scope, suffix string) output {
	x := g.number(s, term.summable)
	switch g.IntN(8) {
	case 0:
		return g.count("COUNT(*)%s", suffix)
	case 1:
		return g.count("COUNT(%s)%s", g.value(s).sql, suffix)
	case 2, 3:
		return output{term: g.value(s).wrap(oneOf(g.random, "MIN", "MAX")+"(%s)%s", suffix)}
	case 4:
		return approximate("AVG(%s)%s", x.sql, suffix)
	}
	return total("SUM("+x.sql+")"+suffix, x)
}

func (g *generator) aggregate(s scope) output {
	switch n := g.IntN(20); {
	case n < 9:
		return g.plainAggregate(s, "")
	case n < 10:
		return g.plainAggregate(s, optional(" FILTER (WHERE "+g.predicate(s)+")"))
	case n < 14:
		many := g.find(s, func(t term) bool { return !t.few }, s[0])
		return g.count("COUNT(DISTINCT %s)", oneOf(g.random, many, g.value(s)).sql)
	case n < 16:
		const cancelDigits = 9 // DuckDB's doubles lose more than absoluteError between larger values
		x, fraction := g.number(s, func(t term) bool { return t.kind <= double && t.digits <= cancelDigits }), g.IntN(9)
		return oneOf(g.random,
			approximate("MEDIAN(%s)", x.sql), approximate("QUANTILE_CONT(%s, %.3f)", x.sql, float64(fraction)/8),
			output{term: g.number(s, term.summable).wrap("QUANTILE_DISC(%s, %.3f)", float64(fraction)/8)})
	}
	return g.rareAggregate(s)
}

// pivot returns one aggregate for each of several conditions.
func (g *generator) pivot(s scope) (outputs []output) {
	x, sums := g.number(s, term.summable), g.percent(50)
	for _, when := range g.byCode(s) {
		cell := x.wrap("CASE WHEN %[2]s THEN %[1]s END", when)
		if sums {
			outputs = append(outputs, total("SUM("+cell.sql+")", x))
		} else {
			outputs = append(outputs, output{term: cell.wrap("MAX(%s)")})
		}
	}
	return outputs
}

func (g *generator) rareAggregate(s scope) output {
	x, y := g.number(s, term.small), g.number(s, term.small)
	switch g.IntN(11) {
	case 0:
		return approximate("%s(%s)", oneOf(g.random, "STDDEV_SAMP", "STDDEV_POP", "VAR_SAMP", "VAR_POP"), x.sql)
	case 1:
		return approximate("%s", g.quotient("SUM("+x.sql+")", "COUNT("+y.sql+")"))
	case 2:
		return approximate("%s(ABS(%s))", oneOf(g.random, "SUM", "AVG"), g.quotient(x.signed(), y.signed()))
	case 3:
		x = g.number(s, term.summable)
		return oneOf(g.random, total("SUM(DISTINCT "+x.sql+")", x), approximate("AVG(DISTINCT %s)", x.sql),
			output{term: x.wrap("QUANTILE_DISC(DISTINCT %s, 0.5)")})
	case 4:
		// The oracle's ANY_VALUE is MIN, which holds for a single call. Several take one row; gen_ties.go checks that.
		if g.hasAnyValue {
			return output{term: g.value(s).wrap("MIN(%s)")}
		}
		g.hasAnyValue = true
		return output{term: g.value(s).wrap("ANY_VALUE(%s)")}
	case 5:
		return g.count("CAST(%s(%s) AS BIGINT)", oneOf(g.random, "BOOL_AND", "BOOL_OR"), g.predicate(s))
	case 6:
		t := g.find(s, func(t term) bool { return t.few && t.kind == text }, term{sql: "UPPER('x')"})
		return output{term: term{
			sql: fmt.Sprintf("STRING_AGG(DISTINCT %s, '|' ORDER BY %[1]s)", t.sql), kind: text,
			literal: func() string { return "'M'" },
		}}
	case 7:
		squares := "REGR_SXX"
		if y.exact() { // DuckDB's own loses digits if the values are large and close together
			squares = either(squares, "exact_sxx")
		}
		return approximate("%s(%s, %s)", oneOf(g.random, "REGR_AVGX", squares), x.sql, y.sql)
	}

	v, w := g.value(s).sql, g.value(s).sql
	return output{term{sql: oneOf(g.random, "APPROX_COUNT_DISTINCT("+v+")", "MODE("+v+")", "ARG_MAX("+v+", "+w+")",
		"COVAR_POP("+x.sql+", "+y.sql+")")}, ownPrefix}
}

// window returns a window function. The unique columns break ties where the result would depend on them.
func (g *generator) window(s scope, unique string) output {
	partition := ""
	if g.percent(85) {
		// The keys must differ: DuckDB 1.5 confuses PARTITION BY a, a with another window's PARTITION BY a, b.
		partition = "PARTITION BY " + g.keys(s, oneOf(g.random, 1, 1, 2)).list()
	}
	peers := partition + " ORDER BY " + g.value(s).sql + g.direction()
	order := peers + ", " + unique
	frame := oneOf(g.random, "UNBOUNDED PRECEDING AND CURRENT ROW", "CURRENT ROW AND UNBOUNDED FOLLOWING",
		fmt.Sprintf("%d PRECEDING AND %d FOLLOWING", g.magnitude(1, 3000), g.IntN(4)), "5 PRECEDING AND 2 PRECEDING")
	frame = order + " ROWS BETWEEN " + frame + oneOf(g.random, "", "", "", optional(" EXCLUDE CURRENT ROW"))

	switch g.IntN(13) {
	case 0, 1:
		return g.count("%s OVER (%s)", oneOf(g.random, "ROW_NUMBER()", "ROW_NUMBER()", "NTILE(4)"), order)
	case 2:
		return g.count("%s() OVER (%s)", oneOf(g.random, "RANK", "DENSE_RANK"), peers)
	case 3:
		return approximate("%s() OVER (%s)", oneOf(g.random, "PERCENT_RANK", "CUME_DIST"), peers)
	case 4:
		return output{
			term: g.value(s).wrap(oneOf(g.random, "LAG", "LEAD")+"(%s, %d) OVER (%s)", g.between(1, 3), order),
		}
	case 5:
		name, nulls := oneOf(g.random, "FIRST_VALUE", "LAST_VALUE"), oneOf(g.random, "", " IGNORE NULLS")
		return output{term: g.value(s).wrap(name+"(%s%s) OVER (%s)", nulls, frame)}
	case 6:
		return g.count("COUNT(DISTINCT %s) OVER (%s)", g.value(s).sql, oneOf(g.random, partition, peers))
	case 7:
		by := g.number(s, func(t term) bool { return t.small() && t.kind == integer })
		return g.plainAggregate(s, fmt.Sprintf(" OVER (%s ORDER BY %s RANGE BETWEEN %d PRECEDING AND CURRENT ROW)",
			partition, by.signed(), g.magnitude(1, 300)))
	case 8:
		return oneOf(g.random,
			approximate("STDDEV_POP(%s) OVER (%s)", g.number(s, term.small).sql, oneOf(g.random, partition, frame)),
			output{term: g.number(s, term.summable).wrap("QUANTILE_DISC(%s, 0.75) OVER (%s)", frame)})
	}
	return g.plainAggregate(s, " OVER ("+oneOf(g.random, partition, peers, frame, frame)+")")
}

func (g *generator) direction() string {
	if g.nullsLast {
		return oneOf(g.random, "", " DESC") + " NULLS LAST"
	}
	return oneOf(g.random, "", "", "", " DESC", " DESC", " DESC", " NULLS LAST", " DESC NULLS FIRST")
}
