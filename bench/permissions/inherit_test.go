package permissions_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

// traitsOf returns a text such as "patient/site [label] untraced". A slash stands for PER SOURCE.
func traitsOf(t *schema.Table) (text string) {
	if s := tables.SubjectOf(t); s != nil {
		text = s.Column
		if s.PerSource {
			text += "/" + s.SourceColumn
		}
		if len(s.Hashes) > 0 {
			text += fmt.Sprint(" ", s.Hashes)
		}
	}
	if t.Untraced {
		text += " untraced"
	}
	return strings.TrimSpace(text)
}

func TestCopiesInheritTheSubject(t *testing.T) {
	db := openLabs(t)
	before := db.node.Catalog().Snapshot().Index()
	db.must("ALTER TABLE labs SET SUBJECT (patient) PER SOURCE",
		"CREATE TABLE v (id TEXT, n INT) SUBJECT (id)", "INSERT INTO v VALUES ('1', 1), ('2', 2)",
		"CREATE TABLE w AS SELECT id, n AS m FROM v", "CREATE VIEW seen AS SELECT id AS who, n FROM v",
		"CREATE TABLE numbers (id DECIMAL(9,1), id__text TEXT, n INT) SUBJECT (id)",
		"CREATE TABLE lost AS SELECT CONCAT(id, 'x') AS x, n FROM v",
		"CREATE USER hal DEFAULT ROLE steward", "CREATE MASK h ON v (id) TO hal USING HASH('a')",
		"CREATE MASK h ON numbers (id) TO hal USING HASH('b')",
		"CREATE USER fay DEFAULT ROLE steward", "CREATE MASK f ON v (id) TO fay USING FIRST(1)")

	const carried = "_carried_subject [_carried]"
	// A statement that begins with SELECT or WITH fills the table c.
	for _, c := range []struct{ user, sql, want string }{
		{"token", "SELECT * FROM v ORDER BY n LIMIT 1", "id"},
		{"token", "SELECT * FROM numbers", "id"},
		{"token", "WITH x AS (SELECT * FROM seen) SELECT n, who FROM x", "who"},
		{"token", "SELECT id, SUM(n) AS s FROM v GROUP BY ROLLUP(id)", "id"},
		{"token", "SELECT * FROM v JOIN w USING (id)", "id"},
		{"token", "SELECT * FROM v LEFT JOIN w USING (id)", "id"},
		{"token", "SELECT * FROM v FULL JOIN w USING (id)", "id"},
		{"token", "SELECT id, (SELECT MAX(m) FROM w WHERE w.id = v.id) AS m FROM v", "id"},
		{"token", "SELECT id, n / 3 AS q, LAG(n) OVER (PARTITION BY id ORDER BY n) AS l FROM v", "id"},
		{"token", "SELECT patient, n FROM secrets JOIN v ON patient = id", "patient"},
		{"token", "SELECT * FROM v UNION SELECT * FROM w UNION ALL SELECT 'x', 1", "id"},
		{"token", "SELECT id FROM v EXCEPT SELECT id FROM w", "id"},
		{"token", "SELECT patient, crp FROM labs", "patient/_carried_source"},
		{"token", "SELECT _source AS s, patient FROM labs", "patient/s"},
		{"token", "SELECT _source AS s, patient FROM labs UNION SELECT _source, patient FROM labs", "patient/s"},
		{"token", "SELECT b._source AS s, a.patient FROM labs a, labs b", "patient/_carried_source untraced"},
		{"token", fmt.Sprint("SELECT patient FROM labs FOR VERSION AS OF ", before), "patient/_carried_source"},
		{"hal", "SELECT * FROM v", "id [a]"},
		{"hal", "SELECT id FROM v UNION ALL SELECT id FROM numbers", "id [a b]"},

		{"token", "SELECT n, COUNT(DISTINCT id) AS people, AVG(n) AS a FROM v GROUP BY n", carried},
		{"token", "SELECT k, COUNT(*) AS people FROM (SELECT COUNT(*) AS k FROM v GROUP BY id) x GROUP BY k", carried},
		{"token", "SELECT DISTINCT ward FROM labs", "_carried_subject/_carried_source [_carried]"},
		{"token", "SELECT AVG(n) AS a FROM lost", carried},
		{"token", "SELECT * FROM secrets", ""},

		{"fay", "SELECT * FROM v", carried + " untraced"},
		{"token", "SELECT n FROM v", carried},
		{"token", "SELECT COUNT(*) AS k FROM v GROUP BY id", carried},
		{"token", "SELECT GROUP_CONCAT(id) AS ids FROM v", carried + " untraced"},
		{"token", "SELECT CAST(id AS SIGNED) AS id FROM v", carried + " untraced"},
		{"token", "SELECT DISTINCT x FROM lost", carried + " untraced"},
		{"token", "SELECT * FROM assay.rejects", "untraced"},
		{"token", "WITH RECURSIVE r AS (SELECT id FROM v UNION SELECT id FROM r) SELECT * FROM r", "untraced"},
		{"token", "SELECT v.id, w.id AS other FROM v, w", "id untraced"},
		{"token", "SELECT v.id, m FROM v JOIN w ON n = m", "id untraced"},
		{"token", "SELECT w.id, n FROM v LEFT JOIN w ON v.id = w.id", "id untraced"},
		{"token", "SELECT IF(n > 1, id, NULL) AS id, n FROM v", "id untraced"},
		{"token", "SELECT * FROM v UNION ALL SELECT NULL, m FROM w", "id untraced"},
		{"token", "CREATE TABLE c (id TEXT) PARTITION BY (id) AS SELECT * FROM v", carried + " untraced"},

		{"token", "SELECT 1 AS n; CREATE OR REPLACE TABLE c AS SELECT * FROM v", "id"},
		{"token", "CREATE TABLE c (k INT, p TEXT); INSERT INTO c SELECT n, id FROM v", "p"},
		{"hal", "CREATE TABLE c LIKE w; INSERT INTO c SELECT * FROM v", "id [a]"},
		{"token", "CREATE TABLE c (p TEXT, q TEXT) SUBJECT (q); INSERT INTO c (p) SELECT id FROM v", "q untraced"},
		{"hal", "SELECT * FROM w; UPDATE c SET m = m + 1 WHERE id = '1'", "id"},
		{"hal", "SELECT * FROM w; UPDATE c SET id = CONCAT('x', id)", "id untraced"},
		{"token", "SELECT * FROM w; UPDATE c SET id = TRIM(id)", "id"},
		{"hal", "SELECT TRIM(id) AS id FROM w", carried + " untraced"},
		{"token", "SELECT TRIM(id) AS id FROM w; ALTER TABLE c SET SUBJECT (id)", "id"},
		{"hal", "CREATE TEMPORARY TABLE t AS SELECT * FROM v; SELECT * FROM t", "id [a]"},
		{"hal", "CREATE TEMPORARY TABLE t (p TEXT); INSERT INTO t SELECT id FROM w; SELECT * FROM t", "p"},
		{"hal", "CREATE TEMPORARY TABLE t AS SELECT * FROM v; ALTER TABLE t DROP id; SELECT * FROM t", "untraced"},
		{"hal", "CREATE MATERIALIZED VIEW c AS SELECT * FROM v; REFRESH MATERIALIZED VIEW c", "id [a]"},
		{"token", "CREATE MATERIALIZED VIEW c AS SELECT DISTINCT _source, patient FROM labs", "patient/_source_"},
		{"token", "SET collation_connection = utf8mb4_general_ci; SELECT id, SUM(n) AS n FROM v GROUP BY id", "id"},
	} {
		warnings := db.runScript(c.user, c.sql)
		got := traitsOf(db.table("c"))
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.sql, got, c.want)
		}
		if strings.HasSuffix(got, "untraced") && !strings.Contains(warnings, "untraced-copy") ||
			strings.Contains(got+" ", "/ ") != strings.Contains(warnings, "subject-without-source") {
			t.Errorf("%s: warnings: %s", c.sql, warnings)
		}
		db.must("DROP TABLE c")
	}
}

// runScript runs statements on one connection, and stores the rows of a query as the table c.
func (db *database) runScript(user, script string) (output string) {
	db.t.Helper()
	connection := &planner.Connection{ID: planner.NewConnectionID()}
	defer db.node.Engine().Connect(connection)()

	for sql := range strings.SplitSeq(script, "; ") {
		if strings.HasPrefix(sql, "SELECT") || strings.HasPrefix(sql, "WITH") {
			sql = "CREATE TABLE c AS " + sql
		}
		text, _, err := db.query(db.as(user), &planner.Request{SQL: sql, Connection: connection})
		if err != nil {
			db.t.Fatalf("%s: %v", sql, err)
		}
		output += text
	}
	return output
}
