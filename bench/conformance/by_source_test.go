package conformance_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/node/remote/remotetest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/testtier"
)

const bySource = "each source on one node"

// hospitals has the same tables on one node and on three.
type hospitals struct {
	*testing.T
	one, three *conformance.Assay
}

// newHospitals loads six hospitals that use the same numbers, and that all have rows without one.
func newHospitals(t *testing.T, rows, copies int) hospitals {
	one, err := conformance.StartAssay(t.Context(), t.TempDir(), map[string]string{"compact": "off"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { one.Close() })

	h := hospitals{T: t, one: one}
	h.load("labs", "PER SOURCE", rows, rows, rows, rows, rows, rows)
	h.load("stays", "PER SOURCE", 60, 60, 0, 60, 60, 60, 60)

	h.three = new(*h.one)
	if err := h.three.Spread(3, copies, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { h.three.Cluster().Close() })
	return h
}

// load gives hospital i two deliveries of rows[i] rows.
func (h hospitals) load(table, scope string, rows ...int) {
	askRows(h.T, h.one, "CREATE TABLE "+table+" (patient VARCHAR, n INT, v INT) SUBJECT (patient) "+scope)
	r := rand.New(rand.NewPCG(77, uint64(len(table))))
	for i := range 2 * len(rows) {
		csv := []byte("patient,n,v\n")
		for n := range rows[i/2] {
			patient := fmt.Sprintf("P%07d", r.IntN(rows[i/2]))
			if n%25 == 7 {
				patient = []string{"", `" "`}[n%2*(i%2)]
			}
			csv = fmt.Appendf(csv, "%s,%d,%d\n", patient, n*20+i, r.IntN(50))
		}
		req := &ingest.Request{Table: table, Source: fmt.Sprint("H", i/2), Period: fmt.Sprint("2025-0", 1+i%2)}
		req.Body = strings.NewReader(string(csv))
		if _, err := ingesttest.LoadApproved(h.Context(), h.one.Node.Loader(), req); err != nil && rows[i/2] > 0 {
			h.Fatal(err)
		}
	}
}

func (h hospitals) ask(ctx context.Context, a *conformance.Assay, sql string) []string {
	h.Helper()
	rows, _, err := a.Ask(ctx, &planner.Request{SQL: sql, Debug: a.Debug})
	if err != nil {
		h.Fatalf("%s: %v", sql, err)
	}
	return conformance.Render(rows, false, false)
}

// compare checks the rows of three nodes, and reports whether any operator ran by source.
func (h hospitals) compare(ctx context.Context, sql string) bool {
	h.Helper()
	hits := func() (n int64) {
		for _, name := range []string{"groups", "distinct counts", "windows", "joins"} {
			n += wayNamed("by source: " + name).Hits()
		}
		return n
	}
	before := hits()
	want, got := h.ask(ctx, h.one, sql), h.ask(ctx, h.three, "SET STATEMENT assay_disable = 'fusion' FOR "+sql)
	if !strings.Contains(sql, "ORDER BY 2") {
		slices.Sort(want)
		slices.Sort(got)
	}
	if !slices.Equal(got, want) || len(want) == 0 {
		h.Errorf("%s\n  three nodes %.300q\n  one node    %.300q", sql, got, want)
	}
	return hits() > before
}

// aboutPatients need no exchange but the last.
var aboutPatients = []string{
	"SELECT _subject, COUNT(*), AVG(v), MEDIAN(n) FROM labs GROUP BY 1",
	"SELECT _subject, MAX(IF(v = 1, n, NULL)), SUM(IF(v = 2, n, NULL)), AVG(IF(v > 2, n, NULL)) FROM labs GROUP BY 1",
	"SELECT _subject, COUNT(*) FROM labs GROUP BY 1 ORDER BY 2 DESC LIMIT 5 OFFSET 1",
	"SELECT COUNT(*), MAX(c) FROM (SELECT COUNT(*) c FROM labs GROUP BY _source, patient) x",
	"SELECT COUNT(*) FROM (SELECT DISTINCT _subject FROM labs) x",
	"SELECT COUNT(DISTINCT _subject) FROM labs",
	"SELECT v % 3, AVG(n), COUNT(DISTINCT _subject), COUNT(DISTINCT IF(v > 9, _subject, NULL)) FROM labs GROUP BY 1",
	"SELECT _source, COUNT(DISTINCT patient), MEDIAN(v) FROM labs GROUP BY 1",
	"SELECT _source, SUM(d), COUNT(DISTINCT _subject) FROM (SELECT _source, _subject, " +
		"v * LAG(v) OVER (PARTITION BY _subject ORDER BY n) d FROM labs) x GROUP BY 1",
	"SELECT SUM(v) FROM (SELECT v FROM labs QUALIFY ROW_NUMBER() OVER (PARTITION BY _subject ORDER BY n) = 1) x",
	"SELECT s._subject, SUM(l.v) FROM stays s LEFT JOIN labs l ON l._subject = s._subject GROUP BY 1",
	"SELECT COUNT(*), SUM(l.v) FROM labs l JOIN stays s ON l._source = s._source AND l.patient = s.patient",
	"SELECT COUNT(*), SUM(l.n) FROM labs l JOIN stays s ON l._subject <=> s._subject AND l.v = s.v",
	"SELECT n FROM stays s WHERE NOT EXISTS (SELECT 1 FROM labs l WHERE l._subject = s._subject AND l.v > s.v)",
	"SELECT n FROM labs WHERE _subject IN (SELECT _subject FROM stays)",
	"SELECT s.n, l.v FROM stays s ASOF LEFT JOIN labs l ON l._subject = s._subject AND l.n > s.n",
	"WITH m AS (SELECT _subject p, v % 2 k, MEDIAN(n) n FROM labs GROUP BY 1, 2) " +
		"SELECT COUNT(*), SUM(a.n - b.n) FROM m a JOIN m b ON a.p <=> b.p AND a.k < b.k",
}

func TestPatientsStayOnTheirNodes(t *testing.T) {
	for name, copies := range map[string]int{"cold": 0, "replicas everywhere": 3} {
		t.Run(name, func(t *testing.T) {
			h := newHospitals(t, 300, copies)
			for _, sql := range aboutPatients {
				plan := strings.Join(h.ask(t.Context(), h.three, "EXPLAIN "+sql), "\n")
				travels := strings.Contains(plan, "cut between") || strings.Contains(plan, "where the segments are")
				if !h.compare(t.Context(), sql) || !strings.Contains(plan, bySource) || travels {
					t.Errorf("%s\n%s", sql, plan)
				}

				// With all replicas at hand, so small a plan is fused.
				fused, want := h.ask(t.Context(), h.three, sql), h.ask(t.Context(), h.one, sql)
				if !slices.Equal(slices.Sorted(slices.Values(fused)), slices.Sorted(slices.Values(want))) {
					t.Errorf("%s\n  got  %.300q\n  want %.300q", sql, fused, want)
				}
				off := h.ask(t.Context(), h.three, "SET STATEMENT assay_disable = 'whole_sources' FOR EXPLAIN "+sql)
				if strings.Contains(fmt.Sprint(off), bySource) {
					t.Errorf("%s ignores the switch", sql)
				}
			}
		})
	}
}

func TestRowsTravelWhereTheyMust(t *testing.T) {
	h := newHospitals(t, 300, 0)
	h.load("national", "", 50, 50, 50, 50, 50, 50)
	h.load("skewed", "PER SOURCE", 900, 50, 50, 50)
	h.load("merged", "PER SOURCE", 50, 50, 50, 50, 50, 50)
	merged, _ := h.one.Node.Catalog().Snapshot().Table("merged")
	if _, err := h.one.Node.Compact(t.Context(), merged.ID, func(_, _ int64) {}); err != nil {
		t.Fatal(err)
	}
	askRows(t, h.one, "CREATE TABLE copied AS SELECT * FROM labs")
	askRows(t, h.one, "INSERT INTO labs VALUES ('P0000001', 1, 1), (NULL, 2, 2)") // without a source
	askRows(t, h.one, "INSERT INTO stays VALUES ('P0000001', 1, 1)")

	const join = "SELECT COUNT(*), SUM(o.v) FROM labs l JOIN %s o ON l._subject = o._subject"
	for _, forced := range []bool{false, true} {
		h.three.Debug.AnySources = forced
		for sql, want := range map[string]bool{
			"SELECT _subject, COUNT(*) FROM skewed GROUP BY 1":   forced,
			"SELECT _subject, COUNT(*) FROM merged GROUP BY 1":   forced,
			"SELECT _subject, COUNT(*) FROM national GROUP BY 1": false,
			"SELECT _subject, COUNT(*) FROM copied GROUP BY 1":   false,
			"SELECT patient, COUNT(*) FROM labs GROUP BY 1":      false,
			fmt.Sprintf(join, "stays"):                           true,
			fmt.Sprintf(join, "merged"):                          forced,
			fmt.Sprintf(join, "copied"):                          false,

			"SELECT COUNT(DISTINCT RIGHT(_subject, 3)) FROM labs":                                     false,
			"SELECT COUNT(DISTINCT COALESCE(_subject, '?')) FROM labs":                                false,
			"SELECT _subject, COUNT(*) FROM labs GROUP BY _subject WITH ROLLUP":                       false,
			"SELECT COUNT(*) FROM labs WHERE _subject NOT IN (SELECT _subject FROM stays)":            false,
			"SELECT s._source, MEDIAN(l.v) FROM labs l LEFT JOIN stays s USING (_subject) GROUP BY 1": true,
			"SELECT l.n, s.n FROM labs l FULL JOIN stays s ON l._subject = s._subject":                true,
			"SELECT _subject, SUM(v) FROM labs GROUP BY 1 ORDER BY 2":                                 true,
		} {
			if h.compare(t.Context(), sql) != want {
				t.Errorf("%s\nshould run by source: %v", sql, want)
			}
		}
	}
}

func TestPseudonymsStayOnTheirNodes(t *testing.T) {
	h := newHospitals(t, 300, 0)
	root := access.WithPrincipal(t.Context(), access.Unrestricted("root"))
	for _, sql := range []string{
		"CREATE USER root IDENTIFIED BY 'correct horse' DEFAULT ROLE administrator", "CREATE USER ada",
		"CREATE USER clerk DEFAULT ROLE hospital ATTRIBUTE source = 'H1'",
		"ALTER TABLE labs SET PROTECTED", "ALTER TABLE stays SET PROTECTED",
		"INSERT INTO opt_outs VALUES ('H1', 'P0000002')", "CREATE VIEW high AS SELECT patient, v FROM labs WHERE v > 5",
		"GRANT SELECT ON labs TO ada, clerk", "GRANT SELECT ON stays TO ada, clerk",
		"GRANT SELECT (n, v) ON labs TO ada, clerk", "GRANT SELECT (n, v) ON stays TO ada, clerk",
		"GRANT SELECT ON *.* FOR OWN SOURCE TO hospital",
		"CREATE ROW POLICY most ON labs TO ada, clerk USING (v <> 20)",
	} {
		h.ask(root, h.one, sql)
	}

	for name, more := range map[string][]string{
		"clerk": nil, // sees one hospital in clear
		"ada": {
			"SELECT patient, COUNT(*) FROM high GROUP BY 1", "SELECT COUNT(DISTINCT patient) FROM high",
			"SELECT COUNT(*) FROM high JOIN stays USING (patient)",
		},
	} {
		user, _ := h.one.Node.NewAccessStore().Policy().User(name)
		ctx := access.WithPrincipal(t.Context(), access.Principal{Name: name, UserID: user.ID})
		for _, sql := range slices.Concat(aboutPatients, more) {
			if !h.compare(ctx, sql) {
				t.Errorf("%s does not run by source for %s", sql, name)
			}
		}
	}
}

// The outputs are large enough to stay in exchange buffers, which are lost with their nodes.
func TestWholeSourcesSurviveFaults(t *testing.T) {
	h := newHospitals(t, 5000, 0)
	dies := func(after int) func(int, string) *remotetest.Fault {
		return func(call int, node string) *remotetest.Fault {
			return map[bool]*remotetest.Fault{true: {}}[node == "n2" && call > after]
		}
	}
	faults := []func(call int, node string) *remotetest.Fault{
		dies(0), dies(2), dies(4),
		func(call int, _ string) *remotetest.Fault {
			return map[bool]*remotetest.Fault{true: {After: int64(call * 370)}}[call%3 == 1]
		},
	}
	if !testing.Short() { // a straggler, which gets a hedged request
		faults = append(faults, func(call int, _ string) *remotetest.Fault {
			return map[bool]*remotetest.Fault{true: {Late: time.Second}}[call == 3]
		})
		faults = append(faults, dies(7), dies(11)) // after the leases, while later stages fetch
	}

	for _, fault := range faults {
		for _, sql := range testtier.OneIn(t, 4, aboutPatients) {
			calls := 0
			h.three.Cluster().Inject(func(node, _ string) *remotetest.Fault {
				calls++
				return fault(calls, node)
			})
			if !h.compare(t.Context(), sql) {
				t.Errorf("%s does not run by source", sql)
			}
		}
	}
}

// A task that spills must still count each of its patients once.
func TestWholeSourcesSpill(t *testing.T) {
	h := newHospitals(t, 5000, 0)
	small := h.engineOn(2, 2<<20)

	const sql = "SELECT COUNT(DISTINCT _subject, REPEAT(patient, 120)) + SUM(v) FROM labs"
	spills := wayNamed("aggregation spill: large group by value")
	before := spills.Hits()
	res, err := small.Query(t.Context(), &planner.Request{SQL: sql, Debug: planner.Debug{AnySources: true}})
	if err != nil {
		t.Fatal(err)
	}
	defer res.Close()
	b, err := res.Next(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got, want := b.Cols[0].Value(0).String(), askRows(t, h.one, sql)[0]; got != want || spills.Hits() == before {
		t.Errorf("got %s after %d spills, want %s", got, spills.Hits()-before, want)
	}
}

func TestOneNodeGivesTheSameRowsBySource(t *testing.T) {
	h := newHospitals(t, 300, 0)
	forced := new(*h.one)
	forced.Debug = planner.Debug{AnySources: true, Exchange: 1}
	for _, sql := range aboutPatients {
		if plan := fmt.Sprint(h.ask(t.Context(), h.one, "EXPLAIN "+sql)); strings.Contains(plan, bySource) {
			t.Errorf("so few rows fit in memory at once: %s", sql)
		}
		if plan := fmt.Sprint(h.ask(t.Context(), forced, "EXPLAIN "+sql)); !strings.Contains(plan, bySource) {
			t.Errorf("%s does not run by source: %s", sql, plan)
		}
		got, want := h.ask(t.Context(), forced, sql), h.ask(t.Context(), h.one, sql)
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("%s\n  got  %.300q\n  want %.300q", sql, got, want)
		}
	}
}

// The state of all sources together is too large for the query's memory, but that of two fits.
func TestOneNodeReleasesTheMemoryOfEachSource(t *testing.T) {
	h := newHospitals(t, 1, 0)
	h.load("large", "PER SOURCE", slices.Repeat([]int{10_000}, 24)...)
	small := h.one.WithEngine(h.engineOn(1, 16<<20))
	for _, sql := range testtier.OneIn(t, 2, []string{
		"SELECT COUNT(*), SUM(s) FROM (SELECT SUM(n) s, MAX(n) m FROM large GROUP BY _subject, v) x WHERE m > 9",
		"SELECT SUM(d) FROM (SELECT v * LAG(v) OVER (PARTITION BY _subject ORDER BY n) d FROM large) x",
	}) {
		if got, want := h.ask(t.Context(), small, sql), h.ask(t.Context(), h.one, sql); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", sql, got, want)
		}
		for settings, want := range map[string]bool{"": false, "whole_sources": true} {
			explain := "SET STATEMENT assay_disable = '" + settings + "' FOR EXPLAIN ANALYZE "
			run := strings.Join(h.ask(t.Context(), small, explain+sql), "\n")
			if strings.Contains(run, "spilled") != want {
				t.Errorf("without %q, spilling should be %t:\n%s", settings, want, run)
			}
		}
	}
}
