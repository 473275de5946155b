package hunt

import (
	"fmt"
	"slices"
)

// analyst writes the queries that are timed. It shares the generator's expressions, but keeps to the shapes that
// analysts write, and to results of at most a few thousand rows, so that no engine is timed on its output.
type analyst struct{ *generator }

// query returns the next query and its kind.
func (a analyst) query() (kind string, q query) {
	a.names = 0
	t := a.scopeOf(&a.data.fact, "t")
	var s selection
	switch n := a.IntN(125); {
	case n < 14:
		kind, s = "filter", a.summary("t WHERE "+a.predicate(t)+optional(" AND "+a.comparison(t, a.value(t))), nil, t)
	case n < 44:
		kind, s = "group", a.summary("t"+a.where(t), a.keys(t[1:], oneOf(a.random, 1, 1, 1, 1, 2, 2, 2, 3, 4, 6)), t)
	case n < 52:
		kind, s = "dates", a.summary("t"+a.where(t), a.period(t), t)
	case n < 66:
		kind, s = "join", a.join(t)
	case n < 71:
		kind, s = "subquery", a.summary("t WHERE "+a.subquery(t), oneOf(a.random, nil, t[1:2]), t)
	case n < 81:
		kind, s = "window", a.window(t)
	case n < 90:
		kind, s = "top N", a.topRows(t)
	case n < 93:
		kind, s = "distinct", a.counted(a.distinct(source{sql: "t" + a.where(t), scope: t[1:]}).sql)
	case n < 96:
		kind, s = "set operation", a.cohorts(t)
	case n >= 115:
		kind, s = "large join", a.largeJoin(t)
	case n >= 104:
		kind, s = "report", a.report(t)
	case n >= 100:
		kind, s = "lookup", a.lookup(t)
	default:
		inner := fmt.Sprintf("(SELECT %s AS k, COUNT(*) AS n FROM t%s GROUP BY 1) q", t[2].sql, a.where(t))
		kind, s = "group", a.summary(inner, scope{a.whole("n", 1, 5)}, scope{a.whole("n", 1, 5)})
	}

	if s.large || s.keys > 1 {
		s.sql += a.orderBy(s) + fmt.Sprint(" LIMIT ", oneOf(a.random, 10, 10, 20, 100, 1000))
	}
	return kind, query(s.sql)
}

// summary computes one to four measures per group.
func (a analyst) summary(from string, keys, measured scope) selection {
	var outputs []output
	for range oneOf(a.random, 1, 1, 2, 2, 4) {
		outputs = append(outputs, a.measure(measured))
	}
	if a.percent(4) {
		outputs = a.pivot(measured)
	}
	q := a.selectList(keys, outputs)
	if q.sql = "SELECT " + q.sql + " FROM " + from; len(keys) > 0 {
		q.sql += " GROUP BY " + keys.list() + oneOf(a.random, "", "", "", "", optional(" HAVING COUNT(*) > 1"))
	}
	return q
}

func (a analyst) measure(s scope) output {
	x, y := a.number(s, term.small), a.number(s, term.small)
	switch a.IntN(19) {
	case 0, 1:
		return a.count("COUNT(DISTINCT %s)", oneOf(a.random, s[min(2, len(s)-1)], a.value(s)).sql)
	case 2:
		return approximate(oneOf(a.random, "MEDIAN(%s)", "QUANTILE_CONT(%s, 0.9)"), x.sql)
	case 3:
		return oneOf(a.random, approximate("STDDEV_SAMP(%s)", x.sql), approximate("CORR(%s, %s)", x.sql, y.sql))
	case 4:
		return approximate("SUM(CASE WHEN %s THEN %s * 0.8 ELSE %[2]s END)", a.comparison(s, a.value(s)), x.sql)
	case 5:
		return a.count("SUM(CASE WHEN %s THEN 1 ELSE 0 END)", a.predicate(s))
	case 6:
		return approximate(oneOf(a.random, "SUM(%s * %s)", "AVG(CAST(%s AS DOUBLE) / NULLIF(%s, 0))"), x.sql, y.sql)
	case 7, 8:
		return a.count("COUNT(*)")
	case 9:
		return approximate(oneOf(a.random, "SUM(ABS(%s) / 60)", "AVG(ABS(%s) / 88.4)"), x.sql)
	}
	return a.plainAggregate(s, "")
}

func isTemporal(t term) bool { return t.kind == date || t.kind == timestamp }

// period returns the keys of a time series.
func (a analyst) period(t scope) scope {
	when := a.find(t, isTemporal, t[0])
	keys := oneOf(a.random, scope{applied(when, "YEAR(%s)", integer), applied(when, "MONTH(%s)", integer)},
		scope{a.dateFunction(t, when)}, scope{applied(when, "CAST(DATE_TRUNC('month', %s) AS DATE)", date)})
	return append(keys, t[1:a.between(1, 2)]...)
}

func (a analyst) joinKey() string { return "t." + a.data.keys[0].name }

func (a analyst) join(t scope) selection {
	d := a.scopeOf(&a.data.dimension, "d")[2:]
	both := slices.Concat(t, d)
	from := oneOf(a.random, "t JOIN", "t JOIN", "t LEFT JOIN") + " d ON d.k1 = " + a.joinKey()
	keys := slices.Concat(a.keys(d, 1), a.keys(t[1:], oneOf(a.random, 0, 0, 1)))
	return a.summary(from+a.where(oneOf(a.random, t, d)), keys, both)
}

func (a analyst) subquery(t scope) string {
	d, u := a.scopeOf(&a.data.dimension, "d")[2:], a.scopeOf(&a.data.fact, "u")
	return oneOf(a.random,
		fmt.Sprintf("%s IN (SELECT d.k1 FROM d WHERE %s)", a.joinKey(), a.predicate(d)),
		fmt.Sprintf("NOT EXISTS (SELECT 1 FROM d WHERE d.k1 = %s AND %s)", a.joinKey(), a.predicate(d)),
		fmt.Sprintf("t.c2 IN (SELECT u.c2 FROM t u WHERE %s)", a.predicate(u)),
		"t.c5 = (SELECT MAX(u.c5) FROM t u WHERE u.c2 = t.c2)")
}

// window summarizes the first rows of each partition, or the values of a window function.
func (a analyst) window(t scope) selection {
	x := a.find(t[1:], term.small, t[0])
	partition := "PARTITION BY " + oneOf(a.random, t[2:3], t[2:3], t[1:2], a.keys(t[1:], 2)).list()
	peers := partition + " ORDER BY " + oneOf(a.random, x, a.find(t, isTemporal, x)).sql + a.direction()
	order, filter := peers+", t.id", ""
	call := oneOf(a.random,
		fmt.Sprintf("%s - LAG(%[1]s, 1, %[1]s) OVER (%s)", x.sql, order),
		fmt.Sprintf("SUM(%s) OVER (%s ROWS UNBOUNDED PRECEDING)", x.sql, order),
		fmt.Sprintf("AVG(%s) OVER (%s ROWS BETWEEN 6 PRECEDING AND CURRENT ROW)", x.sql, order),
		fmt.Sprintf("%s - MAX(%[1]s) OVER (%s)", x.sql, partition), "RANK() OVER ("+peers+")")
	if a.percent(35) {
		call, filter = "ROW_NUMBER() OVER ("+order+")", fmt.Sprint(" WHERE w <= ", a.between(1, 3))
	}
	return selection{sql: fmt.Sprintf(
		"SELECT SUM(ABS(w)) AS approx_w%s FROM (SELECT %s AS v, %s AS w FROM t%s) q%s",
		optional(", MAX(v) AS x1"), x.sql, call, a.where(t), filter)}
}

func (a analyst) topRows(t scope) selection {
	var outputs []output
	for _, k := range a.keys(t[1:], a.between(1, 6)) {
		outputs = append(outputs, output{term: k})
	}
	q := a.selectList(t[:1], outputs)
	q.sql = "SELECT " + q.sql + " FROM t" + a.where(t)
	return q
}

func (a analyst) cohorts(t scope) selection {
	return a.counted(fmt.Sprintf("SELECT %s FROM t WHERE %s %s DISTINCT SELECT %[1]s FROM t WHERE %[4]s",
		oneOf(a.random, t[2:3], t[2:3], t[1:3]).list(), a.predicate(t),
		oneOf(a.random, "UNION", "INTERSECT", "EXCEPT"), a.predicate(t)))
}

func (a analyst) counted(sql string) selection {
	return selection{sql: "SELECT COUNT(*) AS n FROM (" + sql + ") q"}
}
