package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
)

const (
	createMonthly = "CREATE MATERIALIZED VIEW monthly AS SELECT _period, COUNT(*) AS n FROM labs GROUP BY _period"
	createSlots   = "CREATE MATERIALIZED VIEW slots (s, p, n) AS " +
		"SELECT _source, _period, COUNT(*) FROM labs GROUP BY ALL"
	readMonthly = "SELECT * FROM monthly"
	bothMonths  = "2025-01,3 | 2025-02,1"
)

func TestSummaryRecomputesOnlyWhatChanged(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	s.sql(createMonthly, createSlots)
	s.expect(readMonthly, bothMonths, "")

	r := s.deliver("labs", "H2", "2025-01", labColumns+"P3,GLU,9\nP4,K,3\n")
	s.expect(readMonthly, "2025-01,4 | 2025-02,1", "")
	s.expect("SELECT s, n FROM slots WHERE p = '2025-01'", "H1,2 | H2,2", "")
	s.expect("REFRESH MATERIALIZED VIEW monthly", "1,1", "")
	s.expect("REFRESH MATERIALIZED VIEW assay.slots", "1,1", "")
	s.expect("SELECT n FROM monthly WHERE _period = '2025-01'", "4", "")
	s.expect(fmt.Sprint(readMonthly, " FOR VERSION AS OF ", r.CatalogIndex), "2025-01,4 | 2025-02,1", "")

	s.compact("labs")
	s.compact("slots")
	s.sql("ALTER TABLE labs ADD COLUMN note TEXT")
	s.expect("REFRESH MATERIALIZED VIEW slots", "0,0", "")
	index := s.node.Catalog().Snapshot().Index()
	s.settle()
	if s.node.Catalog().Snapshot().Index() != index {
		t.Error("an idle node wrote to the catalog")
	}

	s.sql("DELETE FROM labs WHERE _period = '2025-02'")
	s.settle()
	s.expect("SELECT * FROM slots", "H1,2025-01,2 | H2,2025-01,2", "")
}

func (s site) compact(table string) {
	t, _ := s.node.Catalog().Snapshot().Table(table)
	_, err := s.node.Compact(s.ctx, t.ID, func(int64, int64) {})
	s.must(err)
}

func TestSummaryIsWrittenOnlyByItsRefresh(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	s.sql(createMonthly, "CREATE MATERIALIZED VIEW IF NOT EXISTS monthly AS SELECT 1 AS one")
	for sql, code := range map[string]string{
		"INSERT INTO monthly VALUES ('x', 1)":  "materialized-view",
		"UPDATE monthly SET n = 0":             "materialized-view",
		"DELETE FROM monthly":                  "materialized-view",
		"ALTER TABLE monthly ADD COLUMN x INT": "materialized-view",
		"DROP MATERIALIZED VIEW labs":          "not-a-materialized-view",
		"REFRESH MATERIALIZED VIEW labs":       "not-a-materialized-view",
		"REFRESH MATERIALIZED VIEW":            "syntax-error",
		createMonthly:                          "table-exists",

		"CREATE MATERIALIZED VIEW v AS SELECT @x AS x":                         "view-variable",
		"CREATE MATERIALIZED VIEW v AS SELECT NOW() AS x":                      "view-volatile",
		"CREATE MATERIALIZED VIEW v AS SELECT source FROM assay.deliveries":    "view-volatile",
		"CREATE MATERIALIZED VIEW v AS SELECT 1 AS x, 2 AS x":                  "duplicate-column",
		"CREATE OR REPLACE MATERIALIZED VIEW labs AS SELECT 1 AS x":            "table-exists",
		"CREATE OR REPLACE MATERIALIZED VIEW monthly AS SELECT * FROM monthly": "view-recursion",
	} {
		s.refuses(sql, code)
	}

	loader, snap := s.node.Loader(), s.node.Catalog().Snapshot()
	view, _ := snap.Table("monthly")
	january := snap.Slot(view.ID, "", "2025-01")[0].ID
	_, err := loader.Load(s.ctx, &ingest.Request{Table: "monthly", Body: strings.NewReader("n\n1\n")})
	s.expectCode(err, "materialized-view")
	_, err = loader.Revert(s.ctx, january, txn.Choices{})
	s.expectCode(err, "materialized-view")
	_, err = loader.Rewriter().Retype(s.ctx, &rewrite.RetypeRequest{Table: "monthly", Column: "n"})
	s.expectCode(err, "materialized-view")

	_, err = s.node.Catalog().Propose(s.ctx, &catalog.RevertDelivery{Delivery: january}) // as a restore may
	s.must(err)
	s.expect(readMonthly, bothMonths, "")
	s.settle()
	s.expect(readMonthly, bothMonths, "")

	s.expect("SELECT column_name FROM information_schema.columns WHERE table_name = 'monthly'",
		"_delivery | _period | _segment | _source | n", "")
	s.expect("SHOW CREATE MATERIALIZED VIEW monthly",
		"monthly,"+strings.Replace(createMonthly, "monthly", "`monthly`", 1)+",utf8mb4,utf8mb4_bin", "")
	s.sql("DROP MATERIALIZED VIEW monthly", "DROP MATERIALIZED VIEW IF EXISTS monthly")
	s.refuses(readMonthly, "unknown-table")
}

func TestSummaryOfAnyShapeIsCurrent(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	queries := []string{
		"SELECT test, COUNT(*) FROM labs GROUP BY test",
		"SELECT _period, COUNT(*) FROM labs GROUP BY _period WITH ROLLUP",
		"SELECT _period, COUNT(*) AS n FROM labs GROUP BY 1 ORDER BY 1 DESC LIMIT 1",
		"SELECT _period, SUM(COUNT(*)) OVER () AS n FROM labs GROUP BY 1",
		"SELECT _period, COUNT(*) FROM labs WHERE value > (SELECT AVG(value) FROM labs) GROUP BY 1",
		"SELECT DISTINCT COUNT(*) FROM labs GROUP BY _period",
		"SELECT LEFT(_period, 4) AS _period, COUNT(*) FROM labs GROUP BY 1",
	}
	for i, q := range queries {
		s.sql(fmt.Sprintf("CREATE MATERIALIZED VIEW v%d AS %s", i, q))
	}
	s.sql("CREATE MATERIALIZED VIEW above AS SELECT test FROM v0")
	check := func(tests string) {
		s.expect("SELECT * FROM above", tests, "")
		for i, q := range queries {
			s.expect(fmt.Sprint("SELECT * FROM v", i), s.sql(q).rows, "")
		}
	}

	check("GLU | K") // these answers are cached now
	s.deliver("labs", "H1", "2025-03", labColumns+"P9,NA+,140\n")
	check("GLU | K | NA+")
	s.expect("SELECT COUNT(*) FROM labs JOIN above USING (test)", "5", "")
	s.sql("CREATE TABLE copied AS SELECT * FROM above")
	s.expect("SELECT * FROM copied", "GLU | K | NA+", "")
	if s.viewsAreStored() {
		t.Error("a reader has refreshed the views")
	}

	s.settle()
	check("GLU | K | NA+")
	if !s.viewsAreStored() {
		t.Error("the views have not refreshed by themselves")
	}
}

func TestSnapshotWaitsForRefresh(t *testing.T) {
	const create = "CREATE SNAPSHOT VIEW `kept` AS SELECT _period, COUNT(*) AS n FROM labs WHERE value < YEAR(NOW()) " +
		"GROUP BY 1"
	s := openQuietSite(t, nil).withLabs()
	s.sql(create, "CREATE MATERIALIZED VIEW above AS SELECT SUM(n) AS n FROM kept")
	s.expect("SHOW CREATE VIEW kept", "kept,"+create+",utf8mb4,utf8mb4_bin", "")

	s.deliver("labs", "H1", "2025-03", labColumns+"P9,K,4\n")
	s.settle()
	s.expect("SELECT * FROM kept", bothMonths, "")
	s.expect("SELECT * FROM above", "4", "")

	s.sql("REFRESH MATERIALIZED VIEW kept")
	s.expect("SELECT * FROM kept", bothMonths+" | 2025-03,1", "")
	s.expect("SELECT * FROM above", "5", "")
}

func TestSummaryThatIsBehindGainsDigitsAndSigns(t *testing.T) {
	s := openQuietSite(t, nil)
	s.deliver("labs", "H1", "2025-01", labColumns+"P1,K,4.5\n")
	s.sql("CREATE MATERIALIZED VIEW results AS SELECT patient, value FROM labs")

	s.deliver("labs", "H2", "2025-01", labColumns+"P2,K,4.125\n")
	s.expect("SELECT value FROM results WHERE patient = 'P2'", "4.125", "")
	s.deliver("labs", "H3", "2025-01", labColumns+"P3,K,>9.125\n")
	s.expect("SELECT AS_REPORTED(value) FROM results WHERE patient = 'P3'", ">9.125", "")
}

func TestSummaryThatIsBehindObeysItsRules(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	ana := s.as("ana")
	s.as("stella").sql("CREATE MATERIALIZED VIEW sums AS SELECT test, SUM(value) AS total FROM labs GROUP BY 1")
	s.sql("REVOKE SELECT ON labs FROM analyst", "GRANT SELECT ON sums TO ana",
		"CREATE ROW POLICY only_some ON sums TO ana USING (test <> 'HIV')",
		"CREATE MASK ON sums (total) TO ana USING NULL")
	s.as("adam").sql("REFRESH MATERIALIZED VIEW sums")

	s.deliver("labs", "H2", "2025-03", labColumns+"P9,HIV,1\nP9,CRP,77\n")
	ana.refuses("SELECT * FROM labs", "unknown-table")
	ana.expect("SELECT * FROM sums", "CRP,NULL | GLU,NULL | K,NULL", "")
	ana.expect("SELECT test FROM sums WHERE total = 77 OR test = 'HIV'", "", "")
	if plan := ana.sql("EXPLAIN ANALYZE SELECT * FROM sums").rows; strings.Contains(plan, "labs") {
		t.Errorf("the plan names the view's table: %s", plan)
	}
}

func TestSummaryThatIsBehindObeysOptOuts(t *testing.T) {
	s := openQuietSite(t, nil).withUsers()
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value INT) SUBJECT (patient) PROTECTED")
	s.deliver("labs", "H1", "2025-01", labColumns+"P1,K,4\nP2,K,5\n")
	s.as("stella").sql("CREATE MATERIALIZED VIEW results AS SELECT patient, value FROM labs")
	s.sql("GRANT SELECT ON results TO ana", "INSERT INTO opt_outs VALUES ('H1', 'P3')")
	s.settle()

	s.deliver("labs", "H1", "2025-02", labColumns+"P3,K,6\nP4,K,7\n")
	ana := s.as("ana")
	ana.expect("SELECT value FROM results", "4 | 5 | 7", "")
	computed := ana.sql("SELECT * FROM results").rows
	s.settle()
	ana.expect("SELECT * FROM results", computed, "")
	if strings.Contains(computed, "P4,") {
		t.Errorf("a patient's number is in clear: %s", computed)
	}
}

func TestSummaryThatFailsTellsOnlyItsOwnerWhy(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	s.as("stella").sql("CREATE MATERIALIZED VIEW slots AS " +
		"SELECT _source, _period, SUM(value * 900000000000000000) AS n FROM labs GROUP BY ALL")
	s.deliver("labs", "H2", "2025-03", labColumns+"P9,K,4711\n")

	for name, isTold := range map[string]bool{"stella": true, "adam": true, "ana": false} {
		_, err := s.as(name).try(planner.Request{SQL: "SELECT * FROM slots"})
		s.expectCode(err, "view-not-current")
		if strings.Contains(fmt.Sprint(err), "computed: ") != isTold {
			t.Errorf("%s got %v", name, err)
		}
	}
	s.as("h1").expect("SELECT _period FROM slots", "2025-01 | 2025-02", "") // H2's delivery is none of its business
}

func TestEarlierVersionOfASummaryNeverRunsALaterQuery(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	s.sql("CREATE MATERIALIZED VIEW one AS SELECT MAX(test) AS x FROM labs")
	current := s.node.Catalog().Snapshot().Index()
	behind := s.deliver("labs", "H1", "2025-03", labColumns+"P9,NA+,140\n").CatalogIndex
	s.sql("CREATE OR REPLACE MATERIALIZED VIEW one AS SELECT MAX(patient) AS x FROM labs")

	s.expect(fmt.Sprint("SELECT x FROM one FOR VERSION AS OF ", current), "K", "")
	s.refuses(fmt.Sprint("SELECT x FROM one FOR VERSION AS OF ", behind), "view-not-current")
}

func TestSummaryFollowsItsFunctions(t *testing.T) {
	s := openQuietSite(t, nil).withLabs()
	s.sql("CREATE FUNCTION scaled(n) RETURN n",
		"CREATE MATERIALIZED VIEW monthly AS SELECT _period, scaled(COUNT(*)) AS n FROM labs GROUP BY _period",
		"CREATE OR REPLACE FUNCTION scaled(n) RETURN n * 10")
	s.expect(readMonthly, "2025-01,30 | 2025-02,10", "")
	s.settle()
	s.expect(readMonthly, "2025-01,30 | 2025-02,10", "")
}

func TestSummaryKeepsItsZoneAndDatabase(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE DATABASE study", "CREATE TABLE study.visits (seen DATETIME)")
	_, err := s.try(planner.Request{
		Database: "study", Zone: "Asia/Tokyo",
		SQL: "CREATE MATERIALIZED VIEW days AS SELECT DATE(seen) AS d FROM visits GROUP BY _period, 1",
	})
	s.must(err)

	s.sql("INSERT INTO study.visits VALUES ('2025-01-01 23:00:00')")
	s.expect("SELECT * FROM study.days", "2025-01-02", "")
	s.settle()
	s.expect("SELECT * FROM study.days", "2025-01-02", "")

	s.sql("ALTER TABLE study.visits RENAME COLUMN seen TO gone")
	s.settle()
	s.refuses("SELECT * FROM study.days", "view-not-current")
	s.sql("ALTER TABLE study.visits RENAME COLUMN gone TO seen")
	s.settle()
	s.expectFailing("[]")
}

func (s site) expectFailing(want string) {
	s.Helper()
	if got := fmt.Sprint(schedule.FailingIn(s.node.Catalog().Snapshot())); got != want {
		s.Errorf("failing: got %s, want %s", got, want)
	}
}

func TestSummaryFollowsItsOwnersRights(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	stella, ana := s.as("stella"), s.as("ana")
	stella.sql(createMonthly, createSlots, "CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS n FROM labs")
	ana.refuses("REFRESH MATERIALIZED VIEW monthly", "access-denied")
	ana.refuses("SHOW CREATE VIEW monthly", "access-denied")

	s.deliver("labs", "H2", "2025-01", labColumns+"P3,GLU,8\n")
	s.as("h1").expect("SELECT p FROM slots", "2025-01 | 2025-02", "")
	s.as("h1").expect("SELECT n FROM total", "", "")
	s.as("sam").expect("REFRESH MATERIALIZED VIEW monthly", "", "")
	ana.expect(readMonthly, bothMonths, "")

	s.sql("GRANT SELECT ON slots TO ana", "CREATE TABLE optout (patient TEXT)",
		"CREATE ROW POLICY ok ON labs AS RESTRICTIVE TO stella USING (patient NOT IN (SELECT patient FROM optout))")
	s.settle()
	ana.refuses(readMonthly, "unknown-table")
	s.expectFailing("[{materialized view slots summary-source-protected}]")
	stella.refuses("REFRESH MATERIALIZED VIEW slots", "summary-source-protected")
	s.as("adam").expect("REFRESH MATERIALIZED VIEW slots", "3,3", "protected-data-shared")

	s.sql("INSERT INTO optout VALUES ('P1')")
	stella.expect(readMonthly, "2025-01,2", "")
	s.settle()
	stella.expect(readMonthly, "2025-01,2", "")
	stella.expect("SELECT * FROM total", "2", "")
	s.deliver("labs", "H2", "2025-03", labColumns+"P1,K,4\nP3,K,4\n")
	stella.expect(readMonthly, "2025-01,2 | 2025-03,1", "")
	stella.expect("REFRESH MATERIALIZED VIEW monthly", "1,1", "")

	s.refuses("GRANT SELECT ON monthly TO ana", "subject-undecided")
	s.sql("ALTER TABLE optout SET SUBJECT NONE")
	s.sql("GRANT SELECT ON monthly TO ana", "CREATE MASK ON monthly (_period) TO ana USING NULL")
	ana.expect(readMonthly, "NULL,1 | NULL,2", "")

	s.sql("REVOKE steward FROM stella")
	s.deliver("labs", "H2", "2025-04", labColumns+"P3,K,5\n")
	s.settle()
	s.refuses(readMonthly, "view-not-current")
	s.sql("GRANT steward TO stella")
	s.settle()
	s.expect(readMonthly, "2025-01,2 | 2025-03,1 | 2025-04,1", "")
	s.expectFailing("[]")
}

func TestSummaryIsPrivateWithoutARefresh(t *testing.T) {
	s := openQuietSite(t, nil).withLabs().withUsers()
	stella, ana := s.as("stella"), s.as("ana")
	stella.sql(createMonthly, "CREATE MATERIALIZED VIEW months AS SELECT COUNT(*) AS n FROM monthly")
	ana.expect("SELECT n FROM months", "2", "")

	s.sql("REVOKE SELECT ON labs FROM analyst")
	ana.refuses(readMonthly, "unknown-table")
	ana.refuses("SELECT n FROM months", "unknown-table")

	s.sql("GRANT SELECT ON months TO ana")
	stella.refuses("CREATE OR REPLACE MATERIALIZED VIEW months AS SELECT patient FROM labs", "view-granted")
}

func TestSummaryFollowsARecreatedList(t *testing.T) {
	const policy = "CREATE OR REPLACE POLICY ok ON labs AS RESTRICTIVE TO stella USING (patient NOT IN TABLE optout)"
	s := openQuietSite(t, nil).withLabs().withUsers()
	s.sql("CREATE TABLE optout (patient TEXT)", policy)
	s.as("stella").sql("CREATE MATERIALIZED VIEW people AS SELECT DISTINCT patient FROM labs")

	s.sql("DROP TABLE optout", "CREATE TABLE optout AS SELECT 'P1' AS patient", policy)
	s.settle()
	s.expect("SELECT * FROM people ORDER BY 1", "P2 | P3", "")
}
