package conformance_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// subqueryGrammar generates statements with correlated subqueries in predicates and values.
type subqueryGrammar struct {
	*grammar
	names int
}

// columnsOf are the columns of a kind that the random tables have: what is compared is of one kind, or a number with
// another.
func columnsOf(kind string) []string {
	return map[string][]string{"number": {"id", "tiny", "i", "big", "d"}, "text": {"s", "z"}, "day": {"dy"}}[kind]
}

func (g *subqueryGrammar) kind() string { return g.pick("number", "number", "text", "day") }

func (g *subqueryGrammar) column(of []string, kind string) string {
	return g.pick(of...) + "." + g.pick(columnsOf(kind)...)
}

func (g *subqueryGrammar) constant(kind string) string {
	switch kind {
	case "text":
		return g.pick("'red'", "'ab'", "'zz'")
	case "day":
		return g.pick("DATE '2025-01-31'", "DATE '2000-01-01'")
	}
	return g.pick("0", "1", "7", "42", "1.5")
}

// from names a table, or two joined in one of some ways, and the names by which they are known.
func (g *subqueryGrammar) from(joins ...string) (string, []string) {
	g.names++
	a, b := fmt.Sprintf("a%d", g.names), fmt.Sprintf("b%d", g.names)
	if g.IntN(5) > 0 {
		return "calm " + a, []string{a}
	}
	return fmt.Sprintf("calm %s %s calm %s ON %s.i = %s.tiny AND %s.id < 20",
		a, g.pick(joins...), b, a, b, b), []string{a, b}
}

func (g *subqueryGrammar) condition(own, all []string, depth int) string {
	switch g.IntN(6) {
	case 0:
		return fmt.Sprintf("(%s OR %s)", g.test(own, all, depth), g.test(own, all, depth))
	case 1:
		return fmt.Sprintf("NOT (%s)", g.test(own, all, depth))
	case 2, 3:
		return fmt.Sprintf("%s AND %s", g.test(own, all, depth), g.test(own, all, depth))
	}
	return g.test(own, all, depth)
}

func (g *subqueryGrammar) test(own, all []string, depth int) string {
	kind := g.kind()
	x := g.column(own, kind)
	n := g.IntN(12)
	if depth == 0 {
		n %= 5
	}

	switch n {
	case 0, 1, 2:
		return fmt.Sprintf("%s %s %s", x, g.pick("=", "=", "=", "<", ">", "<>", "<=>"), g.column(all, kind))
	case 3:
		return fmt.Sprintf("%s %s %s", x, g.pick("=", "<", ">="), g.constant(kind))
	case 4:
		return x + g.pick(" IS NULL", " IS NOT NULL")
	case 5, 6:
		return fmt.Sprintf("%s %s (%s)", x, g.pick("IN", "NOT IN"), g.subquery(all, kind, depth-1))
	case 7, 8:
		return fmt.Sprintf("%s (%s)", g.pick("EXISTS", "NOT EXISTS"), g.subquery(all, kind, depth-1))
	case 9:
		return fmt.Sprintf("%s %s %s (%s)", x, g.pick("<", ">=", "=", "<>"), g.pick("ANY", "ALL"),
			g.subquery(all, kind, depth-1))
	}
	return fmt.Sprintf("%s %s (%s)", x, g.pick("=", "<", ">"), g.value(all, kind, depth-1))
}

func (g *subqueryGrammar) subquery(around []string, kind string, depth int) string {
	from, own := g.from("JOIN") // MariaDB loses NULLs of a LEFT JOIN below NOT IN and ALL
	column := g.column(own, kind)
	for strings.HasSuffix(column, ".tiny") { // MariaDB loses its NULLs for numbers beyond its type
		column = g.column(own, kind)
	}
	sql := fmt.Sprintf("SELECT %s%s FROM %s", g.pick("", "", "DISTINCT "), column, from)
	if g.IntN(8) > 0 {
		sql += " WHERE " + g.condition(own, slices.Concat(around, own), depth)
	}
	return sql
}

// value is a subquery that gives one row.
func (g *subqueryGrammar) value(around []string, kind string, depth int) string {
	from, own := g.from("JOIN", "LEFT JOIN")
	x := fmt.Sprintf("%s(%s)", g.pick("MAX", "MIN"), g.column(own, kind))
	if kind == "number" {
		x = g.pick(x, "COUNT(*)", fmt.Sprintf("SUM(%s) + 1", g.column(own, kind)),
			fmt.Sprintf("COALESCE(MAX(%s), -1)", g.column(own, kind)))
	}
	return fmt.Sprintf("SELECT %s FROM %s WHERE %s",
		x, from, g.condition(own, slices.Concat(around, own), max(depth, 0)))
}

// outer is an outer join whose ON holds subqueries that read both sides.
func (g *subqueryGrammar) outer() statement {
	return statement{
		sql: fmt.Sprintf("SELECT a.id, b.id FROM calm a %s JOIN %s ON %s", g.pick("LEFT", "RIGHT"), g.few(), g.on()),
	}
}

func (g *subqueryGrammar) few() string {
	return fmt.Sprintf("(SELECT * FROM calm WHERE id %s) b", g.pick("< 9", "> 48", "= 7"))
}

// on is a condition between a and b.
func (g *subqueryGrammar) on() string {
	own := []string{"a", "b"}
	on := g.condition(own, own, 1)
	if g.IntN(2) == 0 {
		return on
	}
	return fmt.Sprintf("a.%s = b.tiny AND (%s)", g.pick("i", "tiny", "big"), on)
}

// both is a statement in Assay's words and in another engine's.
type both struct {
	statement
	theirs string
}

// full is a FULL JOIN and what it stands for, since MariaDB has none.
func (g *subqueryGrammar) full() both {
	few, on := g.few(), g.on()
	return both{
		statement{sql: fmt.Sprintf("SELECT a.id, b.id FROM calm a FULL JOIN %s ON %s", few, on)},
		fmt.Sprintf("SELECT a.id, b.id FROM calm a LEFT JOIN %s ON %s UNION ALL SELECT NULL, b.id FROM %s WHERE NOT "+
			"EXISTS (SELECT 1 FROM calm a WHERE %s)", few, on, few, on),
	}
}

func (g *subqueryGrammar) next() statement {
	if g.IntN(5) == 0 {
		return g.outer()
	}

	from, own := g.from("JOIN", "LEFT JOIN")
	items := []string{own[0] + ".id"}
	if g.IntN(3) == 0 {
		items = append(items, "("+g.value(own, g.kind(), 1)+")")
	}
	if g.IntN(5) == 0 {
		items = append(items, g.test(own, own, 1))
	}

	return statement{
		sql: fmt.Sprintf("SELECT %s FROM %s WHERE %s", strings.Join(items, ", "), from, g.condition(own, own, 2)),
	}
}

// TestSubqueriesAgainstMariaDB compares random nested subqueries with MariaDB.
func TestSubqueriesAgainstMariaDB(t *testing.T) {
	r := newRand(t)
	m, a := besideMariaDB(t, r)
	g := &subqueryGrammar{grammar: &grammar{Rand: r}}
	tally := map[string]int{}
	for range iterations(t, 600) {
		tally[compareStatement(t, m, a, g.next())]++
		if tally["different"] >= 10 {
			break
		}
	}
	t.Logf("%v", tally)
}

// TestFullJoinsAgainstMariaDB does so with FULL JOIN whose ON holds subqueries.
func TestFullJoinsAgainstMariaDB(t *testing.T) {
	r := newRand(t)
	m, a := besideMariaDB(t, r)
	g := &subqueryGrammar{grammar: &grammar{Rand: r}}
	for range iterations(t, 60) {
		s := g.full()
		want, err := m.Query(t.Context(), s.theirs)
		if err != nil {
			t.Fatalf("%s\n  %v", s.theirs, err)
		}
		got, err := a.Query(t.Context(), s.sql)
		if err != nil {
			t.Errorf("%s\n  %v", s.sql, err)
		} else if diff := firstMismatch(got, want, s.statement); diff != "" {
			t.Errorf("%s\n  %s", s.sql, diff)
		}
	}
}
