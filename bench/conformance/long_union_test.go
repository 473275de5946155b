package conformance_test

import (
	"fmt"
	"strings"
	"testing"
)

// TestLongUnion needs more than 1,024 stages on a cluster, since every query of it shuffles its groups.
func TestLongUnion(t *testing.T) {
	const queries = 400
	a, ask := startAsking(t)
	ask("CREATE TABLE doses (ward INT, units INT)")
	ask("INSERT INTO doses VALUES (1, 1), (2, 1000)")
	ask("INSERT INTO doses VALUES (1, 2), (2, 3000)")

	var parts []string
	for i := range queries {
		parts = append(parts, fmt.Sprintf("SELECT SUM(units + %d) AS n FROM doses GROUP BY ward", i))
	}
	sql := "SELECT COUNT(*), SUM(n) FROM (" + strings.Join(parts, " UNION ") + ") q"
	want := fmt.Sprintf("%d\t%d", 2*queries, 4003*queries+2*queries*(queries-1))

	if got := ask(sql); got != want {
		t.Errorf("on one node: got %q, want %q", got, want)
	}
	spread(t, a, 1)
	if got := ask(sql); got != want {
		t.Errorf("on a cluster: got %q, want %q", got, want)
	}
}

// Generated statements name one table again for each of their concepts.
func TestManyReferencesToOneTable(t *testing.T) {
	_, ask := startAsking(t)
	ask("CREATE TABLE doses (units INT)")
	ask("INSERT INTO doses VALUES (1), (2)")

	const one = "SELECT units FROM doses"
	group := "SELECT units FROM (" + one + strings.Repeat(" UNION ALL "+one, 29) + ") g"
	if got := ask("SELECT SUM(units) FROM (" + group + strings.Repeat(" UNION ALL "+group, 19) + ") q"); got != "1800" {
		t.Errorf("got %q, want 1800", got)
	}
}
