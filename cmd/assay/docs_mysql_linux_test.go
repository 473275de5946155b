package main

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/assaydb/assay/planner/sqlparse/script"
)

// TestDocsMySQLStatements runs the examples of docs/clients.md that need a MySQL connection.
func TestDocsMySQLStatements(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../docs/clients.md")
	noError(t, err)
	mysql.RegisterReaderHandler("march.csv", func() io.Reader { return strings.NewReader("test,value\nK,4.4\n") })
	defer mysql.DeregisterReaderHandler("march.csv")

	n := startMySQL(t, 1, 1)
	n.admin(t, "DROP TABLE labs", "CREATE TABLE labs AS SELECT 'K' AS test, 4.2 AS value")
	c := n.connect(t, "root", "")
	overMySQL, _, _ := strings.Cut(string(text), "## Query by URL")
	var results []string
	for _, block := range regexp.MustCompile("(?ms)^```sql\n(.*?)^```$").FindAllStringSubmatch(overMySQL, -1) {
		for _, statement := range script.Split(block[1], "") {
			results = append(results, c.text(strings.Replace(statement, "INFILE '", "INFILE 'Reader::", 1)))
		}
	}

	if all := strings.Join(results, "\n"); !strings.Contains(all, "Potassium\t4.2") {
		t.Errorf("the join with the temporary table is missing from %q", all)
	}
	if got := c.text("SELECT value FROM labs WHERE _period = '2025-03'"); got != "4.4" {
		t.Errorf("LOAD DATA loaded %q", got)
	}
}
