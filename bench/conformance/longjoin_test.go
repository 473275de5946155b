package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
)

// TestLongJoins follows a ring of ten rows through many tables. A plan with cross joins would not end.
func TestLongJoins(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	ask := func(t *testing.T, sql string) string {
		t.Helper()
		rows, _, err := a.Ask(t.Context(), &planner.Request{SQL: sql, Timeout: time.Minute})
		if err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
		return strings.Join(conformance.Render(rows, false, false), "\n")
	}
	ask(t, "CREATE TABLE ring (a INT, b INT)")
	ask(t, "INSERT INTO ring VALUES (0, 1), (1, 2), (2, 3), (3, 4), (4, 5), (5, 6), (6, 7), (7, 8), (8, 9), (9, 0)")

	r := rand.New(rand.NewPCG(17, 2))
	shuffled := func(list []string, between string) string {
		r.Shuffle(len(list), func(i, k int) { list[i], list[k] = list[k], list[i] })
		return strings.Join(list, between)
	}
	for _, n := range []int{50, 64, 70} {
		tables, equalities, chain := []string{"ring t0"}, []string{"t0.a = 8"}, "ring t0"
		for i := 1; i < n; i++ {
			tables = append(tables, fmt.Sprintf("ring t%d", i))
			equalities = append(equalities, fmt.Sprintf("t%d.b = t%d.a", i-1, i))
			chain += " JOIN " + tables[i] + " ON " + equalities[i]
		}

		commas := shuffled(tables, ", ") + " WHERE " + shuffled(equalities, " AND ")
		for name, from := range map[string]string{
			"commas":      commas,
			"expressions": strings.ReplaceAll(commas, ".b =", ".b + 0 ="),
			"join":        chain + " WHERE t0.a = 8",
			"left":        strings.ReplaceAll(chain, "JOIN", "LEFT JOIN") + " WHERE t0.a = 8",
		} {
			t.Run(fmt.Sprintf("%s/%d", name, n), func(t *testing.T) {
				if got, want := ask(t, fmt.Sprintf("SELECT t%d.b FROM %s", n-1, from)),
					strconv.Itoa((8+n)%10); got != want {
					t.Errorf("got %q, want %s", got, want)
				}
			})
		}
	}
}
