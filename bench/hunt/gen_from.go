package hunt

import (
	"fmt"
	"slices"
)

// source is a FROM clause and its WHERE clause.
type source struct {
	sql    string
	scope  scope
	unique scope // columns that identify a row
}

func (g *generator) source() source {
	t := g.scopeOf(&g.data.fact, "t")
	from := source{sql: "t", scope: t, unique: t[:1]}
	switch n := g.IntN(100); {
	case n < 21:
		from = g.joinDimension(t)
	case n < 24:
		u := g.scopeOf(&g.data.fact, "u")
		from.sql = fmt.Sprintf("t %s t u ON u.id = t.id + %d%s", oneOf(g.random, "JOIN", "LEFT JOIN"), g.IntN(500),
			oneOf(g.random, "", optional(" AND u.c1 = t.c1")))
		from.scope = slices.Concat(t, u)
	case n < 28:
		u, key := g.scopeOf(&g.data.fact, "u"), g.IntN(len(t))
		from.sql = fmt.Sprintf("t %s (SELECT %s AS k, COUNT(*) AS n FROM t u%s GROUP BY 1) s ON s.k = %s",
			oneOf(g.random, "JOIN", "LEFT JOIN"), u[key].sql, g.where(u), g.counterpart(t, t[key]).sql)
		from.scope = slices.Concat(t, scope{g.whole("s.n", 1, 4), g.whole("s.n", 1, 400)})
	case n < 32:
		return g.joinWithoutKey(t)
	case n < 41:
		from.sql += " WHERE " + g.subquery(t) + oneOf(g.random, "", "", optional(" OR "+g.predicate(t)))
		return from
	case n < 51: // queries over one or two columns are answered from statistics and dictionaries
		from.scope = scope{oneOf(g.random, t...), oneOf(g.random, t[1], oneOf(g.random, t...))}[:g.between(1, 2)]
	case n < 57:
		return g.joinFunction(t)
	case n < 59:
		from.sql += " WHERE " + g.functionInSubquery(t)
		return from
	case n < 64:
		return g.joinAsOf(t)
	}
	from.sql += g.where(from.scope)
	return from
}

func (g *generator) where(s scope) string {
	if g.percent(45) {
		return ""
	}
	sql := " WHERE " + g.predicate(s)
	for g.percent(25) {
		sql += optional(" AND " + g.predicate(s))
	}
	return optional(sql)
}

// joinCondition is the condition that joins t and d.
func (g *generator) joinCondition(both scope) string {
	sql := "d.k1 = t." + g.data.keys[0].name
	if g.percent(25) {
		sql += optional(" AND d.k2 " + oneOf(g.random, "=", "=", "<=", "<>") + " t." + g.data.keys[1].name)
	}
	if g.percent(20) {
		sql += optional(" AND " + g.predicate(both))
	}
	return sql
}

func (g *generator) joinDimension(t scope) source {
	d := g.scopeOf(&g.data.dimension, "d")
	from := source{scope: slices.Concat(t, d), unique: scope{t[0], d[0]}}
	from.sql = oneOf(g.random, "t JOIN d", "t JOIN d", "d JOIN t", "t LEFT JOIN d", "d LEFT JOIN t", "t RIGHT JOIN d",
		"t FULL JOIN d") + " ON " + g.joinCondition(from.scope)
	switch g.IntN(5) {
	case 0:
		from.sql += optional(oneOf(g.random, " JOIN", " LEFT JOIN") + " d e ON e.id = " +
			oneOf(g.random, "d.id + 1", "t.id % 50"))
		from.scope = append(from.scope, g.scopeOf(&g.data.dimension, "e")...)
	case 1: // few columns, to trigger eager aggregation
		from.scope = scope{oneOf(g.random, t...), oneOf(g.random, d...)}
	}
	return from
}

// joinWithoutKey joins some rows of t with some others by inequalities or alternatives.
func (g *generator) joinWithoutKey(t scope) source {
	u := g.scopeOf(&g.data.fact, "u")
	compare := func(ops ...string) string {
		i := g.IntN(len(t))
		operands := []string{u[i].sql, oneOf(g.random, t[i], t[i], g.counterpart(t, t[i])).sql}
		g.Shuffle(2, func(a, b int) { operands[a], operands[b] = operands[b], operands[a] })
		return operands[0] + " " + oneOf(g.random, ops...) + " " + operands[1]
	}
	unequal := func() string { return compare("<", "<=", ">", ">=", "<>") }
	on := oneOf(g.random, unequal(), unequal()+" AND "+unequal(), compare("=")+" AND "+unequal(),
		"("+compare("=")+" OR "+compare("=")+")", "("+compare("=")+" OR "+compare("=")+" AND "+unequal()+")",
		"u.id BETWEEN t.id - 3 AND t.id + 40") + fmt.Sprintf(" AND u.id < %d", g.between(30, 900))

	few := fmt.Sprintf(" WHERE t.id < %d", g.between(2, 60))
	switch g.IntN(5) {
	case 0, 1:
		exists := oneOf(g.random, "", "NOT ") + "EXISTS (SELECT 1 FROM t u WHERE " + on + ")"
		return source{sql: "t" + few + " AND " + exists, scope: t, unique: t[:1]}
	case 2:
		few += " AND " + oneOf(g.random, u[0], oneOf(g.random, u...)).sql + " IS NULL"
	}
	join := oneOf(g.random, "t JOIN", "t LEFT JOIN")
	return source{sql: join + " t u ON " + on + few, scope: slices.Concat(t, u), unique: scope{t[0], u[0]}}
}

// subquery is a predicate over t.
func (g *generator) subquery(t scope) string {
	d, u := g.scopeOf(&g.data.dimension, "d"), g.scopeOf(&g.data.fact, "u")
	not, key, i := oneOf(g.random, "", "NOT "), g.IntN(len(t)), g.IntN(len(t))
	switch g.IntN(6) {
	case 0:
		return fmt.Sprintf("t.%s %sIN (SELECT d.k1 FROM d%s)", g.data.keys[0].name, not, g.where(d))
	case 1:
		return fmt.Sprintf("%sEXISTS (SELECT 1 FROM d WHERE %s)", not, g.joinCondition(d))
	case 2:
		return fmt.Sprintf("(SELECT COUNT(*) FROM d WHERE %s) = %d", g.joinCondition(d), g.IntN(2))
	case 3:
		return fmt.Sprintf("%s = (SELECT MAX(%s) FROM t u WHERE %s = %s)", t[i].sql, u[i].sql, u[key].sql, t[key].sql)
	case 4: // few rows tested against many
		other := "u.id <> t.id"
		if t[key].few { // under OR, all pairs of rows with one key would be counted
			other += " AND u.id < 100"
		}
		return fmt.Sprintf("t.id < %d AND %sEXISTS (SELECT 1 FROM t u WHERE %s = %s AND %s)",
			g.between(2, 60), not, u[key].sql, t[key].sql, oneOf(g.random, g.predicate(u), other))
	}
	return fmt.Sprintf("%s %sIN (SELECT %s FROM t u%s)", g.counterpart(t, t[key]).sql, not, u[key].sql, g.where(u))
}
