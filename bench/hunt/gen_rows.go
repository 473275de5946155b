package hunt

import (
	"fmt"
	"slices"
)

// joinFunction joins t with a function that returns a few rows for each of its rows.
func (g *generator) joinFunction(t scope) source {
	call, value := g.tableFunction(t)
	number := g.whole("s.i", 1, 3)
	number.few = true
	from := source{scope: slices.Concat(t, scope{value, value, number}), unique: scope{t[0], number}}

	lateral := oneOf(g.random, "", "LATERAL ")
	from.sql = "t" + oneOf(g.random, ", "+lateral+call, " CROSS JOIN "+lateral+call,
		" LEFT JOIN "+lateral+call+" ON TRUE", " JOIN "+lateral+call+" ON "+g.predicate(from.scope))
	if g.percent(15) { // DuckDB allows no condition on a lateral left join
		on := g.comparison(nil, oneOf(g.random, value, number))
		from.sql = "t LEFT JOIN " + either("", "LATERAL (FROM ") + call + either(" ON ", " WHERE ") + on +
			either("", ") s ON TRUE")
	}
	from.sql += g.where(from.scope)
	return from
}

// tableFunction returns a call that reads t, with the alias s (v, i) for its value and its row number, and that value.
func (g *generator) tableFunction(t scope) (call string, value term) {
	const alias = " WITH ORDINALITY AS s (v, i)"
	x := oneOf(g.random, t...)
	value = x
	value.sql, value.few = "s.v", false

	switch {
	case x.kind == text:
		value.literal = func() string { return oneOf(g.random, "''", "'1'", "'P'", x.literal()) }
		return fmt.Sprintf("UNNEST(%s(%s, %s))%s", oneOf(g.random, "SPLIT", "STRING_SPLIT"), x.sql,
			oneOf(g.random, "'-'", "'00'", "'.'", "'1'", "'ü'"), alias), value
	case x.kind == date || x.kind == timestamp:
		start, sign := oneOf(g.random, x.sql, "LAST_DAY("+x.sql+")"), oneOf(g.random, "", "", "-")
		value.kind = timestamp
		return fmt.Sprintf("%s(%s, %s + INTERVAL '%s%d days', INTERVAL '%[4]s%[6]s')%s",
			oneOf(g.random, "generate_series", "range"), start, x.sql, sign, g.between(1, 130),
			oneOf(g.random, "1 month", "2 months", "4 weeks", "1000 hours", "1 month "+sign+"1 day"), alias), value
	case g.percent(25):
		items := fmt.Sprintf("t.id %% %d, NULLIF(t.id %% 3, 0)", g.magnitude(2, 5000))
		return either("JSON_TABLE(JSON_ARRAY("+items+"), '$[*]' COLUMNS (v BIGINT PATH '$', i FOR ORDINALITY)) s",
			"UNNEST(["+items+"])"+alias), g.whole("s.v", 0, 3)
	}

	small := g.number(t, func(x term) bool { return x.kind == integer && x.digits < 19 })
	return fmt.Sprintf("%s(%s %% 4, t.id %% %d, %d)%s", oneOf(g.random, "generate_series", "range"), small.signed(),
		g.between(2, 7), oneOf(g.random, 1, 1, 2, -1), alias), g.whole("s.v", -1, 5)
}

// functionInSubquery is a predicate over t.
func (g *generator) functionInSubquery(t scope) string {
	call, value := g.tableFunction(t)
	rows := " FROM " + call + " WHERE " + g.predicate(scope{value, oneOf(g.random, t...)}) + ")"
	return oneOf(g.random, "EXISTS (SELECT 1"+rows, "NOT EXISTS (SELECT 1"+rows, "(SELECT COUNT(*)"+rows+" = 1")
}

// recursion groups the rows of a recursive CTE whose anchors overlap, with UNION or UNION ALL in every place.
func (g *generator) recursion() selection {
	union := func() string { return oneOf(g.random, " UNION ", " UNION ALL ") }
	anchor := func() string {
		return fmt.Sprintf("SELECT id %% %d, 0 FROM t WHERE id < %d", g.magnitude(2, 300), g.magnitude(2, 9000))
	}
	step := func() string {
		return oneOf(g.random, fmt.Sprintf("SELECT n %% %d + 1, depth + 1 FROM r", g.magnitude(2, 300)),
			"SELECT t.id * 7 % 100, depth + 1 FROM r JOIN t ON t.id = r.n") + fmt.Sprint(" WHERE depth < ", g.IntN(4))
	}

	anchors := anchor() + optional(union()+anchor())
	anchors = oneOf(g.random, anchors, "("+anchors+")", anchors+union()+anchor(), anchor()+union()+"("+anchors+")")
	steps := oneOf(g.random, step(), step(), "("+step()+union()+step()+")")
	depth := g.whole("r.depth", 0, 3)
	depth.few = true
	q := g.grouped(source{sql: "r", scope: scope{g.whole("r.n", 0, 30), depth}})
	q.sql = "SELECT * FROM (WITH RECURSIVE r (n, depth) AS (" + anchors + union() + steps + ") " + q.sql + ") c"
	return q
}
