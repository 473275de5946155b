package conformance_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
)

// engineOn returns an engine on so many nodes, of which the first has all segments.
func (h hospitals) engineOn(nodes int, memoryBytes int64) *planner.Engine {
	env := operator.Env{
		Storage: h.one.Node.Store(), Memory: operator.NewGrant(1 << 30), TempDir: h.TempDir(), Parallelism: 2,
	}
	var names []string
	for i := range nodes {
		names = append(names, fmt.Sprint("n", i))
	}
	cluster := scatter.NewLoopback(env, nil, names...)
	return planner.New(planner.Config{
		Catalog: h.one.Node.Catalog(), Scatter: scatter.New(scatter.Config{Local: cluster.Local(), Cluster: cluster}),
		Limits: planner.Limits{MemoryBytes: memoryBytes},
	})
}

// compareOn checks the rows of an engine, and reports whether its plan has a broadcast.
func (h hospitals) compareOn(e *planner.Engine, sql string) (broadcasts bool) {
	h.Helper()
	other := h.one.WithEngine(e)
	want, got := h.ask(h.Context(), h.one, sql), h.ask(h.Context(), other, sql)
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(got, want) || len(want) == 0 {
		h.Errorf("%s\n  many nodes %.300q\n  one node   %.300q", sql, got, want)
	}
	return strings.Contains(strings.Join(h.ask(h.Context(), other, "EXPLAIN "+sql), "\n"), "to every node")
}

// Among 64 nodes the first task has 16 segments, so a second task probes the table that the first has built.
func TestTasksShareJoinTables(t *testing.T) {
	h := newHospitals(t, 10, 0)
	h.load("many", "PER SOURCE", slices.Repeat([]int{100}, 12)...)
	e := h.engineOn(64, 1<<30)
	for _, sql := range []string{
		"SELECT m.n, s.n FROM many m JOIN stays s ON m.v = s.v",
		"SELECT m.n, s.n FROM many m JOIN stays s ON m.v + 1 = s.v",
		"SELECT m.n, s.n FROM many m JOIN stays s ON CAST(m.v AS DOUBLE) = CAST(s.v AS DOUBLE)",
		"SELECT m.n, s.n FROM many m LEFT JOIN stays s ON m.patient = s.patient AND m.v < s.v",
		"SELECT m.n, s.v FROM many m JOIN stays s ON m.n BETWEEN s.n AND s.n + 3",
		"SELECT m.n, s.n FROM many m ASOF JOIN stays s ON m.v = s.v AND m.n >= s.n",
		"SELECT m.n, s.v, l.v FROM many m JOIN stays s ON m.n = s.n JOIN labs l ON l.v = m.v",
		"SELECT n FROM many WHERE n NOT IN (SELECT n FROM stays)",
		"SELECT COUNT(*) FROM many WHERE patient NOT IN (SELECT patient FROM stays)",
		"SELECT n FROM many WHERE v > (SELECT AVG(v) FROM stays)",
	} {
		if !h.compareOn(e, sql) {
			t.Errorf("%s has no broadcast", sql)
		}
	}
}

func TestBuildSideBeyondMemoryIsShuffled(t *testing.T) {
	h := newHospitals(t, 2000, 0)
	ample, scarce := h.engineOn(3, 1<<30), h.engineOn(3, 1<<20)
	for _, join := range []string{
		"JOIN labs b ON a.n = b.n",
		"LEFT JOIN labs b ON a.n + 1 = b.n * 1.0",
		"JOIN labs b ON a.patient <=> b.patient AND a.v = b.v",
		"LEFT JOIN (SELECT * FROM labs ORDER BY n LIMIT 20000) b ON a.n = b.n",
	} {
		sql := "SELECT COUNT(*), SUM(a.v * b.n) FROM labs a " + join
		if !h.compareOn(ample, sql) || h.compareOn(scarce, sql) {
			t.Errorf("%s must be broadcast only if its table fits in memory", sql)
		}
	}
}

func TestNotInBeyondMemoryIsShuffled(t *testing.T) {
	h := newHospitals(t, 8000, 0)
	scarce := h.engineOn(3, 1<<20)
	for name, test := range map[string]string{
		"no NULL":               "n NOT IN (SELECT n + 3 FROM labs)",
		"one NULL in the list":  "n NOT IN (SELECT NULLIF(n + 3, 2003) FROM labs)",
		"NULL keys":             "NULLIF(n, 2000) NOT IN (SELECT n + 3 FROM labs)",
		"NULL keys, empty list": "NULLIF(n, 2000) NOT IN (SELECT n FROM labs WHERE n + v <> v + n)",
		"texts":                 "patient NOT IN (SELECT CONCAT('P000', n) FROM labs)",
		"other types":           "n NOT IN (SELECT n * 1.5 FROM labs)",
		"on the coordinator":    "n NOT IN (SELECT n FROM (SELECT n FROM labs ORDER BY n LIMIT 20000) first)",
		"by source":             "n NOT IN (SELECT MIN(n) + 3 FROM labs GROUP BY _source, n)",
	} {
		for _, query := range []string{"SELECT COUNT(*), SUM(v) FROM labs WHERE %s", "SELECT v, COUNT(*) FROM labs WHERE %s GROUP BY v UNION ALL SELECT -1, 0"} {
			sql := fmt.Sprintf(query, test)
			h.compareOn(scarce, sql)
			plan := strings.Join(h.ask(h.Context(), h.one.WithEngine(scarce), "EXPLAIN "+sql), "\n")
			if !strings.Contains(strings.ToLower(plan), "anti") {
				t.Errorf("%s: the list is not shuffled:\n%s", name, plan)
			}
		}
	}
}

// The planner expects few rows to pass these conditions, and all do.
func TestUnderestimatedBuildSideIsShuffled(t *testing.T) {
	h := newHospitals(t, 2000, 0)
	scarce := h.engineOn(3, 1<<20)
	const side = "(SELECT n, v FROM labs WHERE n - n = 0 AND n DIV 1000000 = 0 AND LENGTH(n) DIV 20 = 0) "
	const join = " FROM labs a JOIN " + side + "b ON a.n = b.n"
	for _, sql := range []string{
		"SELECT COUNT(*), SUM(a.v * b.v)" + join,
		"SELECT a.n, b.v" + join + " ORDER BY 1, 2 LIMIT 50",
		"SELECT COUNT(*), SUM(c.v + b.v)" + join + " LEFT JOIN " + side + "c ON a.n + 1 = c.n",
	} {
		if !h.compareOn(scarce, sql) {
			t.Errorf("%s is not planned as a broadcast", sql)
		}
		ran := strings.Join(h.ask(h.Context(), h.one.WithEngine(scarce), "EXPLAIN ANALYZE "+sql), "\n")
		if strings.Count(ran, "Exchange rows=") != 2*strings.Count(sql, "JOIN") {
			t.Errorf("not both sides of each join were shuffled:\n%s", ran)
		}
	}
	h.compareOn(scarce, "SELECT -1 UNION ALL SELECT SUM(b.v)"+join)
}
