package hunt

import "fmt"

// unparenthesized is a predicate whose meaning depends on the precedence of its operators. It has only the combinations
// on which MySQL and Postgres agree, or that MySQL lacks.
func (g *generator) unparenthesized(s scope) string {
	simple := func() string {
		x := oneOf(g.random, s...)
		return x.sql + oneOf(g.random, " = ", " <> ", " < ", " >= ") + x.literal()
	}
	whole := func() string {
		return g.find(s, func(t term) bool { return t.small() && t.kind == integer }, g.whole("3", 0, 5)).signed()
	}
	sum := func() string {
		return fmt.Sprintf(oneOf(g.random, "%s %% 7 + %s %% 3 * 2", "5 - %s %% 4 - %s %% 2",
			"- %s::BIGINT %% 5 * 2 + %s %% 2"), whole(), whole())
	}
	distinct := oneOf(g.random, " IS DISTINCT FROM ", " IS NOT DISTINCT FROM ")
	not := oneOf(g.random, "", "NOT ")

	switch g.IntN(7) {
	case 0:
		return not + simple() + distinct + simple()
	case 1:
		return not + sum() + distinct + sum() + optional(oneOf(g.random, " AND ", " OR ")+simple())
	case 2:
		return not + simple() + oneOf(g.random, " IS NULL", " IS NOT NULL", " IS TRUE", " IS NOT FALSE")
	case 3:
		return not + sum() + " BETWEEN 1 AND " + sum() + optional(" AND "+simple())
	case 4:
		x := g.find(s, func(t term) bool { return t.kind == text }, term{sql: "'a1'"})
		return not + x.sql + " || 'b'" + oneOf(g.random, " LIKE ", " ILIKE ", " NOT ILIKE ", distinct) + "'%1' || 'b'"
	}
	return simple() + " OR " + not + simple() + " AND " + simple() + optional(" OR "+sum()+" > 2")
}
