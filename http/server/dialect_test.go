package server_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
)

func TestDialectIsChosenAndKept(t *testing.T) {
	c := newConsortium(t, setup{})
	const half, athena, mysql = "SELECT 7 / 2 AS n", "n\n3\n", "3.5"
	steward := c.as("steward")
	steward.expect("POST /v1/sql?format=csv&dialect=athena "+half, 200, athena)
	steward.expect("POST /v1/sql?dialect=oracle "+half, 400, "unknown-dialect")
	session := steward.expect("POST /v1/sql SET dialect = 'athena'", 200, "").header.Get(api.SessionHeader)
	c.as("steward", api.SessionHeader, session).expect("POST /v1/sql?format=csv "+half, 200, athena)
	steward.expect(`PUT /v1/endpoints/old {"sql":"`+half+`"}`, 201, "")

	c.administer("POST /v1/sql ALTER USER 'the-steward' ATTRIBUTE dialect = 'athena'")
	steward.expect("POST /v1/sql?format=csv "+half, 200, athena)
	steward.expect("POST /v1/sql?format=csv&dialect=mysql "+half, 200, mysql)
	c.as("steward", api.DialectHeader, "mysql").expect("POST /v1/sql?format=csv "+half, 200, mysql)
	steward.expect("GET /v1/q/old.csv", 200, mysql)
	steward.expect(`PUT /v1/endpoints/new {"sql":"`+half+`"}`, 201, "")
	steward.expect(`PUT /v1/schedules/new {"cron":"@yearly","sql":"`+half+`"}`, 201, "dialect=athena")
	steward.expect("POST /v1/sql CREATE VIEW half AS "+half, 200, "")

	c.administer("POST /v1/sql ALTER USER 'the-steward' ATTRIBUTE dialect = NULL")
	steward.expect("GET /v1/q/new.csv", 200, athena)
	steward.expect("POST /v1/sql?format=csv SELECT * FROM half", 200, athena)
}

func TestOneWarningHeaderForEachCode(t *testing.T) {
	sql := `SELECT "n"` + strings.Repeat(`, "n"`, 110) + " FROM (SELECT 1 AS n) t"
	a := newConsortium(t, setup{}).as("steward").expect("POST /v1/sql?format=csv&accept=quoted-column "+sql, 200, "")
	if got := a.header.Values(api.WarningHeader); len(got) != 1 {
		t.Errorf("headers: %q", got)
	}
}
