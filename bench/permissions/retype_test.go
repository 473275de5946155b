package permissions_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/schema"
)

func TestRetypeWarnsOfEndedGrants(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER ana", "CREATE ROLE study", "CREATE USER sam", "GRANT ROLE steward TO sam",
		"GRANT SELECT (site, ward) ON labs TO ana, study")
	warnings := func(user string, rehearse bool) string {
		req := &ingest.RetypeRequest{Table: "labs", Column: "ward", Type: schema.TypeInt64, Rehearse: rehearse}
		result, err := db.node.Loader().Retype(db.as(user), req)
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
