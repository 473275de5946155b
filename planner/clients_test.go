package planner_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/errs"
)

func TestTransactionReadsOneSnapshot(t *testing.T) {
	for _, test := range []struct{ isolation, begin, want string }{
		{"REPEATABLE READ", "BEGIN", "1"},
		{"READ COMMITTED", "BEGIN", "3"},
		{"READ COMMITTED", "START TRANSACTION /*!40100 WITH CONSISTENT SNAPSHOT */", "1"},
		{"REPEATABLE READ", "SET autocommit = 0", "3"},
	} {
		n := newNode(t, false)
		c := &conversation{T: t, engine: n.engine}
		c.must("CREATE TABLE beds (n INT)")
		n.load(t, "beds", "a", "p", [][]string{{"1"}})
		c.must("SET SESSION TRANSACTION ISOLATION LEVEL " + test.isolation)
		c.must(test.begin)
		n.load(t, "beds", "b", "p", [][]string{{"2"}})

		during := c.must("SELECT SUM(n) FROM beds")
		c.must("ROLLBACK")
		after := c.must("SELECT SUM(n) FROM beds")
		if strings.TrimSpace(during) != test.want || strings.TrimSpace(after) != "3" {
			t.Errorf("%+v: %q during and %q after the transaction", test, during, after)
		}
	}
}

func TestSleepEndsWithTheStatement(t *testing.T) {
	c := &conversation{T: t, engine: newNode(t, false).engine}
	c.must("SET max_statement_time = 0.001")
	_, err := c.ask("SELECT SLEEP(1e300)")
	want(t, err, errs.Timeout, "query-timeout")
}

func TestCreateTextRoundTrips(t *testing.T) {
	c := &conversation{T: t, engine: newNode(t, false).engine, session: sessions.ForMySQL()}
	const create = "CREATE TABLE `beds` (\n  `bed #` bigint unsigned,\n  `order` longtext,\n  `at` datetime(6),\n" +
		"  `free` boolean,\n  `fee` decimal(30,2),\n  `notes` json\n) DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin " +
		"/*!999990 PARTITION BY (`order`, month(`at`)) ORDER BY (`bed #`, `at`) */"
	c.must("-- clients send comments by themselves")
	c.must(create)
	if got := c.must("SHOW CREATE TABLE beds"); !strings.Contains(got, create) {
		t.Errorf("got %s", got)
	}
}

func TestInlinedAssignmentsAreBounded(t *testing.T) {
	c := &conversation{T: t, engine: newNode(t, false).engine}
	sql := "SELECT @v0 := table_rows"
	for i := range 100 {
		sql += fmt.Sprintf(", @v%d := @v%d + @v%[2]d", i+1, i)
	}
	_, err := c.ask(sql + " FROM information_schema.tables")
	want(t, err, errs.Meaning, "unsupported-syntax")
}
