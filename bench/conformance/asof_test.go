package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// plans runs a statement in every way that must not change its rows: with and without rewrites and
// shortcuts, and on three nodes with a broadcast and with a shuffle.
type plans struct {
	t          *testing.T
	one, three *conformance.Assay
}

func newPlans(t *testing.T, tables ...conformance.Table) plans {
	one, three := node(t, t.TempDir(), "2"), node(t, t.TempDir(), "2")
	spread(t, three, 0)
	for _, a := range []*conformance.Assay{one, three} {
		for _, table := range tables {
			if err := a.Create(t.Context(), table); err != nil {
				t.Fatal(err)
			}
		}
	}
	return plans{t, one, three}
}

// ask returns the sorted rows, on which all ways agree.
func (p plans) ask(sql string) (want []string) {
	p.t.Helper()
	for i, way := range []struct {
		db     *conformance.Assay
		debug  planner.Debug
		prefix string
	}{
		{p.one, planner.Debug{}, ""},
		{p.one, planner.Debug{NoRules: true}, ""},
		{p.one, planner.Debug{}, "SET STATEMENT assay_disable = 'join_ranges, unused_columns, partition_limit' FOR "},
		{p.three, planner.Debug{Exchange: -1}, ""},
		{p.three, planner.Debug{Exchange: 1}, ""},
	} {
		rows, _, err := way.db.Ask(p.t.Context(), &planner.Request{SQL: way.prefix + sql, Debug: way.debug})
		if err != nil {
			p.t.Fatalf("%s\n  way %d: %v", sql, i, err)
		}
		got := slices.Sorted(slices.Values(conformance.Render(rows, false, false)))
		if i == 0 {
			want = got
		} else if !slices.Equal(got, want) {
			p.t.Fatalf("%s\n  way %d: %.300q\n  way 0: %.300q", sql, i, got, want)
		}
	}
	return want
}

// An ASOF join must return what a lateral query with ORDER BY and LIMIT 1 does, for times of every type.
func TestAsofJoinAgainstLateral(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 53))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	p := newPlans(t, staysTable(r, "a", 80), staysTable(r, "b", 400))
	searches := wayNamed("nearest time")
	before := searches.Hits()

	for range testtier.Size(t, 12, 60) {
		time, op := one("%s.lo", "%s.lo", "%s.code", "%s.x", "%s.w", "%s.hi DIV 10", "%s.lo / 7"), one("<", "<=", ">", ">=")
		left, right := fmt.Sprintf(time, "a"), fmt.Sprintf(time, "b")
		on := left + " " + op + " " + right + one("", " AND a.k = b.k", " AND a.k = b.k", " AND b.k <=> a.k", " AND a.id = b.id") +
			one("", "", " AND b.id % 5 = a.id % 5", " AND b.hi > 20", " AND a.k < 2", " AND (a.id + b.id) % 50 = 0")
		join, where := one("", "LEFT "), one("", "", " WHERE b.id % 2 = 0", " WHERE a.id > 30", " WHERE b.id IS NULL")
		if op[0] == '>' {
			right += " DESC"
		}

		asof := "SELECT a.id, b.id FROM a ASOF " + join + "JOIN b ON " + on + where
		want := askRows(t, p.one, "SET STATEMENT assay_disable = 'eager' FOR "+ // or it becomes an ASOF join too
			"SELECT a.id, b.id FROM a "+join+"JOIN LATERAL (SELECT id FROM b WHERE "+on+
			" ORDER BY "+right+", id LIMIT 1) b ON TRUE"+where)
		if got := p.ask(asof); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Errorf("%s\n  got  %.300q\n  want %.300q", asof, got, slices.Sorted(slices.Values(want)))
		}
	}
	if searches.Hits() == before {
		t.Error("no join searched its times")
	}

	plan := strings.Join(askRows(t, p.one, "EXPLAIN SELECT b.x FROM a ASOF JOIN b USING (k, lo)"), "\n")
	if !strings.Contains(plan, "first by lo DESC, k, x") {
		t.Errorf("unused columns break ties:\n%s", plan)
	}
}

func TestAsofJoinSpills(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), map[string]string{"query-memory": "16MiB"})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	numbers := conformance.Table{Name: "n", Columns: []string{"i INT"}}
	for i := range 600 {
		numbers.Rows = append(numbers.Rows, fmt.Sprint(i))
	}
	if err := a.Create(t.Context(), numbers); err != nil {
		t.Fatal(err)
	}

	// Every key has results at 0, 10, 20 and so on, and events 5 earlier.
	spills := wayNamed("spill: join")
	before := spills.Hits()
	got := askRows(t, a, `WITH results AS (SELECT a.i AS k, b.i * 10 AS t, a.i + b.i AS v FROM n a, n b),
		events AS (SELECT a.i AS k, b.i * 10 - 5 AS t FROM n a, n b)
		SELECT COUNT(*), COUNT(r.t), SUM(e.t - r.t = 5 AND r.v = e.k + r.t DIV 10)
		FROM events e ASOF LEFT JOIN results r USING (k, t)`)
	if want := "360000\t359400\t359400"; got[0] != want || spills.Hits() == before {
		t.Errorf("got %q after %d spills, want %q", got, spills.Hits()-before, want)
	}
}
