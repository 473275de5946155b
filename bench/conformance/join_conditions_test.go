package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// staysTable has NULLs, ties, texts that differ only after eight bytes, and decimals beyond 64 bits.
func staysTable(r *rand.Rand, name string, rows int) conformance.Table {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	orNull := func(v any) string { return one("", fmt.Sprint(v), fmt.Sprint(v), fmt.Sprint(v), fmt.Sprint(v)) }
	table := conformance.Table{
		Name: name, Columns: []string{"id INT", "k INT", "lo INT", "hi INT", "code TEXT", "x DOUBLE", "w DECIMAL(30,1)"},
	}
	for id := range rows {
		lo := r.IntN(200) - 50
		table.Rows = append(table.Rows, fmt.Sprintf("%d,%s,%s,%s,%s,%s,%s", id,
			orNull(r.IntN(4)), orNull(lo), orNull(lo+r.IntN(12)-1), orNull(one("A", "K1", "LOINC-000")+fmt.Sprint(r.IntN(9))),
			orNull(fmt.Sprintf("%de-1", r.IntN(40)-20)), orNull(one("", "-")+one("", "9223372036854775")+fmt.Sprint(r.IntN(999)))))
	}
	return table
}

// Joins by inequalities and alternatives avoid most pairs in several ways. All must give the rows of a plain loop,
// which a CASE around the condition forces.
func TestJoinConditionsAgainstAllPairs(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 27))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	a := node(t, t.TempDir(), "2")
	for _, table := range []conformance.Table{staysTable(r, "a", 70), staysTable(r, "b", 700)} {
		if err := a.Create(t.Context(), table); err != nil {
			t.Fatal(err)
		}
	}
	ask := func(sql string) []string { return slices.Sorted(slices.Values(askRows(t, a, sql))) }
	compare := func(ops ...string) string {
		column := one("lo", "hi", "code", "x", "w")
		return fmt.Sprintf(one("a.%s %s b.%[1]s", "b.%s %s a.%[1]s"), column, one(ops...))
	}
	unequal := func() string { return compare("<", "<=", ">", ">=", "<>") }
	matches := func() string {
		return fmt.Sprintf(one("a.code LIKE CONCAT(LEFT(b.code, b.id %% 11), %s)", "b.code LIKE CONCAT(LEFT(a.code, 9), %s)"),
			one("'%'", "''", "'_'", "'%3'", `'\\1%'`))
	}
	ranges, rounds := wayNamed("sorted for inequalities"), wayNamed("further matches")
	before := [2]int64{ranges.Hits(), rounds.Hits()}
	for range testtier.Size(t, 40, 400) {
		on := one(unequal(), unequal()+" AND "+unequal(), "a.lo BETWEEN b.lo AND b.hi", "b.lo BETWEEN a.lo AND a.hi + 1",
			"a.lo <= b.hi AND b.lo <= a.hi", "("+compare("=", "<=>")+" OR "+compare("=")+")",
			"(a.lo = b.hi OR "+one("a.lo IS NULL AND b.hi IS NULL", "b.hi IS NULL AND a.lo IS NULL", "a.hi IS NULL AND b.hi IS NULL")+")",
			"("+compare("=")+" OR "+one("b.hi IS NULL", "a.x IS NULL", "a.k = 1 OR b.id < 3")+")",
			fmt.Sprintf(one("NOT (%s)", "(%s) IS TRUE", "(%s) IS FALSE", "NOT ((%s) IS TRUE)", "NOT ((%s) IS NOT TRUE)"),
				compare("=", "<>", "<=>")),
			"a.lo + 1 = b.hi - 1", matches(), matches(), "("+compare("=")+" AND "+unequal()+" OR a.lo IN (b.lo, b.hi))") +
			one("", "", " AND a.k = b.k", " AND a.k <=> b.k", " AND a.k < 2")
		query := one(
			"SELECT a.id, b.id, b.code FROM a JOIN b ON %s", "SELECT a.id, b.id FROM a LEFT JOIN b ON %s",
			"SELECT a.id, b.id FROM b LEFT JOIN a ON %s", "SELECT a.id, b.id FROM a LEFT JOIN b ON %s WHERE b.lo IS NULL",
			"SELECT b.id, a.id FROM b LEFT JOIN a ON %s WHERE a.k IS NULL AND (a.x IS NULL OR b.k = 1)",
			"SELECT id FROM a WHERE EXISTS (SELECT 1 FROM b WHERE %s)",
			"SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE %s)",
			"SELECT id FROM b WHERE EXISTS (SELECT 1 FROM a WHERE %s)",
			"SELECT id FROM b WHERE NOT EXISTS (SELECT 1 FROM a WHERE %s)",
			"SELECT a.id, COUNT(*) FROM a JOIN b ON %s JOIN a c ON c.id = b.k GROUP BY a.id")
		got, want := ask(fmt.Sprintf(query, on)), ask(fmt.Sprintf(query, "CASE WHEN "+on+" THEN a.id + b.id END >= 0"))
		if !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", fmt.Sprintf(query, on), got, want)
		}
	}
	if ranges.Hits() == before[0] || rounds.Hits() == before[1] {
		t.Error("no join searched a range, or none needed a second round")
	}
}

// IN and NOT IN pair only the rows that have a NULL. They must agree with their definition, which tests all pairs.
func TestInWithNullsAgainstAllPairs(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	a := node(t, t.TempDir(), "2")
	for _, table := range []conformance.Table{staysTable(r, "a", 60), staysTable(r, "b", 300)} {
		if err := a.Create(t.Context(), table); err != nil {
			t.Fatal(err)
		}
	}
	for range 150 {
		columns := []string{one("k", "lo", "code", "id"), one("hi", "x", "w", "k + 1")}[:1+r.IntN(2)]
		left, right := "a."+strings.Join(columns, ", a."), "b."+strings.Join(columns, ", b.")
		if len(columns) == 2 {
			left = one(left, left, "a."+columns[0]+", 1", "NULL, a."+columns[1])
		}
		from := "FROM b WHERE " + one("TRUE", "b.k = a.k", "b.code = a.code AND b.id > a.id", "b.lo < a.lo - 100") +
			one("", " AND b.id < 20", " AND b."+strings.Join(columns, " IS NOT NULL AND b.")+" IS NOT NULL")

		in := fmt.Sprintf("(%s) IN (SELECT %s %s)", left, right, from)
		defined := fmt.Sprintf("CASE (SELECT MAX(CASE WHEN (%s) = (%s) THEN 2 WHEN (%[1]s) <> (%[2]s) THEN 0 ELSE 1 END) %s) "+
			"WHEN 2 THEN TRUE WHEN 1 THEN NULL ELSE FALSE END", left, right, from)
		query := one("SELECT id FROM a WHERE NOT (%s)", "SELECT id FROM a WHERE NOT (%s)", "SELECT id, %s FROM a",
			"SELECT id FROM a WHERE k = 1 OR NOT (%s)") + " ORDER BY id"
		got, want := askRows(t, a, fmt.Sprintf(query, in)), askRows(t, a, fmt.Sprintf(query, defined))
		if !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", fmt.Sprintf(query, in), got, want)
		}
	}
}

// One batch of this join has a billion pairs and no output, so a timeout must be noticed between its pairs.
func TestTimeoutStopsJoinWithoutMatches(t *testing.T) {
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), staysTable(rand.New(rand.NewPCG(1, 2)), "a", 400)); err != nil {
		t.Fatal(err)
	}
	const many = "(SELECT DISTINCT a.id * 400 + b.id AS n FROM a, a b)"
	_, _, err := a.Ask(t.Context(), &planner.Request{
		SQL:     "SELECT COUNT(*) FROM " + many + " x JOIN " + many + " y ON SHA2(REPEAT(x.n + y.n, 50), 512) = ''",
		Timeout: 300 * time.Millisecond,
	})
	if err == nil || !strings.Contains(err.Error(), "timeout") {
		t.Errorf("got %v, want a timeout", err)
	}
}

// An OR of keys is split beside a key of few values, and only then.
func TestAlternativesBesideCoarseKey(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 31))
	a := node(t, t.TempDir(), "2")
	for _, table := range []conformance.Table{staysTable(r, "a", 400), staysTable(r, "b", 500)} {
		if err := a.Create(t.Context(), table); err != nil {
			t.Fatal(err)
		}
	}
	for _, query := range []string{
		"SELECT a.id, b.id FROM a JOIN b ON %s ORDER BY 1, 2", "SELECT a.id, b.id FROM a LEFT JOIN b ON %s ORDER BY 1, 2",
		"SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE %s) ORDER BY 1",
	} {
		for key, split := range map[string]bool{"a.k = b.k": true, "a.id = b.id": false} {
			on := key + " AND (a.lo = b.lo OR a.hi = b.hi)"
			plan := strings.Join(askRows(t, a, "EXPLAIN "+fmt.Sprintf(query, on)), "\n")
			if strings.Count(plan, "Scan b") > 1 != split {
				t.Errorf("split is not %v:\n%s", split, plan)
			}
			got := askRows(t, a, fmt.Sprintf(query, on))
			want := askRows(t, a, fmt.Sprintf(query, "CASE WHEN "+on+" THEN a.id + b.id END >= 0"))
			if !slices.Equal(got, want) {
				t.Errorf("%s\n  got  %.200q\n  want %.200q", fmt.Sprintf(query, on), got, want)
			}
		}
	}
}

// A test of the left side alone becomes a key, which must not cost an anti join its stop at the first match.
func TestAntiJoinSwapsOnlyWithRealKey(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 33))
	a := node(t, t.TempDir(), "2")
	for _, table := range []conformance.Table{staysTable(r, "a", 40), staysTable(r, "b", 500)} {
		if err := a.Create(t.Context(), table); err != nil {
			t.Fatal(err)
		}
	}
	swaps := wayNamed("sides swapped")
	for on, want := range map[string]bool{"a.k < 2": false, "a.k = b.k": true} {
		before := swaps.Hits()
		askRows(t, a, "SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE "+on+" AND (a.lo < b.lo OR a.hi < b.hi))")
		if got := swaps.Hits() > before; got != want {
			t.Errorf("%s: swapped is %v", on, got)
		}
	}
}
