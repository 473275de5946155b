package permissions_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

const byTest = " AS SELECT _period, test, COUNT(DISTINCT patient) AS n FROM labs WHERE test <> 'SECRET' GROUP BY 1, 2"

// openCohort has, in January, GLU for P1 to P21 of each of two hospitals, and 1,000 rows of RARE for one patient.
func openCohort(t *testing.T) *database {
	db := open(t)
	db.must("CREATE TABLE labs (patient TEXT, test TEXT, value INT) SUBJECT (patient) PER SOURCE",
		"CREATE USER sam DEFAULT ROLE steward", "CREATE USER ana DEFAULT ROLE analyst", "CREATE USER guest")
	db.deliver("H1", "2025-01", 21, strings.Repeat("P1,RARE,1\n", 1000))
	db.deliver("H2", "2025-01", 21, "")
	return db
}

func (db *database) deliver(source, period string, patients int, csv string) {
	db.t.Helper()
	for i := 1; i <= patients; i++ {
		csv += fmt.Sprintf("P%d,GLU,%[1]d\n", i)
	}
	body := strings.NewReader("patient,test,value\n" + csv)
	req := &ingest.Request{Table: "labs", Source: source, Period: period, Body: body}
	if _, err := ingesttest.LoadApproved(db.as("token"), db.node.Loader(), req); err != nil {
		db.t.Fatal(err)
	}
}

// expect runs a statement, and checks that its output or error has each text. ^ stands for the beginning.
func (db *database) expect(user, sql string, want ...string) {
	db.t.Helper()
	got, _, err := db.query(db.as(user), &planner.Request{SQL: sql})
	if err != nil {
		got = describe(err)
	}
	for _, text := range want {
		if !strings.Contains("^"+got, text) {
			db.t.Errorf("%s, %s: got %q, want %q", user, sql, got, text)
		}
	}
}

func TestReleaseCountsEachPeriodOnce(t *testing.T) {
	db := openCohort(t)
	db.expect("sam", "PREVIEW CREATE RELEASE r"+byTest, "^2|1|1\n")
	db.expect("sam", "CREATE RELEASE r RULE ROUNDED"+byTest, "^2|1|1\n", "hides 1 of 2 cells")
	db.expect("ana", "SELECT * FROM r", "unknown-table")
	db.must("GRANT SELECT ON r TO guest")

	db.deliver("H1", "2025-02", 7, "")
	db.deliver("H1", "2025-03", 8, "")
	db.deliver("H1", "2025-04", 13, "")
	db.must("DELETE FROM labs WHERE _source = 'H2'")
	for range 2 { // the second answer is cached
		db.expect("guest", "SELECT * FROM r", "^2025-01|GLU|40\nwarning protected-counts")
		db.expect("guest", "SELECT COUNT(*) FROM r WHERE test = 'RARE'", "^0\nwarning protected-counts")
	}

	db.expect("sam", "PREVIEW CREATE RELEASE noisy FOR PERIOD '2025-04'"+byTest, "^1|0|1\n")
	db.expect("sam", "PREVIEW ALTER RELEASE r ADD ALL", "^3|1|1\n")
	db.expect("sam", "ALTER RELEASE r ADD PERIOD '2025-02'", "^1|0|1\n")
	db.expect("sam", "ALTER RELEASE r ADD PERIOD '2025-02'", "already-released")
	db.expect("sam", "ALTER RELEASE r ADD PERIOD '2025-03', '2025-13'", "empty-period")
	db.expect("sam", "ALTER RELEASE r REPLACE PERIOD '2025-03'", "not-released")
	db.expect("sam", "ALTER RELEASE r ADD ALL", "^2|2|0\n")
	db.expect("sam", "ALTER RELEASE r ADD ALL", "^0|0|0\n")
	db.expect("guest", "SELECT n FROM r ORDER BY _period", "^40\n10\n15\nwarning")

	db.must("DELETE FROM labs WHERE _period = '2025-03'")
	db.expect("sam", "ALTER RELEASE r REPLACE PERIOD '2025-01', '2025-03'", "^2|1|1\n", "release-replaced")
	db.expect("guest", "SELECT n FROM r ORDER BY _period", "^20\n15\nwarning")
	db.expect("token", "SELECT object FROM assay.audit WHERE action = 'replace release'", "r,2025-01,2025-03")
	db.expect("sam", "SHOW CREATE RELEASE r", "RULE ROUNDED FOR PERIOD '2025-01', '2025-02', '2025-03', '2025-04' AS")

	db.must("REVOKE steward FROM sam")
	db.expect("token", "ALTER RELEASE r REPLACE ALL", "unknown-table")
	db.expect("token", "DROP RELEASE labs", "not-a-release")
	db.must("DROP RELEASE r", "DROP RELEASE IF EXISTS r")
}

func TestConcurrentStatementsReleaseAPeriodOnce(t *testing.T) {
	db := openCohort(t)
	db.must("CREATE RELEASE r DEFERRED" + byTest)

	var all sync.WaitGroup
	var succeeded atomic.Int32
	for range 4 {
		all.Go(func() {
			_, _, err := db.query(db.as("token"), &planner.Request{SQL: "ALTER RELEASE r ADD PERIOD '2025-01'"})
			if err == nil {
				succeeded.Add(1)
			}
		})
	}
	all.Wait()
	if n := succeeded.Load(); n != 1 {
		t.Errorf("%d statements drew noise", n)
	}
}

func TestReleaseQueries(t *testing.T) {
	db := openCohort(t)
	db.must("CREATE VIEW bare AS SELECT patient, test FROM labs", "ALTER TABLE labs ADD value__comparator TEXT")
	const n = " COUNT(DISTINCT patient) AS n FROM "
	for _, c := range [][2]string{
		{n + "labs", "40"},
		{"test," + n + "labs GROUP BY ROLLUP(test)", "NULL|40\nGLU|40"},
		{"test," + n + "labs GROUP BY test WITH ROLLUP", "NULL|40\nGLU|40"},
		{"GROUPING(_source) AS g," + n + "labs GROUP BY CUBE(_source) ORDER BY n DESC", "0|20\n0|20\n1|40"},
		{"FLOOR(value / 15) AS band," + n + "labs GROUP BY 1", "0|30\n1|15"},
		{"(value > 0) / 2 AS band," + n + "labs GROUP BY 1", "0.500000000000000000|40"},
		{"CERTAINLY_ABOVE(value, 2) AS high," + n + "labs GROUP BY 1", "true|40"},
		{"k," + n + "(SELECT _source, patient, COUNT(*) AS k FROM labs GROUP BY 1, 2) x GROUP BY k", "1|40"},
		{"label," + n + "labs JOIN (SELECT 'GLU' AS test, 'G' AS label) c USING (test) GROUP BY 1", "G|40"},
	} {
		db.expect("sam", "CREATE RELEASE r RULE ROUNDED AS SELECT "+c[0], "private-table")
		db.expect("sam", "SELECT * FROM r ORDER BY 1", "^"+c[1]+"\nwarning")
		db.expect("sam", "ALTER RELEASE r ADD ALL", "already-released")
		db.expect("sam", "ALTER RELEASE r ADD PERIOD '2025-01'", "has no periods")
		db.expect("sam", "ALTER RELEASE r REPLACE ALL", "release-replaced")
		db.expect("sam", "SELECT * FROM r ORDER BY 1", "^"+c[1]+"\nwarning")
		db.must("DROP RELEASE IF EXISTS r")
	}

	for _, c := range [][2]string{
		{"* FROM labs", "one grouped SELECT"},
		{n + "labs HAVING n = 42", "one grouped SELECT"},
		{"test," + n + "labs GROUP BY 1 ORDER BY n LIMIT 1", "one grouped SELECT"},
		{"RANK() OVER (ORDER BY COUNT(DISTINCT patient)) AS k," + n + "labs", "one grouped SELECT"},
		{"(SELECT COUNT(*) FROM labs) AS k," + n + "labs", "one grouped SELECT"},
		{"COUNT(patient) AS n FROM labs", "one aggregate"},
		{"MAX(value) AS top," + n + "labs", "one aggregate"},
		{"10 *" + n + "labs", "computes nothing"},
		{"COUNT(DISTINCT patient) AS again," + n + "labs", "computes nothing"},
		{"COUNT(DISTINCT value) AS n FROM labs", "counts a subject"},
		{"COUNT(DISTINCT patient) FILTER (WHERE value > 1) AS n FROM labs", "counts a subject"},
		{n + "(SELECT CONCAT(patient, value) AS patient FROM labs) x", "counts a subject"},
		{n + "(SELECT patient FROM labs UNION SELECT 'x') x", "count as several"},
		{n + "bare", "together with its source"},
		{"LEFT(patient, 2) AS k," + n + "labs GROUP BY 1", "may hold identifiers"},
		{"k," + n + "labs, (SELECT COUNT(*) AS k FROM labs) x GROUP BY k", "several people"},
		{"k," + n + "(SELECT _source, patient, COUNT(*) OVER () AS k FROM labs) x GROUP BY k", "several people"},
		{"test," + n + "labs GROUP BY GROUPING SETS ((test), (test))", "repeated"},
	} {
		db.expect("sam", "CREATE RELEASE r AS SELECT "+c[0], "bad-release", c[1])
	}

	for _, sql := range []string{
		"PREVIEW", "CREATE RELEASE", "CREATE RELEASE r AS", "CREATE RELEASE r RULE NONE" + byTest, "ALTER RELEASE r",
		"ALTER RELEASE r ADD PERIOD 1", "CREATE OR REPLACE RELEASE r" + byTest,
	} {
		db.expect("sam", sql, "syntax-error")
	}
}

func TestReleaseObeysLists(t *testing.T) {
	db := openCohort(t)
	db.must("CREATE TABLE optout (p TEXT)",
		"INSERT INTO optout VALUES (' P0'), (' P1'), (' P2'), (' P3'), (' P4'), (' P5'), (' P6')",
		"INSERT INTO optout VALUES (NULL)", "CREATE TABLE numbers AS SELECT 7 AS p",
		"CREATE TABLE north AS SELECT _source AS s, patient FROM labs WHERE _source = 'H1' AND value < 17",
		"CREATE ROW POLICY o ON labs AS RESTRICTIVE TO analyst USING (patient NOT IN TABLE optout)")
	for lists, want := range map[string]string{
		"EXCLUDING optout, numbers": "30", "EXCLUDING north": "25", "ONLY north": "15",
		"ONLY north EXCLUDING optout": "10",
	} {
		db.must("CREATE RELEASE r RULE ROUNDED " + lists + byTest)
		db.expect("token", "SELECT n FROM r", "^"+want+"\nwarning")
		db.must("DROP RELEASE r")
	}
	db.expect("sam", "PREVIEW CREATE RELEASE r"+byTest, "list-not-obeyed")
	db.expect("sam", "CREATE RELEASE r ONLY optout"+byTest, "names no sources")
	db.expect("sam", "CREATE RELEASE r ONLY nothing"+byTest, "unknown-table")

	db.must("CREATE RELEASE r EXCLUDING north DEFERRED"+byTest, "DROP TABLE north", "CREATE TABLE north (p TEXT)",
		"CREATE MASK ON labs (patient) TO sam USING HASH", "CREATE MASK ON north (p) TO sam USING NULL")
	db.expect("token", "ALTER RELEASE r ADD ALL", "release-list-missing")
	db.expect("sam", "CREATE RELEASE s EXCLUDING north"+byTest, "release-list-missing")
	db.expect("sam", "CREATE RELEASE s EXCLUDING optout"+byTest, "pseudonyms")
}

func TestNothingElseWritesARelease(t *testing.T) {
	db := openCohort(t)
	db.must("CREATE RELEASE r" + byTest)
	for _, sql := range []string{
		"INSERT INTO r (n) VALUES (1)", "UPDATE r SET n = 1", "DELETE FROM r", "TRUNCATE r", "RENAME TABLE r TO s",
		"ALTER TABLE r ADD x INT", "ALTER TABLE r SET SUBJECT (test)", "CREATE OR REPLACE TABLE r AS SELECT 1 AS n",
	} {
		db.expect("token", sql, "release-fixed")
	}
	db.expect("token", "REFRESH MATERIALIZED VIEW r", "not-a-materialized-view")
	db.expect("token", "CREATE OR REPLACE MATERIALIZED VIEW r AS SELECT 1 AS n", "table-exists")

	refused := func(_ any, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "is a release") {
			t.Errorf("got %v", err)
		}
	}
	ctx, loader := db.as("token"), db.node.Loader()
	refused(loader.Load(ctx, &ingest.Request{Table: "r", Body: strings.NewReader("test,n\nK,1\n")}))
	refused(loader.Rewriter().Retype(ctx, &rewrite.RetypeRequest{Table: "r", Column: "n", Type: schema.TypeVarchar}))
	refused(tables.Put(ctx, db.node.Catalog(), "r", &tables.Definition{Reference: new(true)}))
	for d := range db.node.Catalog().Snapshot().Deliveries(db.table("r").ID) {
		refused(loader.Revert(ctx, d.ID, txn.Choices{}))
	}
}

func TestReaderOfAReleaseSeesOnlyItsCells(t *testing.T) {
	db := openCohort(t)
	db.must("CREATE RELEASE r"+byTest, "GRANT ALL ON r TO guest")
	for _, sql := range []string{
		"SHOW CREATE RELEASE r", "SHOW CREATE VIEW r", "ALTER RELEASE r REPLACE ALL", "PREVIEW ALTER RELEASE r ADD ALL",
	} {
		db.expect("guest", sql, "access-denied")
	}

	var seen string
	for _, sql := range []string{
		"SHOW CREATE TABLE r", "SHOW TABLE STATUS", "SUMMARIZE r", "EXPLAIN ANALYZE SELECT * FROM r",
		"SELECT * FROM assay.deliveries", "SELECT * FROM assay.changes", "SELECT * FROM assay.segments",
		"SELECT * FROM assay.rejects", "SELECT * FROM information_schema.views",
	} {
		text, _, err := db.query(db.as("guest"), &planner.Request{SQL: sql})
		if err != nil {
			t.Fatal(sql, err)
		}
		seen += text
	}
	for d := range db.node.Catalog().Snapshot().Deliveries(db.table("r").ID) {
		receipt, err := db.node.Loader().Receipt(db.as("token"), d.ID)
		if err != nil || d.RecordsIn != 1 {
			t.Fatalf("the delivery counts %d records, %v", d.RecordsIn, err)
		}
		text, _ := json.Marshal(receipt)
		seen += string(text)
	}
	for _, secret := range []string{"SECRET", "RARE", "labs", `"42"`, "|42.0"} {
		if strings.Contains(seen, secret) {
			t.Errorf("%s is in %s", secret, seen)
		}
	}
}
