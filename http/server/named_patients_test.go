package server_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/saved"
)

const (
	plantedNumber = "004117"
	namingQuery   = "SELECT crp FROM visits WHERE patient = '" + plantedNumber + "'"
)

// newNamingConsortium has a protected table that the analyst reads under pseudonyms.
func newNamingConsortium(t *testing.T) *consortium {
	c := newConsortium(t, setup{})
	c.administer("POST /v1/sql CREATE TABLE visits (patient TEXT, crp INT) SUBJECT (patient) PER SOURCE PROTECTED",
		"PUT /v1/tables/visits/load?force=1&source=H1&period=2025-01 patient,crp\n"+plantedNumber+",7\n",
		"POST /v1/sql GRANT SELECT (patient, crp) ON visits TO analyst",
		"POST /v1/sql CREATE VIEW people AS SELECT TRIM(patient) AS who, crp FROM visits",
		"POST /v1/sql CREATE FUNCTION same(a, b) RETURN UPPER(a) = UPPER(b)")
	return c
}

// expectWithheld sends requests as the analyst and as a hospital that does not have the patient.
func (c *consortium) expectWithheld(requests ...string) {
	c.t.Helper()
	for _, request := range requests {
		for _, reader := range []string{"analyst", "h2"} {
			if a := c.try(reader, request); strings.Contains(a.body, plantedNumber) || a.status >= 500 {
				c.t.Errorf("%s gets %d for %s: %s", reader, a.status, request, a.body)
			}
		}
	}
}

func TestDashboardThatNamesAPatientIsNotShared(t *testing.T) {
	c := newNamingConsortium(t)
	steward := c.as("steward")
	const harmless = `{"cards":[{"sql":"SELECT COUNT(DISTINCT patient) > 5 FROM visits"}]}`
	steward.expect("PUT /v1/dashboards/shared "+harmless, 201, "")
	steward.expect("PUT /v1/dashboards/shared/shares/analyst", 204, "")

	for i, body := range []string{
		`{"cards":[{"sql":"` + namingQuery + `"}]}`,
		`{"cards":[{"sql":"SELECT crp FROM people WHERE who = '004117'"}]}`,
		`{"cards":[{"sql":"SELECT crp FROM visits WHERE same(patient, 'abc')"}]}`,
		`{"cards":[{"sql":"SELECT crp FROM visits WHERE patient = :p","params":{"p":"004117"}}]}`,
		`{"cards":[{"sql":"SELECT crp FROM visits WHERE patient = ?","params":{"1":"004117"}}]}`,
		`{"cards":[{"sql":"SELECT crp FROM visits"}],"filters":[{"name":"p","column":"patient","default":["004117"]}]}`,
	} {
		path := fmt.Sprint("PUT /v1/dashboards/d", i)
		steward.expect(path+" "+body, 201, "")
		steward.expect(path+"/shares/analyst", 409, "names-patient")
		steward.expect(path+"/shares/hospital", 409, "names-patient")
		steward.expect(path+"/shares/steward", 204, "")
		steward.expect("PUT /v1/dashboards/shared "+body, 409, "names-patient")
	}

	steward.expect("PUT /v1/dashboards/d0 "+harmless, 200, "")
	steward.expect("PUT /v1/dashboards/d0/shares/analyst", 204, "")
	steward.expect("POST /v1/dashboards/d0/versions/1/restore", 409, "names-patient")
	c.expectWithheld("GET /v1/dashboards/d0/versions", "GET /v1/dashboards")
}

// An earlier release has shared such dashboards without a check, as this one does while the table has no subject.
func TestDashboardThatWasSharedBeforeIsWithheld(t *testing.T) {
	c := newConsortium(t, setup{})
	c.administer("POST /v1/sql CREATE TABLE visits (patient TEXT, crp INT)",
		`PUT /v1/dashboards/d {"title":"Case 004117","filters":[{"name":"p","column":"patient","default":["004117"]}],`+
			`"cards":[{"title":"CRP of 004117","sql":"`+namingQuery+`"},{"sql":"SELECT MAX(crp) FROM visits"}]}`,
		"PUT /v1/dashboards/d/shares/analyst", "PUT /v1/dashboards/d/shares/hospital",
		"PUT /v1/dashboards/d/shares/steward",
		"POST /v1/sql ALTER TABLE visits SET SUBJECT (patient) PER SOURCE PROTECTED")

	c.expectWithheld("GET /v1/dashboards", "GET /v1/dashboards/d")
	c.as("analyst").expect("GET /v1/dashboards/d", 200, "SELECT MAX(crp) FROM visits")
	c.as("steward").expect("GET /v1/dashboards/d", 200, namingQuery)
	c.administer("POST /v1/sql DROP TABLE visits")
	c.expectWithheld("GET /v1/dashboards/d")
}

func TestSavedSQLThatNamesAPatientIsWithheld(t *testing.T) {
	c := newNamingConsortium(t)
	link := bodyAs[saved.Query](t, c.as("h1").expect(`POST /v1/saved {"sql":"`+namingQuery+`"}`, 201, ""))
	c.administer("POST /v1/sql CREATE VIEW plain AS "+namingQuery,
		"POST /v1/sql CREATE SQL SECURITY DEFINER VIEW owned AS "+namingQuery,
		"POST /v1/sql CREATE FUNCTION is_case(p) RETURN p = '004117'",
		"POST /v1/sql GRANT SELECT ON owned TO analyst, steward",
		`PUT /v1/endpoints/fixed {"sql":"`+namingQuery+`"}`,
		`PUT /v1/endpoints/preset {"sql":"SELECT crp FROM visits WHERE patient = :p",`+
			`"parameters":[{"name":"p","type":"VARCHAR","default":"004117"}]}`,
		"POST /v1/sql GRANT EXECUTE ON ENDPOINT fixed TO analyst, steward",
		"POST /v1/sql GRANT EXECUTE ON ENDPOINT preset TO analyst, steward")

	forStewards := []string{
		"GET /v1/saved/" + link.ID, "GET /v1/endpoints", "GET /v1/endpoints/fixed", "GET /v1/endpoints/preset",
		"GET /v1/openapi.json", "POST /v1/sql SHOW CREATE VIEW plain", "POST /v1/sql SHOW CREATE VIEW owned",
		"POST /v1/sql SELECT * FROM information_schema.views",
		"POST /v1/sql SHOW CREATE FUNCTION is_case", "POST /v1/sql SHOW FUNCTIONS",
		"POST /v1/sql EXPLAIN SELECT * FROM plain", "POST /v1/sql EXPLAIN SELECT is_case(patient) FROM visits",
	}
	for _, request := range forStewards {
		c.as("steward").expect(request, 200, plantedNumber)
	}
	c.expectWithheld(forStewards...)
	c.expectWithheld("POST /v1/sql EXPLAIN SELECT * FROM owned", "POST /v1/sql SELECT * FROM plain",
		"POST /v1/sql SELECT * FROM information_schema.tables", "GET /v1/views/owned")

	c.as("h1").expect("GET /v1/saved/"+link.ID, 200, plantedNumber)
	analyst := c.as("analyst")
	analyst.expect("POST /v1/sql?format=csv SELECT crp FROM owned", 200, "crp")
	analyst.expect("POST /v1/sql SHOW CREATE FUNCTION same", 200, "UPPER(a)")
	analyst.expect("POST /v1/sql SELECT * FROM information_schema.views", 200, "TRIM(patient)")
}
