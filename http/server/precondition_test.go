package server_test

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

func TestEveryDefinitionIsSavedOnCondition(t *testing.T) {
	t.Parallel()
	c := newConsortium(t, setup{})
	const labs, sql = "/v1/tables/labs", "POST /v1/sql "
	c.administer(sql+"CREATE VIEW v AS SELECT 0 n",
		sql+"CREATE FUNCTION f() RETURN 0", sql+"CREATE ROLE r", `PUT /v1/endpoints/e {"sql":"SELECT 0"}`,
		`PUT /v1/dashboards/d {"cards":[{"text":"0"}]}`)

	// Each change has the number of its writer for #. One without a method is PUT to the path.
	for _, d := range []struct{ path, change string }{
		{"/v1/users/H1", `PATCH /v1/users/h1 {"attributes":{"a":["#"]}}`},
		{"/v1/roles/r", sql + "ALTER ROLE r WITH MAX_ROWS_PER_HOUR #"},
		{"/v1/policies", `POST /v1/policies {"name":"p#","table":"labs","to":["r"]}`},
		{"/v1/masks", sql + "CREATE OR REPLACE MASK ON labs (patient) TO r USING HASH('l#')"},
		{"/v1/grants", `POST /v1/grants {"grantee":"r","right":"select","table":"labs","sources":["H#"]}`},
		{"/v1/limits", `{"grantee":"r","limits":{"bytes_per_hour":#}}`},
		{"/v1/quotas", `{"source":"H9","max_storage_bytes":#}`},
		{"/v1/sources/H1", `{"name":"#"}`},
		{"/v1/sources", "POST /v1/sources code,name\nH7,n#\n"},
		{labs + "/dictionary", `{"comment":"#"}`},
		{labs, `{"codec":"snappy"}`},
		{labs, sql + "ALTER TABLE labs ADD c# INT"},
		{labs + "/checks", `{"rows_change":0.0#}`},
		{labs + "/expectations", `{"sources":["H1"],"periods":{"from":"2025-01"},"due_day":#}`},
		{labs + "/mappings/*", `{"columns":{"c#":"crp"}}`},
		{labs + "/units", `{"crp":"#"}`},
		{labs + "/lifecycle", `{"keep_periods":90#}`},
		{"/v1/endpoints/e", `{"sql":"SELECT #"}`},
		{"/v1/dashboards/d", `{"cards":[{"text":"#"}]}`},
		{"/v1/views/v", sql + "CREATE OR REPLACE VIEW v AS SELECT # n"},
		{"/v1/functions/f", sql + "CREATE OR REPLACE FUNCTION f() RETURN #"},
	} {
		if d.change[0] == '{' {
			d.change = "PUT " + d.path + " " + d.change
		}
		v := c.as("file", "If-Match", c.etag(d.path))
		answers := make([]response, 4)
		var writers sync.WaitGroup
		for i := range answers {
			words := strings.SplitN(strings.ReplaceAll(d.change, "#", strconv.Itoa(i+1)), " ", 3)
			writers.Go(func() { answers[i] = c.send(t, words[0], words[1], words[2], v.header...) })
		}
		writers.Wait()

		won := slices.DeleteFunc(answers, func(a response) bool { return a.status == 412 })
		if len(won) != 1 || won[0].status >= 300 {
			t.Errorf("%s: not refused as outdated: %v", d.change, won)
		} else if tag := won[0].header.Get("ETag"); !strings.HasPrefix(d.change, sql) && tag != c.etag(d.path) {
			t.Errorf("%s answers with the ETag %s, which is not the stored one", d.change, tag)
		}
	}

	for _, d := range []struct{ path, body string }{
		{labs + "/measure", `{"test":"site","value":"crp"}`},
		{labs + "/standard", `{}`},
		{labs + "/publication", `{"published":false}`},
		{"/v1/platform", `{"time_zone":"Europe/Vienna"}`},
		{"/v1/sign-in", `{"strict":true,"force":true}`},
	} {
		v := c.as("file", "If-Match", c.etag(d.path))
		if a := c.send(t, "PUT", d.path, d.body, v.header...); a.status != 200 || a.header.Get("ETag") != c.etag(d.path) {
			t.Errorf("%s answers %d %s, with the ETag %s", d.path, a.status, a.body, a.header.Get("ETag"))
		}
		v.expect("PUT "+d.path+" "+d.body, 412, "definition-changed")
	}

	stale := c.as("file", "If-Match", `"stale"`)
	stale.expect("DELETE "+labs, 412, "definition-changed")
	stale.expect(`PUT /v1/owners/endpoint/e {"owner":"h1"}`, 412, "definition-changed")
	stale.expect(sql+"DELETE FROM labs", 400, "If-Match")
	c.as("file", "If-None-Match", "*").expect("PUT /v1/sources/H1 {}", 412, "definition-exists")
	if tag := c.try("h1", "GET "+labs+"/expectations").header.Get("ETag"); tag != "" {
		t.Errorf("a hospital got %s, a digest of what is hidden from it", tag)
	}
}

func (c *consortium) etag(path string) string {
	c.t.Helper()
	a := c.try("file", "GET "+path)
	if a.header.Get("ETag") == "" {
		c.t.Fatalf("%s has no ETag: %d %s", path, a.status, a.body)
	}
	return a.header.Get("ETag")
}
