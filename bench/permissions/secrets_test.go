package permissions_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

func TestPasswordsAreNotEchoed(t *testing.T) {
	db := open(t)
	for _, sql := range []string{
		"CREATE USER a IDENTIFIED BY 'canary123'",
		"CREATE USER a IDENTIFIED BY 'canary123'",
		"CREATE USER b IDENTIFIED BY canary123",
		"CREATE USER b IDENTIFIED BY 'canary123",
		"CREATE USER b IDENTIFED BY 'canary123'",
		"CREATE USER b WITH PASSWORD 'canary123'",
		"CREAT USER b IDENTIFIED BY 'canary123'",
		"ALTER USR b IDENTIFIED BY 'canary123'",
		"GRANT ALL ON *.* TO b IDENTIFIED BY 'canary123'",
		"/* SELECT */ -- SELECT\nSET PASSWORD 'canary123' /* */ SELECT",
		"SELECT 1; SET PASSWORD = 'canary123'",
		"SET PASSWORD FOR a = 'canary456' REPLACE 'canary789'",
		"PREPARE p FROM CREATE USER b IDENTIFIED BY 'canary123'",
		"PREPARE p FROM CREATE USER b IDENTIFIED 'canary123'",
		`EXECUTE IMMEDIATE "CREATE USER b IDENTIFIED BY 'canary123'"`,
		"PREPARE p FROM CREATE USER c IDENTIFIED BY ?",
		"EXECUTE p USING 'canary123'",
		"EXECUTE p USING 'canary123', 1",
	} {
		var footprint planner.Footprint
		req := &planner.Request{SQL: sql, Session: db.session, Footprint: &footprint}
		res, err := db.node.Engine().Query(db.as("token"), req)
		shown := fmt.Sprint(err, db.node.Engine().Running(), footprint)
		if err != nil {
			shown += fmt.Sprint(errs.As(err).SQL)
		} else {
			if res.Session != nil {
				db.session = res.Session
			}
			shown += fmt.Sprint(res.Session, res.Close())
		}
		if strings.Contains(shown, "canary") {
			t.Errorf("%s: %s", sql, shown)
		}
	}

	var saved strings.Builder
	if err := db.node.Catalog().Snapshot().Save(&saved); err != nil || strings.Contains(saved.String(), "canary") {
		t.Errorf("the catalog holds a password: %v", err)
	}
	if n := len(db.access.Policy().Users()); n != 3 {
		t.Errorf("%d users", n)
	}
}

func TestFootprint(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE VIEW people AS SELECT patient FROM labs", "CREATE USER guest",
		"CREATE USER h1 DEFAULT ROLE hospital ATTRIBUTE source = 'H1'")
	for _, c := range []struct{ user, sql, want string }{
		{"token", "SELECT COUNT(*) FROM people", "select [labs] [] 2 false"},
		{"token", "SELECT * FROM labs, secrets", "select [labs secrets] [] 2 true"},
		{"token", "INSERT INTO secrets VALUES ('x')", "insert [secrets] [] 1 false"},
		{"h1", "SELECT * FROM labs", "select [labs] [] 1 false"},
		{"h1", "SELECT * FROM rejects", "select [assay.rejects] [] 1 false"},
		{"guest", "DELETE FROM labs", "delete [labs] [] 0 false"},
		{"guest", "GRANT steward TO guest", "grant [] [steward guest] 0 false"},
	} {
		var f planner.Footprint
		_, _, err := db.query(db.as(c.user), &planner.Request{SQL: c.sql, Footprint: &f})
		ids, more := f.Deliveries(2)
		got := fmt.Sprint(f.Kind+" ", f.Tables, f.Subjects, len(ids), more)
		if got != c.want || f.PolicyVersion != db.access.Policy().Version() {
			t.Errorf("%s: %s under version %d, %v", c.sql, got, f.PolicyVersion, err)
		}
	}
}

func TestOrdinaryStatementsAreNotRedacted(t *testing.T) {
	for _, sql := range []string{
		"-- de-identified by the lab\nSELECT 1",
		"/* report */ SELECT password FROM t",
		"SELECT 1 FROM t WHERE note = 'growth; not identified'",
		"CREATE OR REPLACE VIEW v AS SELECT 'identified by PCR'",
		"SET @result = 'no organism identified'",
	} {
		if got := sqlparse.Redact(sql); got != sql {
			t.Errorf("%q became %q", sql, got)
		}
	}
}
