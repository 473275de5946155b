package hunt

import "fmt"

// ties writes a query whose aggregates may pick any of several rows, but must all pick alike. Assay counts the results
// that are rows of t, and DuckDB counts how many results there must be.
func (g *generator) ties() query {
	t := g.scopeOf(&g.data.fact, "t")
	x := g.find(t[1:], func(x term) bool { return x.kind == integer || x.kind == text }, t[2])
	by := oneOf(g.random, t[1].sql, fmt.Sprint("t.id % ", g.between(1, 4)))
	rows := fmt.Sprintf("WITH r AS (SELECT t.id, t.id %% %d AS k, %s AS x, %s AS d FROM t WHERE t.id < %d) ",
		g.magnitude(1, 300), x.sql, by, g.magnitude(10, 3000))
	const known = " FROM r WHERE x IS NOT NULL AND d IS NOT NULL"

	if g.percent(50) {
		pick := oneOf(g.random, "ARG_MAX(%s, d)", "ARG_MIN(%s, d)", "ANY_VALUE(%s)")
		picked := fmt.Sprintf("SELECT "+pick+" AS x, "+pick+" AS id%s GROUP BY k", "x", "id", known)
		return query(rows + either("SELECT COUNT(*) AS x1 FROM ("+picked+") g JOIN r ON r.id = g.id AND r.x = g.x",
			"SELECT COUNT(DISTINCT k)"+known))
	}

	order := oneOf(g.random, "", " ORDER BY d", " ORDER BY d DESC")
	lists := fmt.Sprintf("SELECT GROUP_CONCAT(x%s SEPARATOR '|') AS xs, GROUP_CONCAT(id%[1]s) AS ids%s GROUP BY k",
		order, known)
	return query(rows + either("SELECT COUNT(*) AS x1 FROM ("+lists+") g, UNNEST(SPLIT(xs, '|'), SPLIT(ids, ',')) "+
		"u (x, id) JOIN r ON r.id = CAST(u.id AS BIGINT) AND CAST(r.x AS CHAR) = u.x", "SELECT COUNT(*)"+known))
}
