package permissions_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

const (
	everybody = "guest hospital analyst steward operator auditor"
	readers   = "hospital analyst steward"
)

// matrix lists the roles, besides administrator, that may run each statement. The role guest holds nothing.
var matrix = map[string]string{
	"SELECT 1":                                 everybody,
	"SELECT * FROM labs":                       readers,
	"SELECT * FROM people":                     readers,
	"SELECT 1 UNION SELECT ward FROM labs":     readers,
	"VALUES ROW(1)":                            everybody,
	"SELECT * FROM deliveries":                 everybody,
	"SELECT * FROM nodes":                      "operator",
	"SELECT * FROM metrics":                    "operator",
	"EXPLAIN ANALYZE SELECT * FROM labs":       readers,
	"SUMMARIZE labs":                           readers,
	"SHOW TABLES":                              everybody,
	"DESCRIBE labs":                            readers,
	"START TRANSACTION READ ONLY":              everybody,
	"ROLLBACK":                                 everybody,
	"LOCK TABLES labs READ, people READ":       readers,
	"/*!40000 DROP TABLE labs */":              "steward",
	"USE assay":                                everybody,
	"SET ROLE ALL":                             everybody,
	"SET @n = (SELECT COUNT(*) FROM labs)":     readers,
	"PREPARE q FROM DELETE FROM labs":          "steward",
	"EXECUTE p":                                "steward",
	"DEALLOCATE PREPARE p":                     everybody,
	"INSERT INTO labs (site) VALUES ('H1')":    "steward",
	"UPDATE labs SET ward = 1":                 "steward",
	"DELETE FROM labs WHERE _source = 'H1'":    "steward",
	"CREATE TABLE t (a INT)":                   "steward",
	"CREATE TABLE t AS SELECT * FROM labs":     "steward",
	"ALTER TABLE labs ADD a INT":               "steward",
	"DROP TABLE labs":                          "steward",
	"UNDO DROP TABLE mistake":                  "steward",
	"TRUNCATE labs":                            "steward",
	"RENAME TABLE labs TO results":             "steward",
	"CREATE OR REPLACE TABLE labs (a INT)":     "steward",
	"ANALYZE TABLE labs":                       readers,
	"CREATE VIEW v AS SELECT 1 AS n":           "steward",
	"REFRESH MATERIALIZED VIEW totals":         "steward",
	"REFRESH TABLE outside":                    "steward",
	"CREATE FUNCTION f() RETURN 1":             "steward",
	"DROP FUNCTION IF EXISTS f":                everybody,
	"DROP VIEW people":                         "steward",
	"KILL QUERY 'ANALYSTS'":                    "analyst operator",
	"SHOW GRANTS":                              everybody,
	"SHOW GRANTS FOR the_analyst":              "analyst auditor",
	"SHOW USERS":                               "auditor",
	"SHOW POLICIES":                            "auditor",
	"EXPLAIN ACCESS FOR the_analyst ON labs":   "analyst auditor",
	"CREATE USER eve":                          "",
	"ALTER USER CURRENT_USER ATTRIBUTE a = 1":  "",
	"SET PASSWORD FOR the_guest = 'long word'": "",
	"DROP USER the_guest":                      "",
	"CREATE SCHEMA IF NOT EXISTS assay":        everybody,
	"CREATE DATABASE d":                        "",
	"DROP DATABASE IF EXISTS d":                "",
	"ALTER SOURCE H1 WITH MAX_STORAGE_BYTES 1": "",
	"SELECT * FROM quotas":                     everybody,
	"ALTER VIEW people OWNER TO the_steward":   "",
	"CREATE ROLE r":                            "",
	"GRANT administrator TO the_steward":       "",
	"REVOKE analyst FROM the_analyst":          "",
	"CREATE POLICY p ON labs USING (TRUE)":     "",
	"DROP MASK IF EXISTS ON labs (born)":       "",
	"FLUSH PRIVILEGES":                         "",

	"ALTER NETWORK '::1' WITH MAX_ROWS_PER_HOUR 1": "",

	"CREATE RELEASE r AS SELECT COUNT(DISTINCT patient) AS n FROM secrets":         "steward",
	"PREVIEW CREATE RELEASE r AS SELECT COUNT(DISTINCT patient) AS n FROM secrets": "steward",
}

func TestEveryStatementIsClassified(t *testing.T) {
	covered := map[string]bool{}
	for sql := range matrix {
		stmt, err := sqlparse.Parse(sql)
		if err != nil {
			t.Fatal(err)
		}
		covered[fmt.Sprintf("%T", stmt)] = true
	}

	declared := 0
	marker := regexp.MustCompile(`(?m)^func \(\*?(\w+)\) statement\(\)`)
	files, _ := filepath.Glob("../../planner/sqlparse/*.go")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range marker.FindAllStringSubmatch(string(text), -1) {
			if declared++; !covered["*sqlparse."+m[1]] {
				t.Errorf("add sqlparse.%s to guard.classify and to the matrix", m[1])
			}
		}
	}
	if declared != len(covered) {
		t.Errorf("%d kinds declared, %d covered", declared, len(covered))
	}
}

func TestStatementsByRole(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE ROLE guest", "CREATE VIEW people AS SELECT patient FROM labs", "PREPARE p FROM DROP TABLE labs",
		"CREATE MATERIALIZED VIEW totals AS SELECT COUNT(*) AS n FROM labs",
		"ALTER TABLE secrets SET SUBJECT (patient)", "CREATE TABLE mistake (n INT)", "DROP TABLE mistake",
		"CREATE USER the_locked DEFAULT ROLE administrator ACCOUNT LOCK")
	db.attach("outside")
	roles := strings.Fields(everybody + " administrator")
	for _, role := range roles {
		db.must(fmt.Sprintf("CREATE USER the_%s DEFAULT ROLE %[1]s ATTRIBUTE source = 'H1'", role))
	}

	running, err := db.node.Engine().Query(db.as("the_analyst"), &planner.Request{SQL: "SELECT 'Adler'"})
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()

	for sql, allowed := range matrix {
		sql = strings.ReplaceAll(sql, "ANALYSTS", running.QueryID.String())
		for _, role := range append(roles, "locked") {
			// What is allowed is only rehearsed, so that the statements do not depend on each other.
			want := role == "administrator" || slices.Contains(strings.Fields(allowed), role)
			_, _, err := db.query(db.as("the_"+role), &planner.Request{SQL: sql, DryRun: want})
			refused := errs.Is(err, errs.Denied) || errs.Is(err, errs.NotFound) || errs.Is(err, errs.Unauthed)
			if want && err != nil || !want && !refused {
				t.Errorf("%s, %s: allowed is %t, got %v", role, sql, want, err)
			}
		}
	}

	for role, want := range map[string]string{"steward": "", "operator": "NULL\n", "administrator": "SELECT 'Adler'\n"} {
		req := &planner.Request{SQL: "SELECT `sql` FROM queries WHERE principal = 'the_analyst'"}
		if got, _, err := db.query(db.as("the_"+role), req); got != want || err != nil {
			t.Errorf("%s sees the queries %q, %v", role, got, err)
		}
	}
}
