package permissions_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

func (db *database) table(name string) *schema.Table {
	db.t.Helper()
	t, ok := db.node.Catalog().Snapshot().Table(name)
	if !ok {
		db.t.Fatalf("no table %s", name)
	}
	return t
}

func TestSubjectSurvivesLoadsAndRetypes(t *testing.T) {
	db := open(t)
	db.load("visits", "H1", "patient,n\n1,1\n12,2\n")
	db.must("ALTER TABLE visits SET SUBJECT (patient) PER SOURCE")
	db.load("visits", "H2", "patient,n,more\n50000000000,1.5,a\n6,2.5,b\n")

	retype := &rewrite.RetypeRequest{Table: "visits", Column: "patient", Type: schema.TypeVarchar}
	if _, err := db.node.Rewriter().Retype(db.as("token"), retype); err != nil {
		t.Fatal(err)
	}
	load := &ingest.Request{Table: "later", Template: "visits", Body: strings.NewReader("patient,n,more\nA,1,a\n")}
	if _, err := ingesttest.LoadApproved(db.as("token"), db.node.Loader(), load); err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{"visits", "later"} {
		if s := tables.SubjectOf(db.table(name)); s == nil || s.Column != "patient" || !s.PerSource {
			t.Errorf("%s has the subject %+v", name, s)
		}
	}
}

func TestAttachedTableHasNoSubject(t *testing.T) {
	db := open(t)
	db.attach("lake")
	_, _, err := db.query(db.as("token"), &planner.Request{SQL: "ALTER TABLE lake SET SUBJECT (N)"})
	if err == nil || !strings.Contains(err.Error(), "cannot have a subject") {
		t.Errorf("got %v", err)
	}
}
