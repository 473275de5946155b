package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/storage/testtier"
)

// The range of a small side filters the scan of the large one, and one row of constants needs no join at all. Neither
// may change a result, also where an outer join or a grouping lies between.
func TestRangesAndConstantsKeepAllMatches(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 28))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	visits := conformance.Table{Name: "v", Columns: []string{"id INT", "lo INT", "x DOUBLE", "w DECIMAL(30,1)"}}
	for i := range 40_000 {
		visits.Rows = append(visits.Rows, fmt.Sprintf("%d,%s,%de-1,%d", i, one("", fmt.Sprint(i/200-50)), i/1000-20, i%999))
	}
	a := node(t, t.TempDir(), "2")
	for _, table := range []conformance.Table{visits, staysTable(r, "s", 12)} {
		if err := a.Create(t.Context(), table); err != nil {
			t.Fatal(err)
		}
	}

	ranges := wayNamed("the range of a join")
	before := ranges.Hits()
	for range testtier.Size(t, 25, 250) {
		large := one("v", "v", "(SELECT lo, x, w, MIN(id) AS id FROM v GROUP BY lo, x, w)",
			"(SELECT v.id, u.lo, u.x, u.w FROM v LEFT JOIN v u ON u.id = v.id + 9000)")
		small := one("s", "(SELECT * FROM s WHERE id = 3)", "(SELECT * FROM s WHERE id < 0)",
			"(SELECT MAX(lo) AS lo, MIN(x) AS x, MAX(w) AS w FROM s)", "(SELECT 120 + 1 AS lo, 0e0 AS x, NULL + 1 AS w)")
		compare := func() string {
			column := one("lo", "lo", "x", "w")
			operands := []string{
				fmt.Sprintf(one("%s", "%s", "-%s", "%s + 1", "7 - %s", "COALESCE(%s, 500)", "ABS(%s)"), "a."+column),
				fmt.Sprintf(one("%s", "%s + 100", "%s * 0"), "b."+column),
			}
			first := r.IntN(2)
			return operands[first] + one(" = ", " < ", " <= ", " > ", " >= ", " <=> ") + operands[1-first]
		}
		query := fmt.Sprintf("SELECT COUNT(*), SUM(id) FROM ("+one(
			"SELECT a.id FROM %s a JOIN %s b ON %s", "SELECT a.id FROM %[2]s b LEFT JOIN %[1]s a ON %[3]s",
			"SELECT a.id FROM %s a LEFT JOIN %s b ON %s", "SELECT a.id FROM %[2]s b, s c, %[1]s a WHERE c.id = 1 AND %[3]s",
			"SELECT id FROM %s a WHERE EXISTS (SELECT 1 FROM %s b WHERE %s)",
			"SELECT id FROM %s a WHERE NOT EXISTS (SELECT 1 FROM %s b WHERE %s)")+") q",
			large, small, compare()+one("", "", " AND "+compare()))
		plain := "SET STATEMENT assay_disable = 'join_filters,rules' FOR " + query
		if got, want := askRows(t, a, query), askRows(t, a, plain); !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %q\n  want %q", query, got, want)
		}
	}
	if ranges.Hits() == before {
		t.Error("no range filtered a scan")
	}
}
