package permissions_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/schema"
)

func TestRetypeWarnsOfEndedGrants(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER ana", "CREATE ROLE study", "CREATE USER sam", "GRANT ROLE steward TO sam",
		"GRANT SELECT (site, ward) ON labs TO ana, study")
	warnings := func(user string, rehearse bool) string {
		req := &rewrite.RetypeRequest{Table: "labs", Column: "ward", Type: schema.TypeInt64, Rehearse: rehearse}
		result, err := db.node.Rewriter().Retype(db.as(user), req)
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(result.Warnings, "\n")
	}

	if got := warnings("sam", true); !strings.Contains(got, "grants") || strings.Contains(got, "study") {
		t.Errorf("a steward is told %q", got)
	}
	_, advice, _ := strings.Cut(warnings("token", false), "renew them with ")
	db.must(advice)
	if _, _, err := db.query(db.as("ana"), &planner.Request{SQL: "SELECT site, ward FROM labs"}); err != nil {
		t.Error(err)
	}
}

func TestFileDoesNotWidenAnIdentifierInAPolicy(t *testing.T) {
	db := open(t)
	db.load("visits", "H2", "patient,n\n1,1\n12,2\n")
	db.must("CREATE USER ana", "ALTER TABLE visits SET SUBJECT NONE", "GRANT SELECT ON visits TO ana",
		"CREATE POLICY p ON visits AS RESTRICTIVE USING (CAST(patient AS CHAR) <> '12')")
	db.load("visits", "H1", "patient,n\n5.5,1\n6,2.5\n7,3\n8,4\n")

	got, _, err := db.query(db.as("ana"), &planner.Request{SQL: "SELECT * FROM visits ORDER BY 1"})
	if want := "1|1.0\n6|2.5\n7|3.0\n8|4.0\n"; got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
