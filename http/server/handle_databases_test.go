package server_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestDatabaseIsOnlyForItsMembers(t *testing.T) {
	c := newConsortium(t, setup{})
	steward, member := c.as("steward"), c.as("nobody")
	steward.expect("PUT /v1/tables/old.name/load n\n1\n", 201, "does not name a database here")
	c.administer(`POST /v1/databases {"name":"study"}`, "POST /v1/sql GRANT ALL ON study.* TO nobody",
		fmt.Sprintf(`PUT /v1/inboxes/in {"location":%q,"pattern":"{source}_{period}.csv","table":"study.canary3"}`,
			"file://"+t.TempDir()))
	steward.expect("PUT /v1/tables/old.name/load n\n2\n", 201, "")
	steward.expect("GET /v1/tables/assay.labs", 200, `"name":"labs"`)
	c.as("administrator").expect("PUT /v1/tables/stdy.codes/load n\n1\n", 404, "there is no database")
	c.as("administrator").expect(`PUT /v1/tables/stdy.codes {"columns":[{"name":"n","type":"INT"}]}`, 404, "")

	member.expect("PUT /v1/tables/Study.canary/load?source=H1&period=2025-01 n\n7\n", 201, `"study.canary"`)
	member.expect(`PUT /v1/tables/study.deliveries {"columns":[{"name":"n","type":"INT"}]}`, 201, `"database":"study"`)
	member.expect("POST /v1/sql?database=study SELECT n, DATABASE() FROM canary", 200, `[7,"study"]`)
	c.await("nobody", "GET /v1/queries/"+c.locationID(c.try("nobody",
		"POST /v1/queries?database=study SELECT n FROM canary")), "SUCCEEDED")
	job := c.locationID(c.try("nobody", "POST /v1/uploads/"+c.upload("nobody", "n\n1\n")+"/commit?table=study.canary2"))
	member.expect("GET /v1/jobs/"+job+"/events", 200, "SUCCEEDED")
	member.expect("POST /v1/tables/study.canary/compact", 202, "")
	member.expect("DELETE /v1/tables/study.canary2", 204, "")

	member.expect("PUT /v1/tables/mine/load n\n1\n", 404, "")
	member.expect(`POST /v1/tables/study.files/attach {}`, 403, "")
	member.expect("DELETE /v1/inboxes/in", 403, "")
	steward.expect("DELETE /v1/inboxes/in", 404, "")
	steward.expect("POST /v1/sql?database=study SELECT 1", 422, "unknown-database")

	checkOutsiders(t, c)
	c.administer("DELETE /v1/databases/study")
	checkOutsiders(t, c)
	c.administer("DELETE /v1/inboxes/in", `POST /v1/databases {"name":"study"}`,
		"POST /v1/sql GRANT ALL ON study.* TO steward")
	steward.expect("GET /v1/jobs/"+job, 404, "")
}

func checkOutsiders(t *testing.T, c *consortium) {
	t.Helper()
	for _, caller := range []string{"steward", "analyst", "operator", "h1"} {
		for list := range strings.FieldsSeq("tables databases quotas jobs inboxes uploads coverage queries me") {
			a := c.try(caller, "GET /v1/"+list)
			if strings.Contains(a.body, "study") || strings.Contains(a.body, "canary") {
				t.Errorf("%s sees %s", caller, a.body)
			}
		}
		for _, request := range []string{
			"GET /v1/databases/study", "GET /v1/tables/study.canary", "DELETE /v1/tables/study.canary",
			"PUT /v1/tables/study.canary/load n\n1\n", "POST /v1/tables/study.canary/compact",
		} {
			hidden, missing := c.try(caller, request), c.try(caller, strings.ReplaceAll(request, "study", "other"))
			if hidden.status < 400 || strings.ReplaceAll(hidden.body, "study", "other") != missing.body {
				t.Errorf("%s, %s: %s differs from %s", caller, request, hidden.body, missing.body)
			}
		}
	}
}

func TestSourceQuota(t *testing.T) {
	c := newConsortium(t, setup{})
	first := c.deliver("h1", "H1", "a", "H1,x,1\n")
	c.administer(`PUT /v1/quotas {"source":"H1","max_storage_bytes":100}`)
	for _, bad := range []string{`{"source":"H1"}`, `{"max_storage_bytes":1}`} {
		c.as("file").expect("PUT /v1/quotas "+bad, 400, "bad-limit")
	}
	c.as("file").expect(`PUT /v1/quotas {"source":"H1","max_storage_bytes":-1}`, 422, "negative")

	h1 := c.as("h1")
	h1.expect("POST /v1/deliveries/"+first+"/revert", 200, "")
	h1.expect("PUT /v1/tables/labs/load?source=H1&period=b "+labHeader+"H1,y,1\n", 422, "storage quota of 100 B")
	h1.expect("GET /v1/quotas", 200, `"items":[{"database":"assay","source":"H1","max_storage_bytes":100,`)
	c.as("h2").expect("GET /v1/quotas", 200, `"items":[]`)
	c.deliver("h2", "H2", "b", "H2,y,1\n")

	commit := "POST /v1/uploads/" + c.upload("h1", labHeader+"H1,z,1\n") + "/commit?table=labs&source=H1&period=c"
	h1.expect("GET /v1/jobs/"+c.locationID(c.try("h1", commit))+"/events", 200, "storage-quota-exceeded")
	c.administer("POST /v1/sql ALTER SOURCE 'H1' WITH MAX_STORAGE_BYTES 0")
	h1.expect("GET /v1/jobs/"+c.locationID(c.try("h1", commit))+"/events", 200, "SUCCEEDED")
}
