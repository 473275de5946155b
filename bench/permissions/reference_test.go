package permissions_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access/permit"
)

func TestNewListReplacesTheRowsOfStatements(t *testing.T) {
	db := open(t)
	db.must("CREATE REFERENCE TABLE list AS SELECT 1 AS n")
	for _, change := range []string{"INSERT INTO list VALUES (2)", "UPDATE list SET n = 3", "DELETE FROM list"} {
		db.must(change)
		req := &ingest.Request{Table: "list", Mode: ingest.ModeReplace, Body: strings.NewReader("n\n7\n")}
		if _, err := db.node.Loader().Load(db.as("token"), req); err != nil {
			t.Fatal(err)
		}
		if got, _, err := db.query(db.as("token"), &planner.Request{SQL: "SELECT n FROM list"}); got != "7\n" {
			t.Errorf("after %s: %q, %v", change, got, err)
		}
	}
}

func TestFilesOfAHiddenTableCannotBeImported(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER sam DEFAULT ROLE steward", "CREATE MASK ON labs (patient) TO analyst USING NULL")
	check := func(location string) error {
		caller := permit.New(db.access.Rights(db.as("sam")), db.node.Catalog().Snapshot())
		return caller.ImportFrom(location, []string{"/srv/assay", "s3://lake/mirror"})
	}
	if err := check("s3://lake/mirror/labs/"); err != nil {
		t.Errorf("while no table is hidden: %v", err)
	}

	db.must("CREATE TABLE hidden AS SELECT * FROM labs")
	for location, allowed := range map[string]bool{
		"s3://lake/mirror/hidden/": false, "s3://lake": false, "file:///srv/in/../assay/": false,
		"s3://lake/mirrors/": true, "file:///srv/in/": true,
	} {
		if err := check(location); allowed != (err == nil) {
			t.Errorf("%s: %v", location, err)
		}
	}
}
