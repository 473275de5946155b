package main

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/storage/testtier"
)

func (n *mysqlNode) testScript(t *testing.T) { n.connect(t, "root", "").runScript() }

// TestScriptOnMariaDB shows that the script expects what MariaDB does.
func TestScriptOnMariaDB(t *testing.T) {
	testtier.Integration(t, "needs MariaDB")
	t.Parallel()
	dir := t.TempDir()
	server, err := conformance.StartMariaDB(dir)
	if errors.Is(err, exec.ErrNotFound) {
		t.Skip("`make mariadb` installs MariaDB")
	}
	noError(t, err)
	defer server.Close()

	db, err := sql.Open("mysql", "root@unix("+filepath.Join(dir, "sock")+")/c")
	noError(t, err)
	defer db.Close()
	conn, err := db.Conn(t.Context())
	noError(t, err)
	defer conn.Close()
	(&mysqlConn{conn, t}).runScript()
}

func (c *mysqlConn) runScript() {
	text, err := os.ReadFile("testdata/mysql/script.txt")
	noError(c.t, err)
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if line == "" || line[0] == '#' || line[0] == '>' {
			continue
		}
		got, err := c.outcome(line)
		want, checked := strings.CutPrefix(lines[i+1], "> ")
		alternatives := strings.Split(strings.ReplaceAll(want, " or ", "|error "), "|")
		if checked && !slices.Contains(alternatives, got) || !checked && err != nil {
			c.t.Errorf("line %d: %s\ngot %s (%v)", i+1, line, got, err)
		}
	}
}

// outcome runs a statement and describes its result as the script does.
func (c *mysqlConn) outcome(statement string) (got string, err error) {
	if strings.HasPrefix(statement, "SELECT") {
		var rows []string
		rows, err = c.lines(statement)
		got = strings.ReplaceAll(strings.Join(rows, "; "), "\t", " ")
	} else {
		var res sql.Result
		if res, err = c.ExecContext(c.t.Context(), statement); err == nil {
			affected, _ := res.RowsAffected()
			got = fmt.Sprint("affects ", affected)
		}
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		got = fmt.Sprint("error ", e.Number)
	}
	return got, err
}

// refuses expects an error that contains a text.
func (c *mysqlConn) refuses(want, text string) {
	c.t.Helper()
	if _, err := c.lines(text); err == nil || !strings.Contains(err.Error(), want) {
		c.t.Errorf("%.200s: got %v, want %q", text, err, want)
	}
}

func (n *mysqlNode) testWholeTables(t *testing.T) {
	c := n.connect(t, "root", "allowAllFiles=true")
	c.affects(0, "CREATE TABLE months (site TEXT, v INT) PARTITION BY (site) ORDER BY (v)")
	defer n.admin(t, "DROP TABLE months", "DROP TABLE twin")
	load := "LOAD DATA LOCAL INFILE '" + localFile(t, "site,v\nH1,1\nH2,2\n") + "' INTO TABLE months IGNORE 1 LINES"
	for _, statement := range []string{load, load + " SET @source = 'H1', @period = '2025-01'"} {
		c.affects(2, statement)
		c.affects(0, "TRUNCATE months")
		c.returns("0", "SELECT COUNT(*) FROM months")
		c.affects(2, statement)
		c.affects(0, statement)
		c.affects(2, "DELETE FROM months")
		n.loader(t, "root").refuses("TRUNCATE", statement)
		c.affects(0, "TRUNCATE months")
	}
	c.affects(2, load)

	c.affects(0, "CREATE TABLE twin LIKE months")
	c.returns(strings.ReplaceAll(c.text("SHOW CREATE TABLE months"), "months", "twin"), "SHOW CREATE TABLE twin")
	c.returns("assay.twin\tanalyze\tstatus\tOK", "ANALYZE TABLE twin")
	c.mentions("Note\t", "SHOW WARNINGS")
	c.affects(0, "CREATE SCHEMA IF NOT EXISTS assay")

	c.fails("1690", "CREATE OR REPLACE TABLE months AS SELECT v + 9223372036854775807 AS v FROM months")
	c.affects(2, "CREATE OR REPLACE TABLE months AS SELECT v * 10 AS ten FROM months")
	c.returns("10\n20", "SELECT * FROM months ORDER BY 1")

	ada := n.connect(t, "ada", "")
	for _, statement := range []string{
		"TRUNCATE months", "RENAME TABLE months TO mine", "CREATE OR REPLACE TABLE months (a INT)",
		"CREATE TABLE mine LIKE months",
	} {
		ada.fails("1142", statement)
	}
}

func (n *mysqlNode) testRenameRules(t *testing.T) {
	c := n.connect(t, "root", "")
	n.admin(t, "CREATE TABLE ruled (patient TEXT, site TEXT, secret INT) SUBJECT NONE",
		"CREATE TABLE plain (patient TEXT) SUBJECT NONE",
		"INSERT INTO ruled VALUES ('Adler', 'H1', 1), ('Berg', 'H2', 2)", "INSERT INTO plain VALUES ('Cole')",
		"CREATE USER ren IDENTIFIED BY '"+mysqlPassword+"'", "GRANT SELECT (patient, site) ON ruled TO ren",
		"CREATE MASK ON ruled (patient) TO ren USING FIRST(1)",
		"CREATE ROW POLICY north ON ruled TO ren USING (site = 'H1')", "REVOKE SELECT ON ruled FROM analyst")
	ren, ada := n.connect(t, "ren", ""), n.connect(t, "ada", "")
	ren.returns("A\tH1", "SELECT * FROM ruled")
	before := " FOR TIMESTAMP AS OF '" + c.text("SELECT NOW(6)") + "'"

	c.affects(0, "RENAME TABLE ruled TO swap, plain TO ruled, swap TO plain")
	c.mentions("are now on plain", "SHOW WARNINGS")
	ren.returns("A\tH1", "SELECT * FROM plain")
	ren.fails("1146", "SELECT * FROM ruled")
	ren.returns("A\tH1", "SELECT * FROM ruled"+before)
	ren.mentions("`plain`", "SHOW GRANTS")
	ada.fails("1146", "SELECT * FROM ruled") // it has taken the name of a table that was closed to analysts
	c.returns("Cole", "SELECT * FROM ruled")
	ada.fails("1146", "SELECT * FROM plain")
	ada.fails("1146", "SELECT * FROM ruled"+before)

	c.affects(0, "CREATE ROW POLICY listed ON plain TO ren USING (patient IN (SELECT patient FROM ruled))")
	c.refuses("row policy", "RENAME TABLE ruled TO other")
	n.admin(t, "DROP ROW POLICY listed ON plain", "DROP ROW POLICY north ON plain", "DROP MASK ON plain (patient)",
		"REVOKE SELECT ON plain FROM ren", "DROP USER ren", "DROP TABLE plain", "DROP TABLE ruled")
}

func (n *mysqlNode) testLongStatements(t *testing.T) {
	c := n.connect(t, "ada", "multiStatements=true")
	var rows, hashes []string
	for i := range 20_000 {
		rows, hashes = append(rows, fmt.Sprintf("(%d,'c;%[1]d',-1.5,NULL)", i)), append(hashes, fmt.Sprintf("'%032d'", i))
	}
	c.affects(0, "CREATE TEMPORARY TABLE many (id INT, code TEXT, v DOUBLE, day DATE)")
	c.returns("20000\t199990000", "INSERT INTO many VALUES "+strings.Join(rows, ",")+"; SELECT COUNT(*), SUM(id) FROM many")
	c.returns("20000", "SELECT COUNT(*) FROM labs WHERE LPAD(id, 32, '0') IN ("+strings.Join(hashes, ",")+")")
	c.fails("1153", "SELECT 1"+strings.Repeat(",1", 150_000))
}
