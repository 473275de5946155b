package hunt

import (
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/rival"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

func modules(t *testing.T) string {
	t.Helper()
	testtier.Integration(t, "needs DuckDB and ClickHouse")
	dir, ok := rival.Locate("../rival")
	if !ok {
		t.Skip("DuckDB is not installed: run make rivals")
	}
	return dir
}

func testChecker(t *testing.T) *checker {
	t.Helper()
	c, err := newChecker(t.Context(), modules(t), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.close() })
	return c
}

func runHunt(t *testing.T, cfg Config) *Report {
	t.Helper()
	cfg.Modules, cfg.Work, cfg.Out, cfg.Jobs = modules(t), t.TempDir(), t.TempDir(), 2
	cfg.Say = func(line string) { t.Log(line) }
	r, err := Run(t.Context(), cfg)
	if err != nil || len(r.Differences) > 0 {
		t.Fatalf("%v\n%s\nshrink a difference with: make hunt HUNTFLAGS='--seed SEED --tables 1'", err, r)
	}
	return r
}

func TestHunt(t *testing.T) {
	cfg := Config{Seed: 1, Tables: 16, Queries: 50, Unstored: 9}
	r := runHunt(t, cfg)

	weak := r.Empty
	for _, n := range r.Exemptions {
		weak += n
	}
	if r.Queries != cfg.Tables*(cfg.Queries+labQueries+patientQueries+rareQueries+optOutQueries) || weak > r.Queries/4 {
		t.Errorf("too few queries prove something:\n%s", r)
	}
}

// A change of the engine can lead a rare query past its fast paths, which only a long hunt would show otherwise.
func TestRareQueriesReachTheirAims(t *testing.T) {
	c, r := testChecker(t), newRandom(1)
	if err := c.load(t.Context(), []Table{newDataset(r, MinRows).fact.table(r), newSamples(r)}); err != nil {
		t.Fatal(err)
	}

	for _, shape := range rareShapes() {
		// Some paths depend on the order of segments or threads, so a shape may take several draws.
		missed := slices.Clone(shape.aims)
		for draws := 0; len(missed) > 0 && draws < 20; draws++ {
			report := newReport(1)
			q, variant := shape.query(r, MinRows)
			if v, err := c.check(t.Context(), q, variant); err != nil || v.fault != "" {
				t.Fatalf("%s\n%+v, %v", q.sql(), v, err)
			}
			report.finish(0)
			for counter, hits := range report.hits {
				if i := slices.Index(missed, eventName(counter)); i >= 0 && hits > 0 {
					missed = slices.Delete(missed, i, i+1)
				}
			}
		}
		if len(missed) > 0 {
			t.Errorf("not reached: %q", missed)
		}
	}
}

// TestHunt draws too few of these to meet the many ways in which two branches can match their keys.
func TestCorrelatedSetOperations(t *testing.T) {
	c, r := testChecker(t), newRandom(1)
	g := &generator{random: r, data: newDataset(r, MinRows)}
	if err := c.load(t.Context(), []Table{g.data.fact.table(r)}); err != nil {
		t.Fatal(err)
	}

	const queries = 150
	var exemptions []string
	for range queries {
		q := g.correlated()
		v, err := c.check(t.Context(), q, defaultVariant())
		if err != nil || v.fault != "" {
			t.Errorf("%s\n%+v, %v", q.sql(), v, err)
		}
		if v.exemption != "" {
			exemptions = append(exemptions, v.exemption+": "+v.detail)
		}
	}
	if len(exemptions) > queries/10 {
		t.Errorf("%d of %d queries prove nothing, such as: %s", len(exemptions), queries, exemptions[0])
	}
}

func TestCases(t *testing.T) {
	c := testChecker(t)
	files, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range files {
		t.Run(f.Name(), func(t *testing.T) {
			k, err := readCase(filepath.Join("testdata", f.Name()))
			if err != nil {
				t.Fatal(err)
			}
			if v, err := c.replay(t.Context(), k); err != nil || v.fault != "" || v.exemption != "" {
				t.Errorf("%s\n%+v, %v", k.SQL, v, err)
			}
		})
	}
}

func TestMeanOfLargeSumsIsStored(t *testing.T) {
	c := testChecker(t)
	for _, sql := range []string{
		"SELECT AVG(x1) AS approx_x2 FROM (SELECT SUM(id) AS x1 FROM t) q",
		"SELECT AVG(x1 + 1) AS approx_x2 FROM (SELECT SUM(id) OVER () AS x1 FROM t) q",
		"SELECT AVG(x1) OVER () AS approx_x2 FROM (SELECT SUM(id) AS x1 FROM t UNION ALL SELECT 1) q",
	} {
		v, err := c.replay(t.Context(), Case{
			Difference: storingRefused, Variant: defaultVariant(), SQL: sql,
			Tables: []Table{{
				Name: "t", Columns: []Column{{Name: "id", Type: "BIGINT"}},
				Deliveries: [][]string{slices.Repeat([]string{"9000000000000000000"}, 50)},
			}},
		})
		if err != nil || v.fault != "" || v.exemption != "" {
			t.Errorf("%s: %+v, %v", sql, v, err)
		}
	}
}

// The oracle is made wrong for one value among 10,000; the case that is written must hold just that row.
func TestDifferenceIsShrunkAndWritten(t *testing.T) {
	testtier.Integration(t, "takes long")
	c, r := testChecker(t), newRandom(3)
	if err := c.duck.run("CREATE MACRO abs(x) AS IF(x = 7777, 0, x)"); err != nil {
		t.Fatal(err)
	}
	data := newDataset(r, MinRows)
	k := Case{
		SQL:     "SELECT SUM(ABS(id)) AS x1" + optional(", COUNT(c2) AS x2") + " FROM t" + optional(" WHERE id > 5"),
		Variant: newVariant(r, "Scan.NoHot", MinRows), Tables: []Table{data.fact.table(r), data.dimension.table(r)},
	}
	found, err := c.replay(t.Context(), k)
	if err != nil || found.fault != differs {
		t.Fatalf("%+v, %v", found, err)
	}

	path, err := c.shrink(t.Context(), k, found, time.Hour).write(t.TempDir(), "case")
	if err != nil {
		t.Fatal(err)
	}
	want := Case{
		Difference: `differs from DuckDB: row 1 of 1 is "7777", want "0" of 1`,
		SQL:        "SELECT SUM(ABS(id)) AS x1 FROM t", Variant: defaultVariant(),
		Tables: []Table{{Name: "t", Columns: []Column{{Name: "id", Type: "BIGINT"}}, Deliveries: [][]string{{"7777"}}}},
	}
	if got, err := readCase(path); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v\nwant %+v", got, err, want)
	}
}

func TestSeedDecidesEverything(t *testing.T) {
	generate := func(seed uint64) []any {
		r := newRandom(seed)
		g := &generator{random: r, data: newDataset(r, MinRows)}
		out := []any{g.data.fact.table(r), g.data.dimension.table(r)}
		for _, off := range optimizations() {
			out = append(out, g.query(), newVariant(r, off, MinRows))
		}
		return out
	}
	if first := generate(5); !reflect.DeepEqual(first, generate(5)) || reflect.DeepEqual(first, generate(6)) {
		t.Error("tables, queries and variants must depend on the seed, and on nothing else")
	}
}

func TestVariantSetsSwitches(t *testing.T) {
	var want switches
	want.Planner.NoEager, want.Operator.KeyBits, want.Scan.NoRuns = true, 9, true
	v := Variant{Debug: map[string]int64{"Planner.NoEager": 1, "Operator.KeyBits": 9, "Scan.NoRuns": 1}}
	if got := v.switches(); got != want || !slices.Contains(optimizations(), "Scan.NoRuns") {
		t.Errorf("got %+v of %v", got, optimizations())
	}
}

func TestComparison(t *testing.T) {
	money := schema.DecimalType(20, 2)
	for _, c := range []struct {
		column    string
		typ       schema.Type
		got, want string
		agree     bool
	}{
		{"x", money, "1.50|100.00", "100|1.5", true},
		{"x", money, "100.00", "1", false},
		{"x", money, "22.86", "22.857", false},
		{"approx_x", money, "22.86", "22.857", true},
		{"approx_x", money, "22.85", "22.857", false},
		{"approx_x", money, null, "0", false},
		{"x", schema.TypeInt64, "9007199254740993", "9007199254740992", false},
		{"x", schema.TypeInt64, "1|1", "1", false},
		{"x", schema.TypeDouble, "0|0.00001", "-0.0|1e-05", true},
		{"x", schema.TypeVarchar, "1.50", "1.5", false},
		{"x", schema.TypeVarchar, "", null, false},
		{"x", schema.TypeTimestamp, "2025-01-02T03:04:05.6Z", "2025-01-02 03:04:05.6", true},
		{"x", schema.TypeDate, "2025-01-02", "2025-01-02 00:00:01", false},
	} {
		a := &result{fields: []batch.Field{{Name: c.column, Type: c.typ}}}
		rows := func(s string) []string { return normalize(strings.Split(s, "|"), a.fields, false) }
		if d := firstDifference(rows(c.got), rows(c.want), a.agrees); (d == "") != c.agree {
			t.Errorf("%+v: %s", c, d)
		}
	}
}

// With an infinite threshold every query is a loss, whatever the times are.
func TestSpeedHuntTimesAllEngines(t *testing.T) {
	cfg := Config{Seed: 3, Tables: 2, Rows: MinRows, Queries: 1, Modules: modules(t), Work: t.TempDir()}
	cfg.Say = func(line string) { t.Log(line) }
	r, err := RunSpeed(t.Context(), cfg, SpeedConfig{Runs: 1, Below: math.Inf(1), Without: []string{"top_n"}})
	if err != nil || len(r.Differences) > 0 || len(r.Losses) != 2 || len(r.Gains["top_n"]) != 2 {
		t.Fatalf("%v\n%s", err, r)
	}
	for _, l := range r.Losses {
		if len(l.Times) != 3 || !strings.Contains(r.String(), l.SQL) {
			t.Errorf("%s lacks an engine or its query:\n%s", l.Name, r)
		}
	}
}

func TestSpellingsAgreeAndAreTimed(t *testing.T) {
	cfg := Config{Seed: 1, Tables: 4, Rows: 4 * MinRows, Modules: modules(t), Work: t.TempDir()}
	cfg.Say = func(line string) { t.Log(line) }
	r, err := RunSpeed(t.Context(), cfg, SpeedConfig{Runs: 1, Cliffs: 1, OnlyCliffs: true})
	if err != nil || len(r.Differences) > 0 || len(r.Spellings) < 100 || len(r.Timed) > 0 {
		t.Fatalf("%v\n%s", err, r)
	}
	for _, s := range r.Spellings {
		if s.ShortMS <= 0 || s.DuckMS <= 0 || s.Spread < 1 || s.IsCliff() && !strings.Contains(r.String(), s.SQL) {
			t.Errorf("%+v lacks a time or is not reported", s)
		}
	}
}
