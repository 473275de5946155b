package server_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/planner/quota"
)

// One test for each entry of the OWASP API Security Top 10 (2023).
func TestOWASP(t *testing.T) {
	for name, test := range map[string]func(*consortium){
		"API1 object level authorization":   owaspObjects,
		"API2 authentication":               owaspAuthentication,
		"API3 property level authorization": owaspProperties,
		"API4 resource consumption":         owaspResources,
		"API5 function level authorization": owaspFunctions,
		"API6 sensitive business flows":     owaspBulkExport,
		"API7 server-side request forgery":  owaspRequestForgery,
		"API8 misconfiguration":             owaspConfiguration,
		"API9 inventory":                    owaspInventory,
		"API10 unsafe consumption":          owaspConsumption,
	} {
		t.Run(name, func(t *testing.T) { test(newConsortium(t, setup{engine: withScriptedEngine})) })
	}
}

func owaspObjects(c *consortium) {
	id := c.create("delivery")
	for _, spelling := range []string{id, strings.ToUpper(id)} {
		c.as("h2").expect("POST /v1/deliveries/"+spelling+"/revert", 404, "unknown-delivery")
	}
	c.as("h2").expect("GET /v1/tables/LABS/deliveries?source=H1", 200, `"items":[]`)
	c.as("steward").expect("POST /v1/changes/"+id+"/revert", 404, "unknown-change")
	c.as("h1").expect("POST /v1/deliveries/"+c.create("change")+"/revert", 404, "unknown-delivery")
	c.as("h1").expect("GET /v1/deliveries/"+id, 200, `"state":"live"`)
}

func owaspAuthentication(c *consortium) {
	token := c.tokens["h1"]
	for _, header := range []string{"Bearer " + token[:len(token)-1], "Bearer " + token + "A", basicHeader("h1", "")} {
		c.as("", "Authorization", header).expect("GET /v1/tables", 401, "")
	}
	c.as("", "Assay-Relayed-For", "tester").expect("GET /v1/tables", 401, "")

	c.administer(`PATCH /v1/users/h1 {"disabled":true}`,
		`PUT /v1/limits {"grantee":"h2","limits":{"networks":["192.0.2.0/24"]}}`)
	c.as("h1").expect("GET /v1/tables", 401, "")
	c.as("h2", "X-Forwarded-For", "192.0.2.1").expect("GET /v1/tables", 403, "may not connect from 127.0.0.1")
}

func owaspProperties(c *consortium) {
	c.administer(`PUT /v1/tables/keyed `+
		`{"columns":[{"name":"patient","type":"VARCHAR"},{"name":"crp","type":"BIGINT"}],`+
		`"partition_by":["patient"],"sort_by":["patient"],"no_subject":true}`,
		`POST /v1/grants {"grantee":"partial","right":"select","table":"keyed","columns":["crp"]}`)
	for _, request := range []string{"GET /v1/tables", "GET /v1/tables/keyed", "POST /v1/sql SELECT * FROM labs"} {
		if a := c.as("partial").expect(request, 200, "crp"); strings.Contains(a.body, "patient") {
			c.t.Errorf("%s names a hidden column: %s", request, a.body)
		}
	}
	c.as("h1").expect(`POST /v1/tokens {"roles":["administrator"]}`, 400, "bad-json")
	c.as("h1").expect(`PATCH /v1/users/h1 {"attributes":{"source":["H2"]}}`, 403, "ADMINISTER")
}

// overQuota expects a 429 that names the limit and says when it frees.
func (c *consortium) overQuota(caller, request, limit string) {
	c.t.Helper()
	a := c.as(caller).expect(request, 429, limit+"=")
	q := bodyAs[api.Problem](c.t, a).Quota
	if q == nil || q.Limit != limit || q.RetryAfter < 1 || a.header.Get("Retry-After") != strconv.Itoa(q.RetryAfter) {
		c.t.Errorf("%s: %v %s", request, a.header, a.body)
	}
}

func owaspResources(c *consortium) {
	c.administer(`PUT /v1/limits {"grantee":"hospital","limits":{"concurrent_queries":1}}`)
	running := "/v1/queries/" + c.locationID(c.try("h1", "POST /v1/queries SELECT 'block'"))
	c.overQuota("h1", "POST /v1/sql SELECT 1", quota.Queries)
	c.overQuota("h1", "POST /v1/queries SELECT 1", quota.Queries)
	c.as("h2").expect("POST /v1/sql SELECT 1", 200, "")

	c.as("operator").expect("DELETE "+running, 200, "")
	c.await("h1", "GET "+running, "CANCELED")
	c.as("h1").expect("GET "+running, 200, "the query was canceled by the-operator")
	c.as("h1").expect("POST /v1/sql SELECT 'panic'", 500, "")
	c.as("h1").expect("POST /v1/sql SELEC", 400, "")
	c.as("h1").expect("POST /v1/sql SELECT 1", 200, "")
	c.as("h1").expect("POST /v1/sql SELECT 2", 200, "")

	whole := []string{tus, "1.0.0", "Upload-Length", fmt.Sprint(int64(upload.DefaultSpace))}
	c.as("h1", whole...).expect("POST /v1/uploads", 201, "")
	c.as("h1", whole...).expect("POST /v1/uploads", 507, "your uploads")
	c.as("h2", whole...).expect("POST /v1/uploads", 201, "")

	c.administer(`PUT /v1/limits {"network":"127.0.0.0/8","limits":{"requests_per_second":1}}`)
	c.await("anonymous", "GET /v1/tables", "requests_per_second=1 for network 127.0.0.0/8")
	c.as("").expect("GET /healthz", 200, "")
}

func owaspFunctions(c *consortium) {
	c.addToken("reader", `"user":"the-administrator","scopes":["select"]`)
	for _, request := range []string{
		"DELETE /v1/tables/labs", "POST /v1/sql DROP TABLE labs", "POST /v1/sql GRANT administrator TO h1",
		"HEAD /v1/users", "HEAD /metrics", "POST /v1/repair",
	} {
		c.as("reader").expect(request, 403, "")
		c.as("h1", "X-HTTP-Method-Override", "GET").expect(request, 403, "")
	}
}

func owaspBulkExport(c *consortium) {
	rejects := c.deliver("h1", "H1", "p",
		"H1,a,1,"+strings.Repeat("x", 900)+"\n"+strings.Repeat("H1,somebody,1\n", 500))
	const all = " SELECT * FROM labs"
	stored := "GET /v1/queries/" + c.runQuery("h1", all) + "/results?format=csv"
	c.administer(`PUT /v1/limits {"grantee":"analyst","limits":{"rows_per_hour":100}}`,
		`PUT /v1/limits {"grantee":"h1","limits":{"bytes_per_hour":200}}`,
		`PUT /v1/limits {"grantee":"administrator","limits":{"bytes_per_hour":1}}`)

	c.overQuota("analyst", "POST /v1/sql SELECT crp FROM labs WHERE site = 'H0' UNION ALL SELECT crp FROM labs",
		quota.Rows) // costs nothing, since nothing was sent
	c.as("analyst").expect("POST /v1/sql"+all+" LIMIT 100", 200, "")
	for _, format := range []string{"json", "csv", "parquet"} {
		c.overQuota("analyst", "POST /v1/sql?format="+format+all+" LIMIT 1", quota.Rows)
		c.overQuota("h1", "POST /v1/sql?format="+format+all, quota.Bytes)
	}
	c.as("analyst").expect("GET /v1/queries/"+c.runQuery("analyst", all), 200, "quota-exceeded")

	c.overQuota("h1", stored, quota.Bytes)
	c.overQuota("h1", "GET /v1/deliveries/"+rejects+"/rejects", quota.Bytes)
	c.as("h1", "Range", "bytes=0-149").expect(stored, 206, "somebody")
	c.as("h1", "Range", "bytes=150-299").expect(stored, 429, quota.Bytes)

	c.administer(`PUT /v1/limits {"grantee":"steward","limits":{"bytes_per_hour":12000000}}`)
	const large = "POST /v1/sql?format=csv SELECT a.*, b.* FROM labs a, labs b" // 7 MB
	if a := c.try("steward", large); strings.Count(a.body, "\n") != 501*501+1 ||
		a.trailer.Get(api.StatusTrailer) != "ok" {
		c.t.Errorf("within the limit: %d bytes, %v", len(a.body), a.trailer)
	}
	if a := c.try("steward", large); a.readErr == nil && a.status != 429 {
		c.t.Errorf("a result beyond the limit looks complete: %d bytes", len(a.body))
	}

	// Neither a receipt nor the outcome of a change is withheld.
	c.create("delivery")
	c.as("administrator").expect("POST /v1/sql CREATE ROLE later", 200, "")
}

func owaspRequestForgery(c *consortium) {
	target := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		c.t.Errorf("the server requested %s", r.URL)
	}))
	defer target.Close()

	const watch = `PUT /v1/inboxes/x {"location":%q,"pattern":"{source}.csv","table":"labs"}`
	bucket := "s3://bucket/x?endpoint=" + target.URL
	for caller, reason := range map[string]string{"h1": "MANAGE", "operator": "MANAGE", "steward": "location-denied"} {
		c.as(caller).expect(fmt.Sprintf(watch, bucket), 403, reason)
		c.as(caller).expect(fmt.Sprintf(`POST /v1/tables/x/attach {"location":%q}`, bucket), 403, reason)
	}
	c.as("steward").expect(fmt.Sprintf(watch, target.URL), 400, "bad-location")
	c.as("operator").expect("GET /v1/config?node="+target.Listener.Addr().String(), 404, "")
}

func owaspConfiguration(c *consortium) {
	a := c.as("analyst", "Origin", "https://other.example").expect("GET /v1/sql?q=SELECT+1", 200, "")
	for name, want := range map[string]string{
		"Access-Control-Allow-Origin": "", "Server": "",
		"X-Content-Type-Options": "nosniff", "Cache-Control": "no-store",
	} {
		if got := a.header.Get(name); got != want {
			c.t.Errorf("%s: %q", name, got)
		}
	}
	if a := c.try("h1", "GET /v1/deliveries/"+c.create("delivery")); a.header.Get("Cache-Control") != "no-store" {
		c.t.Errorf("a proxy may cache a receipt: %v", a.header)
	}

	c.as("", "Authorization", basicHeader("x", c.tokens["steward"]), "Sec-Fetch-Site", "cross-site").
		expect("DELETE /v1/tables/labs", 403, "")
	c.as("administrator").expect("TRACE /v1/tables", 405, "")
}

// TestAccessMatrixCoversEveryRoute covers the documented routes; these are the others.
func owaspInventory(c *consortium) {
	for _, path := range []string{"/debug/pprof/", "/api/v1/tables", "/api/has/inboxes/x", "/v0/tables"} {
		c.as("administrator").expect("GET "+path, 404, "no-route")
	}

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		c.t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- c.srv.ServeAdmin(c.t.Context(), l) }()
	c.t.Cleanup(func() { <-served })

	c.url = "http://" + l.Addr().String()
	for caller, status := range map[string][2]int{
		"anonymous": {401, 401}, "steward": {403, 403}, "metrics": {403, 200}, "operator": {200, 200},
	} {
		c.as(caller).expect("GET /debug/pprof/cmdline", status[0], "")
		c.as(caller).expect("GET /metrics", status[1], "")
	}
}

// What an inbox fetches is checked like an upload, and its text stays text.
func owaspConsumption(c *consortium) {
	c.watch("H1", "\x1f\x8b\x08\x00 not gzip at all", "dead")
	c.watch("H1", labHeader+"H1,=1+1'); DROP TABLE labs; --,1\n", "loaded")
	c.as("h1").expect("POST /v1/sql?format=csv&download=x SELECT patient FROM labs", 200, "'=1+1'); DROP TABLE labs")
}
