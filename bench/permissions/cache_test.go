package permissions_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access"
)

// answer runs a query that must succeed.
func (db *database) answer(user string, req planner.Request) (string, planner.Stats) {
	db.t.Helper()
	text, res, err := db.query(db.as(user), &req)
	if err != nil {
		db.t.Fatalf("%s: %v", req.SQL, err)
	}
	return text, res.Stats()
}

// wantCache checks the cache status of a query, and that its answer is the one without the cache.
func (db *database) wantCache(status, user string, req planner.Request) {
	db.t.Helper()
	got, stats := db.answer(user, req)
	req.Cache = "bypass"
	want, _ := db.answer(user, req)
	if got != want || stats.Cache != status || status == "hit" && stats.BytesScanned+stats.RowsScanned > 0 {
		db.t.Errorf("%s: want %q and\n%sgot %+v and\n%s", req.SQL, status, want, stats, got)
	}
}

const recursiveSum = "WITH RECURSIVE r (i, n) AS (SELECT 1, 0 UNION ALL " +
	"SELECT i + 1, n + ward FROM r JOIN labs ON ward + 0 = i) SELECT MAX(n) FROM r"

func TestCacheOutlastsUnrelatedChanges(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE TABLE days (d DATE, n INT) PARTITION BY (month(d))", "INSERT INTO days VALUES ('2025-01-05', 1)",
		"CREATE VIEW january AS SELECT n FROM days WHERE d < '2025-02-01'",
		"CREATE VIEW outer_view AS SELECT * FROM january", "CREATE FUNCTION step(x) RETURN x + 1",
		"CREATE FUNCTION steps(x) RETURN step(step(x))", "CREATE VIEW stepped AS SELECT steps(ward) AS n FROM labs")
	const view, source = "SELECT SUM(n) FROM outer_view", "SELECT SUM(ward) FROM labs WHERE _source = 'H1'"
	for _, c := range []struct{ sql, change, want string }{
		{view, "INSERT INTO secrets VALUES ('x')", "hit"},
		{view, "CREATE TABLE other (n INT)", "hit"},
		{view, "INSERT INTO days VALUES ('2025-02-05', 2)", "hit"},
		{view, "INSERT INTO days VALUES ('2024-12-05', 4)", "miss"},
		{view, "DELETE FROM days WHERE n = 4", "miss"},
		{view, "CREATE OR REPLACE VIEW january AS SELECT n FROM days", "miss"},
		{"SELECT COUNT(*) FROM other", "INSERT INTO other VALUES (1)", "miss"},
		{"SELECT * FROM other", "ALTER TABLE other ADD COLUMN m INT", "miss"},
		{"SELECT * FROM other", "DROP TABLE other; CREATE VIEW other AS SELECT MAX(n) FROM days", "miss"},
		{source, "UPDATE labs SET ward = 9 WHERE patient = 'Egan'", "hit"},
		{source, "BEGIN", "hit"},
		{source, "COMMIT; UPDATE labs SET ward = 4 WHERE patient = 'Adler'", "miss"},
		{recursiveSum, "INSERT INTO secrets VALUES ('y')", "hit"},
		{recursiveSum, "UPDATE labs SET ward = 1 WHERE patient = 'Adler'", "miss"},
		{recursiveSum, "INSERT INTO secrets VALUES ('z')", "hit"},
		{
			"/* assay_accept=not-a-number,limits-as-values */ SELECT AVG(crp), SUM(patient + 0), NULL FROM labs",
			"INSERT INTO secrets VALUES ('w')", "hit",
		},
		{"SELECT SUM(n) FROM stepped", "CREATE FUNCTION unrelated() RETURN 1", "hit"},
		{"SELECT SUM(n) FROM stepped", "CREATE OR REPLACE FUNCTION step(x) RETURN x + 2", "miss"},
		{"SELECT SUM(site = 'h1') FROM labs", "SET assay_collation = 'utf8mb4_general_ci'", "miss"},
		{"SELECT SUM(ward) + @n FROM labs", "SET @n = 1", "miss"},
		{"SELECT MAX(HOUR(seen)) FROM labs", "SET time_zone = '+03:00'", "miss"},
		{"SELECT SUM(ward) / 7 FROM labs", "SET div_precision_increment = 8", "miss"},
		{"SELECT COUNT(*) FROM labs", "CREATE DATABASE study; USE study; CREATE TABLE labs (ward INT)", "miss"},
		{"SELECT COUNT(*) FROM labs", "INSERT INTO labs VALUES (1)", "miss"},
		{source, "SET assay_disable = 'pruning'", "bypass"},
	} {
		db.answer("token", planner.Request{SQL: c.sql})
		db.must(strings.Split(c.change, "; ")...)
		t.Log(c.change)
		db.wantCache(c.want, "token", planner.Request{SQL: c.sql})
	}
}

func TestCacheFollowsTheCollationOfTheUser(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER ada DEFAULT ROLE analyst")
	req := planner.Request{SQL: "SELECT SUM(site = 'h1') FROM labs"}
	db.wantCache("miss", "ada", req)
	db.must("ALTER USER ada ATTRIBUTE collation = 'utf8mb4_general_ci'")
	db.wantCache("miss", "ada", req)
	db.wantCache("hit", "ada", req)
}

func TestLimitsInOtherRowsLeaveACachedAnswer(t *testing.T) {
	db := open(t)
	db.must("CREATE TABLE labs (crp INT, crp__comparator TEXT)")
	db.load("labs", "H1", "crp\n5\n")
	req := planner.Request{SQL: "SELECT AVG(crp) FROM labs WHERE _source = 'H1'"}
	before, _ := db.answer("token", req)
	db.load("labs", "H2", "crp\n<5\n")
	db.wantCache("miss", "token", req) // the table's first limit raises a doubt
	db.load("labs", "H3", "crp\n<6\n")
	db.wantCache("hit", "token", req)
	if after, _ := db.answer("token", req); after != before {
		t.Errorf("a new warning in %s", after)
	}
}

func TestCacheSkipsWhatDoesNotRepeat(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE VIEW clock AS SELECT NOW() AS at FROM labs",
		"CREATE VIEW drawn AS SELECT RANDOM() AS r FROM labs", "CREATE FUNCTION draw() RETURN RAND()",
		"CREATE SQL SECURITY DEFINER VIEW granted AS SELECT MAX(NOW(6)) AS at FROM labs")
	for _, e := range []string{
		"NOW(6)", "CURRENT_TIMESTAMP", "CURRENT_DATE", "CURTIME()", "UTC_DATE", "UNIX_TIMESTAMP()", "YESTERDAY()",
		"SYSDATE()", "AGE(born)", "CONNECTION_ID()", "@@port", "(SELECT MAX(at) FROM clock)",
		"(SELECT at FROM granted)", "(SELECT COUNT(*) FROM assay.queries)",
		"(SELECT COUNT(*) FROM information_schema.tables)", "SQL_NO_CACHE ward",
		"RAND()", "RAND(1)", "(SELECT MAX(r) FROM drawn)", "draw()",
	} {
		db.must("SELECT " + e + " FROM labs")
		if db.node.Engine().CachedBytes() > 0 {
			t.Fatalf("%s was cached", e)
		}
	}
}

func TestCacheKeepsVersionsAndLimitsApart(t *testing.T) {
	db := openLabs(t)
	const sql = "SELECT patient FROM labs WHERE ward > :n ORDER BY 1"
	now := planner.Request{SQL: sql, Params: map[string]any{"n": 1}}
	past, other := now, now
	past.At, other.Params = db.node.Catalog().Snapshot().Index(), map[string]any{"n": 2}

	db.must("BEGIN")
	begun := db.session
	db.session = nil
	db.must("DELETE FROM labs WHERE ward = 3")
	for _, status := range []string{"miss", "hit"} {
		for _, req := range []planner.Request{now, past, other} {
			db.wantCache(status, "token", req)
		}
	}
	for _, db.session = range []*sessions.State{begun, nil} {
		db.wantCache("miss", "token", now)
	}

	rows, bytes := now, now
	rows.MaxRows, bytes.MaxBytes = 1, 1
	db.wantRefusal("token", rows, "row-limit-exceeded")
	db.wantRefusal("token", bytes, "scan-limit-exceeded")
}

func TestHitsAreAuthorizedAuditedAndCounted(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER ada, bob DEFAULT ROLE analyst")
	req := planner.Request{SQL: "SELECT SUM(ward) FROM labs"}
	db.wantCache("miss", "ada", req)
	db.wantCache("hit", "ada", req)
	db.wantCache("miss", "bob", req)

	scoped, _ := access.PrincipalFrom(db.as("ada"))
	scoped.Scope.Tables = []string{"secrets"}
	if _, _, err := db.query(access.WithPrincipal(t.Context(), scoped), &req); err == nil {
		t.Error("a token for another table got the result")
	}
	db.answer("ada", planner.Request{SQL: "SET ROLE NONE"})
	db.wantRefusal("ada", req, "unknown-table")
	db.session = nil
	db.must("REVOKE analyst FROM ada")
	db.wantRefusal("ada", req, "unknown-table")

	db.wantAnswer("token", "SELECT queries, cache_hits FROM assay.usage WHERE user_name = 'ada'", "4|1")
	db.wantAnswer("token", "SELECT COUNT(delivery_ids), COUNT(DISTINCT delivery_ids) FROM assay.audit "+
		"WHERE user_name = 'ada' AND table_names = 'labs' AND outcome IN ('started', 'ok')", "8|1")
}

func TestIdenticalQueriesRunOnce(t *testing.T) {
	db := open(t)
	db.load("numbers", "H1", numbersCSV(0, 500))
	var runs atomic.Int32
	var clients sync.WaitGroup
	for range 100 { // more than may run and queue
		clients.Go(func() {
			req := &planner.Request{SQL: "SELECT COUNT(*) FROM numbers a, numbers b WHERE a.n + 0.5 < b.n"}
			switch got, res, err := db.query(db.as("token"), req); {
			case got != "124750\n":
				t.Error(got, err)
			case res.Stats().Cache != "hit":
				runs.Add(1)
			}
		})
	}
	clients.Wait()
	if runs.Load() != 1 {
		t.Errorf("the query ran %d times", runs.Load())
	}
}

func numbersCSV(from, to int) string {
	text := []byte("n,word\n")
	for n := from; n < to; n++ {
		text = fmt.Appendf(text, "%d,w%x\n", n, uint32(n)*2654435761)
	}
	return string(text)
}
