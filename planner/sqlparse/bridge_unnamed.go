package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// unnamed marks a derived table without an alias, which MySQL's grammar requires. Its columns resolve by unqualified name only, as in Postgres 16, Trino and DuckDB.
const unnamed = "unnamed"

// enclosesQuery reports whether the parenthesis at token i encloses a query rather than a join: ((SELECT 1) UNION (SELECT 2)) does, ((SELECT 1) x JOIN t) does not.
func (b *bridge) enclosesQuery(i int) bool {
	for b.typeAt(i+1) == '(' {
		if after := b.closing(i+1) + 1; b.typeAt(after) != ')' {
			return b.continuesQuery(after) && b.startsQuery(i+1)
		}
		i++
	}
	return b.startsQuery(i + 1)
}

// continuesQuery reports whether token i continues the query that precedes it.
func (b *bridge) continuesQuery(i int) bool {
	switch b.wordAt(i) {
	case "UNION", "INTERSECT", "EXCEPT", "MINUS", "ORDER", "LIMIT", "OFFSET", "FETCH":
		return true
	}
	return false
}

// closing returns the parenthesis that matches the one at token i, or the token count if there is none. The first call indexes all pairs.
func (b *bridge) closing(i int) int {
	if b.closes == nil {
		b.closes = map[int]int{}
		var open []int
		for k, t := range b.tokens {
			switch {
			case t.Type == '(':
				open = append(open, k)
			case t.Type == ')' && len(open) > 0:
				b.closes[open[len(open)-1]] = k
				open = open[:len(open)-1]
			}
		}
	}
	if end, ok := b.closes[i]; ok {
		return end
	}
	return len(b.tokens)
}

// ensureAlias gives the derived table that ends at token i an alias if it has none.
func (b *bridge) ensureAlias(i int) {
	if b.typeAt(i+1) != vt.AS && (!b.isName(i+1) || b.startsClause(i+1)) {
		b.insertAfter(i, "AS `sql:"+unnamed+"`")
	}
}
