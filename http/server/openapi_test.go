package server_test

import (
	"cmp"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/encode"
	"github.com/getkin/kin-openapi/openapi3"
)

// finishedQuery returns the path of a background query that has a result.
func finishedQuery(t *testing.T, r *testServer) string {
	at := r.send(t, "POST", "/v1/queries", "SELECT 1, NULL").header.Get("Location")
	eventually(t, "the result", func() bool { return strings.Contains(r.send(t, "GET", at, "").body, "SUCCEEDED") })
	return at
}

func TestResponsesMatchOpenAPI(t *testing.T) {
	r := start(t, setup{})
	doc, err := openapi3.NewLoader().LoadFromData([]byte(r.send(t, "GET", "/v1/openapi.json", "").body))
	if err == nil {
		err = doc.Validate(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}

	fill := strings.NewReplacer("{t}", "t", "/v1/queries/{id}", finishedQuery(t, r))
	check := func(method, target, body string, header ...string) {
		t.Helper()
		a := r.send(t, method, fill.Replace(target), body, header...)
		route, _, _ := strings.Cut(target, "?")
		responses := doc.Paths.Value(route).GetOperation(method).Responses
		media := a.header.Get("Content-Type")
		content := cmp.Or(responses.Status(a.status), responses.Default()).Value.Content.Get(media)
		if content == nil {
			t.Fatalf("%s: status %d with %s is not documented", target, a.status, media)
		}

		var value map[string]any
		if content.Schema == nil || json.Unmarshal([]byte(a.body), &value) != nil {
			return
		}
		if err := content.Schema.Value.VisitJSON(value); err != nil {
			t.Errorf("%s: %v", target, err)
		}
		for name := range value {
			if content.Schema.Value.Properties[name] == nil {
				t.Errorf("%s: the property %q is not documented", target, name)
			}
		}
	}

	check("PUT", "/v1/tables/{t}/load", numbers(3))
	check("POST", "/v1/verify", "")
	check("POST", "/v1/sql", "SELECT nothing")
	check("GET", "/v1/queries/{id}/results?format=csv", "", "Range", "bytes=0-1")
	for _, f := range encode.Formats() {
		check("POST", "/v1/sql?format="+string(f), "SELECT * FROM t")
	}
	for _, list := range []string{"", "/deliveries", "/segments", "/partitions", "/checks"} {
		check("GET", "/v1/tables/{t}"+list, "")
	}
	for _, target := range []string{"/v1/tables", "/v1/jobs", "/v1/queries", "/v1/queries/{id}"} {
		check("GET", target, "")
	}
}

func TestStoredResultHeaders(t *testing.T) {
	r := start(t, setup{})
	at := finishedQuery(t, r) + "/results"
	if h := r.send(t, "GET", at, "").header; h.Get("Vary") != "Accept" || h.Get("Cache-Control") == "" {
		t.Errorf("headers: %v", h)
	}

	a := r.send(t, "GET", at, "", "Range", "bytes=99999-")
	if a.code() != "bad-range" || a.header.Get("Content-Range") == "" ||
		!strings.Contains(a.body, http.StatusText(http.StatusRequestedRangeNotSatisfiable)) {
		t.Errorf("%+v", a)
	}
	if a := r.send(t, "GET", at, "", "If-Match", `"other"`); a.status != 412 || a.code() != "precondition-failed" {
		t.Errorf("%+v", a)
	}
}
