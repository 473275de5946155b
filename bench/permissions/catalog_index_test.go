package permissions_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
)

func TestWhoLearnsTheCatalogIndex(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER all_rows DEFAULT ROLE analyst", "CREATE USER some_rows DEFAULT ROLE analyst",
		"CREATE USER no_rows DEFAULT ROLE analyst", "CREATE USER stella DEFAULT ROLE steward",
		"CREATE USER olga DEFAULT ROLE operator", "CREATE USER audrey DEFAULT ROLE auditor",
		"CREATE USER h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'",
		"CREATE USER one_table", "GRANT SELECT ON secrets TO one_table",
		"CREATE ROW POLICY every ON labs TO all_rows USING (TRUE)",
		"CREATE ROW POLICY north ON labs TO some_rows USING (site = 'H1')",
		"CREATE MASK ON labs (born) USING YEAR")

	for user, want := range map[string]bool{
		"token": true, "all_rows": true, "stella": true, "olga": true, "audrey": true,
		"some_rows": false, "no_rows": false, "h1": false, "one_table": false,
	} {
		_, res, err := db.query(db.as(user), &planner.Request{SQL: "SELECT 1"})
		if err != nil || (res.CatalogIndex != 0) != want {
			t.Errorf("%s: %v, %v", user, res, err)
		}
	}
}

func TestSnapshotsWithoutTheCatalogIndex(t *testing.T) {
	db := open(t)
	db.must("CREATE TABLE labs (n INT)", "CREATE USER h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'")
	sum := func(req planner.Request, want string) {
		t.Helper()
		req.SQL = "SELECT SUM(n) FROM labs"
		if got, _, err := db.query(db.as("h1"), &req); err != nil || got != want+"\n" {
			t.Errorf("want %s, got %q, %v", want, got, err)
		}
	}

	db.load("labs", "H1", "n\n1\n")
	db.must("GRANT SELECT ON labs FOR OWN SOURCE TO hospital")
	_, begun, err := db.query(db.as("h1"), &planner.Request{SQL: "BEGIN"})
	if err != nil {
		t.Fatal(err)
	}
	if held := begun.Session.Snapshot(); held.Index < 1<<20 {
		t.Errorf("the session token tells the index: %v", held)
	}

	before := time.Now()
	db.load("labs", "H1", "n\n2\n")
	sum(planner.Request{}, "1")

	db.session = nil
	sum(planner.Request{MinIndex: planner.AnyIndex}, "2")
	sum(planner.Request{AtTime: before}, "1")
	sum(planner.Request{AtTime: time.Now()}, "2")
}

func TestViewsKeepTheirVersionForEveryReader(t *testing.T) {
	db := open(t)
	db.must("CREATE TABLE labs (n INT)", "CREATE USER ana", "GRANT SELECT, MANAGE ON *.* TO ana",
		"CREATE ROW POLICY small ON labs TO ana USING (n IN (1, 2))")
	db.load("labs", "H1", "n\n1\n10\n")
	frozen := fmt.Sprint(" AS SELECT n FROM labs FOR VERSION AS OF ", db.node.Catalog().Snapshot().Index())
	db.must("CREATE VIEW study" + frozen)
	db.load("labs", "H2", "n\n2\n")

	if got, _, err := db.query(db.as("ana"), &planner.Request{SQL: "SELECT SUM(n) FROM study"}); got != "1\n" {
		t.Errorf("the view gives %q, %v", got, err)
	}
	got := db.observe("ana", planner.Request{SQL: "CREATE VIEW guess" + frozen})
	if !strings.Contains(got, "give a time") {
		t.Errorf("writing such a view: %s", got)
	}
}

func TestThePastCannotBeChanged(t *testing.T) {
	db := openLabs(t)
	for _, sql := range []string{"DELETE FROM labs", "UPDATE labs SET crp = 1"} {
		if got := db.observe("token", planner.Request{SQL: sql, AtTime: time.Now()}); !strings.Contains(got, "at-past") {
			t.Errorf("%s: %s", sql, got)
		}
	}
}
