package server_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/saved"
)

func (c *consortium) lastDeleted(user, kind string) string {
	list := c.as(user).expect("GET /v1/deleted?kind="+kind, 200, `"kept_days":30`)
	return bodyAs[struct{ Items []struct{ ID string } }](c.t, list).Items[0].ID
}

func TestRestoringNeedsTodaysRights(t *testing.T) {
	c, _ := newAudited(t, false)
	c.administer("POST /v1/sql CREATE TABLE people (patient TEXT) SUBJECT (patient)",
		"POST /v1/sql GRANT SELECT ON people TO analyst")
	analyst := c.as("analyst")
	chart := bodyAs[saved.Query](t, analyst.expect(`POST /v1/saved {"title":"One","sql":"SELECT 1"}`, 201, "")).ID
	link := bodyAs[saved.Query](t, analyst.expect(`POST /v1/saved {"sql":"SELECT 1"}`, 201, "")).ID
	analyst.expect(`PUT /v1/cohorts/all {"criteria":[{"table":"people"}]}`, 201, "")
	analyst.expect("PUT /v1/dashboards/team "+oneCard, 201, "")
	for _, path := range []string{"saved/" + chart, "saved/" + link, "cohorts/all", "dashboards/team"} {
		analyst.expect("DELETE /v1/"+path, 204, "")
	}
	analyst.expect("POST /v1/deleted/"+link+"/restore", 404, "unknown-deleted")
	analyst.expect("GET /v1/deleted?kind=endpoint", 400, "one of dashboard, cohort, chart")

	c.administer("POST /v1/sql REVOKE analyst FROM `the-analyst`")
	kinds := map[string]string{"chart": "saved/" + chart, "cohort": "cohorts/all", "dashboard": "dashboards/team"}
	for kind := range kinds {
		if a := c.try("analyst", "POST /v1/deleted/"+c.lastDeleted("analyst", kind)+"/restore"); a.status < 400 {
			t.Errorf("a %s is restored without any right: %s", kind, a.body)
		}
	}

	c.administer("POST /v1/sql GRANT analyst TO `the-analyst`")
	for kind, path := range kinds {
		analyst.expect("POST /v1/deleted/"+c.lastDeleted("analyst", kind)+"/restore", 200, `"owner":"the-analyst"`)
		analyst.expect("GET /v1/"+path, 200, "")
	}
	analyst.expect("GET /v1/deleted", 200, `"items":[]`)
	c.awaitEntry("(user_name, action) = ('the-analyst', 'restore deleted')")
}

func TestActivityNamesWhatHasSentAQuery(t *testing.T) {
	c := newConsortium(t, setup{cacheBytes: 1 << 20})
	c.administer("POST /v1/sql CREATE VIEW raised AS SELECT crp AS reading, crp AS P4711 FROM labs")
	analyst, operator := c.as("analyst"), c.as("operator")
	analyst.expect(`PUT /v1/dashboards/P4711 {"cards":[{"title":"Of P4711","sql":"SELECT 1"}]}`, 201, "")
	send := func(user, from, sql string) {
		a := c.send(t, "POST", "/v1/sql", sql, "Authorization", "Bearer "+c.tokens[user], "Assay-From", from)
		if a.status != 200 {
			t.Fatal(a.body)
		}
	}
	const latest = "GET /v1/activity/queries?limit=1"

	send("analyst", "dashboard/p4711/1", "SELECT MAX(reading), MAX(P4711) FROM raised")
	analyst.expect(latest, 200, `"card":1,"name":"P4711","title":"P4711","card_title":"Of P4711"`)
	shown := operator.expect(latest, 200, `"card":1,"owner":"the-analyst"},"statement":"SELECT MAX(reading), MAX(?) FROM raised"`)
	if strings.Contains(strings.ToUpper(shown.body), "P4711") {
		t.Errorf("an operator sees %s", shown.body)
	}

	send("administrator", "sql", "SELECT MAX(reading) FROM raised")
	send("administrator", "sql", "SELECT MAX(reading) FROM raised") // from the cache
	operator.expect(latest, 200, `"statement":"SELECT MAX(reading) FROM raised"`)

	send("steward", "dashboard/p4711/1", "SELECT 1")
	c.as("steward").expect(latest, 200, `"from":{"page":"dashboard"}`)
	send("analyst", "ask", "SELECT table_name FROM information_schema.tables")
	operator.expect(latest, 200, `"from":{"page":"ask"},"statement":"SELECT table_name FROM information_schema.tables"`)
	send("analyst", "P4711", "SELECT 2")
	operator.expect(latest, 200, `"user":"the-analyst","statement":"SELECT ?"`)
}
