package hunt

import (
	"fmt"
	"slices"
	"strings"
)

// largeJoin joins the fact table with itself, with several tables, by a range, or as the inner side of EXISTS.
func (a analyst) largeJoin(t scope) selection {
	d, u := a.scopeOf(&a.data.dimension, "d")[2:], a.scopeOf(&a.data.fact, "u")
	previous := "t " + oneOf(a.random, "JOIN", "JOIN", "LEFT JOIN") + " t u ON u.id = t.id - 1" +
		oneOf(a.random, "", optional(" AND u.c1 = t.c1"))
	switch a.IntN(7) {
	case 0:
		return a.summary(previous+a.where(oneOf(a.random, t, u)), oneOf(a.random, nil, t[1:2]), slices.Concat(t, u))
	case 1:
		from := previous + " JOIN d ON d.k1 = " + a.joinKey() + " WHERE " + a.predicate(d)
		return a.summary(from, a.keys(d, 1), slices.Concat(t, u))
	case 2:
		width := a.data.fact.rows / a.between(10, 60)
		bands := fmt.Sprintf("t JOIN (SELECT id * %d AS lo, (id + 1) * %[1]d AS hi FROM t WHERE id <= 60) b", width)
		return a.summary(bands+" ON t.id >= b.lo AND t.id < b.hi"+a.where(t), scope{a.whole("b.lo", 0, width)}, t)
	case 3:
		exists := fmt.Sprintf("d WHERE %sEXISTS (SELECT 1 FROM t WHERE %s = d.k1 AND %s)",
			oneOf(a.random, "", "NOT "), a.joinKey(), a.predicate(t))
		return a.summary(exists, oneOf(a.random, nil, d[:1]), d)
	case 4: // each of a few rows beside all rows of its kind
		peers := fmt.Sprintf("t JOIN t u ON u.c1 = t.c1 WHERE u.id <= %d", a.between(5, 30))
		x := a.number(t, term.small)
		q := a.selectList(u[:1], []output{a.count("COUNT(*)"), total("SUM("+x.sql+")", x)})
		q.sql = "SELECT " + q.sql + " FROM " + peers + " GROUP BY u.id"
		return q
	case 5: // several tables by computed keys, in any order
		tables := []string{"t", "t u", "d"}
		a.Shuffle(len(tables), func(i, j int) { tables[i], tables[j] = tables[j], tables[i] })
		from := fmt.Sprintf("%s WHERE u.id + 1 = t.id AND d.k1 = %s AND %s", strings.Join(tables, ", "),
			a.joinKey(), a.predicate(oneOf(a.random, d, u)))
		return a.summary(from, a.keys(d, 1), slices.Concat(t, u))
	}
	first := fmt.Sprintf("t JOIN (SELECT u.c2 AS k, MIN(u.c5) AS since FROM t u%s GROUP BY 1) f", a.where(u))
	return a.summary(first+" ON f.k = t.c2 AND t.c5 > f.since"+a.where(t), oneOf(a.random, nil, t[1:2]), t)
}

// report has subtotals, describes one value, or reads a common table expression twice.
func (a analyst) report(t scope) selection {
	switch a.IntN(3) {
	case 0:
		keys := scope{t[1], a.find(t[2:], func(x term) bool { return x.few }, t[3])}
		q := a.selectList(append(keys, a.whole("GROUPING("+keys.list()+")", 0, 3)), []output{a.measure(t)})
		q.sql = fmt.Sprintf("SELECT %s FROM t%s GROUP BY %s(%s) HAVING COUNT(*) > 0",
			q.sql, a.where(t), oneOf(a.random, "ROLLUP", "CUBE"), keys.list())
		return q
	case 1:
		x := oneOf(a.random, t...)
		x = oneOf(a.random, x, a.derive(t, x))
		outputs := []output{a.count("COUNT(%s)", x.sql), {term: x.wrap("MIN(%s)")}, {term: x.wrap("MAX(%s)")}}
		q := a.selectList(nil, outputs)
		q.sql = "SELECT " + q.sql + " FROM t" + a.where(t)
		return q
	}
	return selection{sql: fmt.Sprintf("WITH w AS (SELECT %s AS k, COUNT(*) AS n FROM t%s GROUP BY 1) "+
		"SELECT COUNT(*) AS x1, MAX(k) AS x2 FROM w WHERE n * 2 > (SELECT MAX(n) FROM w)", a.value(t).sql, a.where(t))}
}

// lookup lists the rows of a few patients or of a few days.
func (a analyst) lookup(t scope) selection {
	patient, moment := t[2], t[5]
	var outputs []output
	for _, c := range t[1:a.between(3, min(len(t), 12))] {
		outputs = append(outputs, output{term: c})
	}
	q := a.selectList(t[:1], outputs)
	q.sql = "SELECT " + q.sql + " FROM t WHERE " + optional(a.predicate(t)+" AND ") + oneOf(a.random,
		patient.sql+" = "+patient.literal(),
		fmt.Sprintf("%s IN (%s, %s, %s)", patient.sql, patient.literal(), patient.literal(), patient.literal()),
		fmt.Sprintf("%s BETWEEN %s AND %[2]s + INTERVAL %d DAY", moment.sql, moment.literal(), a.between(1, 7)))
	return q
}
