package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func (n *mysqlNode) testTemporary(t *testing.T) {
	c, other := n.connect(t, "ada", "allowAllFiles=true"), n.connect(t, "ada", "")
	root := n.connect(t, "root", "")
	const stored = "SELECT COUNT(*) FROM assay.deliveries"
	deliveries := root.text(stored)

	c.affects(0, "CREATE TEMP TABLE codes (id BIGINT, label TEXT)")
	insert, err := c.PrepareContext(t.Context(), "INSERT INTO codes VALUES (?, ?)")
	noError(t, err)
	defer insert.Close()
	for id := range 200 {
		_, err := insert.ExecContext(t.Context(), id, fmt.Sprint("code ", id))
		noError(t, err)
	}
	const joined = "SELECT COUNT(*), SUM(id) FROM labs JOIN codes USING (id)"
	c.returns("200\t19900", joined)
	c.returns("id\tbigint\tYES\t\tNULL\t\nlabel\tvarchar\tYES\t\tNULL\t", "DESCRIBE assay.codes")
	c.mentions("CREATE TEMPORARY TABLE `codes`", "SHOW CREATE TABLE codes")
	c.returns("", "SHOW TABLES LIKE 'codes'")
	other.fails("1146", joined)
	other.affects(1, "CREATE TEMPORARY TABLE codes AS SELECT 7 AS id")
	other.returns("1\t7", joined)

	load := "LOAD DATA LOCAL INFILE '" + localFile(t, "label,id\na,1000\nb,two\nc,1001\n") +
		"' INTO TABLE codes IGNORE 1 LINES SET @max_rejects = "
	for rest, want := range map[string]string{"0": "Error 1105", "1, @source = 'H1'": "no deliveries"} {
		loader := n.loader(t, "ada")
		loader.affects(0, "CREATE TEMP TABLE codes (id BIGINT, label TEXT)")
		loader.refuses(want, load+rest)
	}
	c.affects(2, load+"1")
	c.mentions("Rejected line 3", "SHOW WARNINGS")
	c.affects(0, "BEGIN")
	c.affects(2, load+"1")
	c.returns("204\t23902", joined)
	c.affects(0, "ROLLBACK")
	c.returns("202\t21901", joined)

	// Neither a cached answer nor a view is shadowed, and no shadowed answer is cached.
	const count = "SELECT COUNT(*) FROM labs"
	root.affects(0, "CREATE VIEW counted AS SELECT COUNT(*) AS n FROM labs")
	defer n.admin(t, "DROP VIEW counted")
	c.returns("20000", count)
	c.affects(10_000, "CREATE TEMPORARY TABLE labs AS SELECT * FROM labs WHERE id < 10000")
	c.returns("10000", count)
	c.returns("20000", "SELECT n FROM counted")
	c.returns(n.labs[9997], "SELECT * FROM labs WHERE id = 9997")
	c.affects(1, "DELETE FROM labs WHERE id = ?", 3)
	c.returns("9999", count)
	other.returns("20000", count)
	c.affects(0, "DROP TABLE labs")
	c.returns("20000", count)
	root.returns(deliveries, stored)

	root.affects(2, "CREATE TABLE limited AS SELECT 5.0 AS crp, '<' AS crp__comparator UNION ALL SELECT 7.5, NULL")
	defer n.admin(t, "DROP TABLE limited")
	c.affects(2, "CREATE TEMPORARY TABLE kept AS SELECT crp FROM limited")
	c.returns(c.text("SELECT AS_REPORTED(crp) FROM limited ORDER BY crp"), "SELECT AS_REPORTED(crp) FROM kept ORDER BY crp")
	c.text("SELECT crp FROM kept")
	c.mentions("crp", "SHOW WARNINGS")

	status, body := n.post(t, "/v1/sql", "CREATE TEMPORARY TABLE t (a INT)")
	if status/100 != http.StatusBadRequest/100 || !strings.Contains(body, "WITH name AS") {
		t.Errorf("over HTTP: %d %s", status, body)
	}
}

func (n *mysqlNode) testTemporaryRights(t *testing.T) {
	n.admin(t, "CREATE TABLE cases (patient TEXT, site TEXT) SUBJECT NONE",
		"INSERT INTO cases VALUES ('Adler', 'H1'), ('Berg', 'H2')",
		"CREATE USER tia IDENTIFIED BY '"+mysqlPassword+"'")
	defer n.admin(t, "DROP USER tia", "DROP TABLE cases", "DROP TABLE copy")
	c, root := n.connect(t, "tia", ""), n.connect(t, "root", "")
	c.fails("1142", "CREATE TEMPORARY TABLE mine (a INT)")

	const copyCases = "CREATE OR REPLACE TEMPORARY TABLE mine AS SELECT * FROM cases"
	n.admin(t, "GRANT SELECT ON cases TO tia")
	c.affects(2, copyCases)
	c.affects(2, "CREATE TEMPORARY TABLE second AS SELECT patient FROM mine")
	c.affects(0, "CREATE TEMPORARY TABLE own (a INT)")
	n.admin(t, "CREATE MASK ON cases (patient) TO tia USING FIRST(1)",
		"CREATE ROW POLICY north ON cases TO tia USING (site = 'H1')")
	for _, statement := range []string{
		"SELECT * FROM mine", "SELECT * FROM second", "DELETE FROM mine WHERE patient = 'Berg'",
		"INSERT INTO own SELECT COUNT(*) FROM second", "ALTER TABLE mine ADD COLUMN a INT", "SET @a = (SELECT 1 FROM mine)",
	} {
		c.refuses("may no longer see", statement)
	}
	c.affects(1, copyCases)
	c.returns("A\tH1", "SELECT * FROM mine")
	c.returns("A", "SELECT MAX(patient) FROM mine")
	const logged = "SELECT COUNT(*) > 0 FROM assay.audit WHERE user_name = 'tia' AND table_names = 'cases' " +
		"AND column_names LIKE '%patient%' AND detail LIKE "
	for _, text := range []string{"'%TEMPORARY TABLE mine%'", "'SELECT MAX(patient) FROM mine'"} {
		pollUntil(t, "the log has "+text, func() bool { return root.text(logged+text) == "1" })
	}

	// A temporary table does not launder protected rows.
	root.affects(2, copyCases)
	root.affects(2, "CREATE TABLE copy AS SELECT * FROM mine")
	root.mentions("is private", "SHOW WARNINGS")
	n.connect(t, "ada", "").fails("1146", "SELECT * FROM copy")

	n.admin(t, "REVOKE SELECT ON cases FROM tia")
	c.refuses("may no longer see", "SELECT * FROM mine")
	c.returns("0", "SELECT COUNT(*) FROM own")
	c.affects(0, "TRUNCATE mine")
	c.returns("0", "SELECT COUNT(*) FROM mine")
	n.admin(t, "DROP ROW POLICY north ON cases", "DROP MASK ON cases (patient)")
}
