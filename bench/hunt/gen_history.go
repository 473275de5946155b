package hunt

import "fmt"

// history joins the events of a few patients in time, in the spellings that are searched instead of paired. One patient
// has most of the events. Times tie, and a few intervals are long or have no end.
func (g *generator) history() query {
	start := fmt.Sprintf("1700000000 + id * %d %% 1009 * 600", g.between(1, 400))
	events := fmt.Sprintf("WITH e AS (SELECT id, GREATEST(id %% 10, %d) AS p, id * 7 %% 23 AS v, "+
		"FROM_UNIXTIME(%s) AS t0, CASE WHEN id %% 97 > 0 "+
		"THEN FROM_UNIXTIME(%[2]s + CASE WHEN id %% 61 = 1 THEN 500000 ELSE id %% 9 * 600 END) "+
		"END AS t1 FROM t WHERE id < %d) ", g.between(5, 9), start, g.magnitude(100, 1200))
	patient := oneOf(g.random, " AND a.p = b.p", " AND a.p = b.p", " AND a.p = b.p AND a.id <> b.id", "")

	hours := either("TIMESTAMPDIFF(HOUR, a.t0, b.t1)", "date_sub('hour', a.t0, b.t1)")
	if g.percent(25) {
		others := " FROM e b WHERE b.t1 IS NOT NULL" + patient
		apart := fmt.Sprint(" AND ", hours, oneOf(g.random, " < ", " <= ", " > ", " >= "), g.between(0, 4)-2)
		return inZone("UTC", events+"SELECT a.id AS x1, (SELECT "+oneOf(g.random,
			"b.v"+others+" ORDER BY ABS("+hours+"), b.id LIMIT 1", "MIN(ABS("+hours+"))"+others,
			"b.v"+others+apart+" ORDER BY "+hours+", b.id LIMIT 1", "MAX("+hours+") + SUM(b.v)"+others+apart,
		)+") AS x2 FROM e a")
	}
	if g.percent(50) {
		minutes := either("TIMESTAMPDIFF(MINUTE, b.t0, a.t0)", "date_sub('minute', b.t0, a.t0)")
		on := oneOf(g.random, "", "a.v > b.v AND ") + oneOf(g.random,
			"a.t0 BETWEEN b.t0 AND b.t1", "a.t0 <= b.t1 AND a.t1 > b.t0",
			"a.t0 >= b.t0 AND (a.t0 < b.t1 OR b.t1 IS NULL)",
			fmt.Sprintf("%s BETWEEN %d AND 60", minutes, g.between(0, 90)-40), "ABS("+minutes+") <= 30")
		return inZone("UTC", events+"SELECT a.id AS x1, COUNT(b.id) AS x2, SUM(b.v) AS x3 FROM e a "+
			oneOf(g.random, "", "LEFT ")+"JOIN e b ON "+on+patient+" GROUP BY 1")
	}

	op, order, extreme := oneOf(g.random, " < ", " <= "), " ORDER BY b.t1 DESC, b.id LIMIT 1", "MAX"
	if g.percent(30) {
		op, order, extreme = oneOf(g.random, " > ", " >= "), " ORDER BY b.t1, b.id LIMIT 1", "MIN"
	}
	join := func() string { return oneOf(g.random, " JOIN ", " LEFT JOIN ") }
	others := " FROM e b WHERE b.t1" + op + "a.t0" + patient
	return inZone("UTC", events+"SELECT a.id AS x1, "+oneOf(g.random,
		"(SELECT b.v"+others+order+") AS x2 FROM e a",
		"n.v AS x2 FROM e a, LATERAL (SELECT b.v"+others+order+") n",
		"n.v AS x2 FROM e a, LATERAL (SELECT b.v"+others+order+" OFFSET 2) n WHERE a.v > 3",
		"(SELECT "+oneOf(g.random, "COUNT(*)", "SUM(b.v)", "COUNT(DISTINCT b.v)")+others+") AS x2 FROM e a",
		"SUM(b.v) AS x2, COUNT(*) AS x3 FROM e a LEFT JOIN e b ON b.t1"+op+"a.t0"+patient+" GROUP BY 1",
		"(SELECT COUNT(*)"+others+") AS x2, (SELECT SUM(b.v)"+others+") AS x3 FROM e a",
		"(SELECT b.id"+others+" ORDER BY NULLIF(b.v, 5)"+oneOf(g.random, " NULLS LAST", " DESC NULLS FIRST", " DESC")+
			", b.id LIMIT 1) AS x2 FROM e a",
		oneOf(g.random, "MAX(c.v)", "COUNT(*)")+" AS x2 FROM e a"+join()+"e b ON b.t1"+op+"a.t0"+patient+
			join()+"e c ON c.id = "+oneOf(g.random, "a.v", "b.v")+" AND c.v > 4 GROUP BY 1",
		"UNIX_TIMESTAMP((SELECT "+extreme+"(b.t1)"+others+")) AS x2 FROM e a",
		"a.v AS x2 FROM e a WHERE a.v = 1 OR NOT EXISTS (SELECT 1"+others+")"))
}
